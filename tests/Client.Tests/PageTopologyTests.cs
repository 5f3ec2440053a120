namespace Starling.Client.Tests;

/// <summary>The dashboard's views of graph sequences and hierarchies.</summary>
public sealed class PageTopologyTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [BrowserFact]
    public async Task ASequenceOfGraphs_ShowsEachGraph_AndHasOneLineInTheList()
    {
        _folder.Write("graphs.csv", "0,0,1\n1,1,2\n1,3,4\n2,2,3\n2,4,5\n2,0,5\n");
        var run = await RunAsync("topology: { kind: sequence, path: graphs.csv }", "dfedsam");
        await using var server = await PageServer.StartAsync(_folder["runs"], 0);
        await using var browser = await Browser.OpenAsync(server.Url);
        await browser.WaitAsync("document.querySelector('[data-view=graph]')");

        var graphs = Reports.Views.RunViews.Read(run)!.Graph!.Cycle!.Graphs;
        Assert.Equal([(1, 2, 0.5), (3, 4, 0.5)], graphs[1].Select(edge => (edge.From, edge.To, edge.Weight)));
        for (var graph = 1; graph <= 3; graph++)
        {
            await browser.EvaluateAsync($"choose(document, 'graph', {graph})");
            Assert.Equal(graph, (int?)await browser.EvaluateAsync("document.querySelectorAll('[data-view=graph] line').length"));
        }

        Assert.InRange((int)(await browser.EvaluateAsync("document.querySelector('#runs tr').offsetHeight"))!, 20, 35);
        Assert.Contains("mean node accuracy", (string?)await browser.EvaluateAsync("document.querySelector('.tiles').innerText"));
        Assert.Empty(browser.Errors);
    }

    [BrowserFact]
    public async Task AHierarchy_ShowsItsEdgeServers_AndNoMapOfFullParticipation()
    {
        var run = await RunAsync("hierarchy: { edge_servers: [2, 4], cloud_every: 2 }", "fedavg");
        await using var server = await PageServer.StartAsync(_folder["runs"], 0);
        await using var browser = await Browser.OpenAsync(server.Url);
        await browser.WaitAsync("document.querySelector('[data-view=graph]')");

        var samples = File.ReadLines(run.In("clients.csv")).Skip(1).Select(line => double.Parse(line.Split(',')[1])).ToArray();
        double[] expected = [samples[..2].Sum() / samples.Sum(), 2 * 4, samples[2..].Sum() / samples.Sum(), 4 * 4];
        var shown = await browser.EvaluateAsync("[...document.querySelectorAll('[data-view=graph] data')].map(cell => Number(cell.value))");
        Assert.Equal(expected, shown!.AsArray().Select(value => (double)value!));
        Assert.Contains("2 to 5", await ReadTextAsync(browser, "graph"));
        Assert.Equal("Participation: Every client participated in every round.", await ReadTextAsync(browser, "participation"));
        Assert.Empty(browser.Errors);
    }

    private static async Task<string?> ReadTextAsync(Browser browser, string view) =>
        (string?)await browser.EvaluateAsync($"document.querySelector('[data-view={view}]').textContent");

    private async Task<RunFolder> RunAsync(string section, string algorithm)
    {
        var file = _folder.Write("topology.yaml",
            $$"""
            name: an-experiment-whose-name-is-too-long-for-its-column
            rounds: 4
            data: { source: digits, clients: 6, train_samples: 300, partition: { kind: dirichlet, alpha: 1 } }
            model: { kind: linear }
            local: { steps: 2, batch_size: 16, learning_rate: 0.1 }
            algorithm: { name: {{algorithm}} }
            {{section}}
            """);
        var (code, output, error) = await Captured.RunAsync("run", file, "--out", _folder["runs"], "--quiet");
        Assert.True(code == ExitCode.Done, error);
        return new(output.Trim());
    }
}

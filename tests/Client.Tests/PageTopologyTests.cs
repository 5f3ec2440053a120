using Starling.Runs.Page;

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

        var graphs = Starling.Runs.Views.RunViews.Read(run)!.Graph!.Cycle!.Graphs;
        Assert.Equal([(1, 2, 0.5), (3, 4, 0.5)], graphs[1].Select(edge => (edge.From, edge.To, edge.Weight)));
        const string Places = "[...document.querySelectorAll('.graph circle')].map(node => node.outerHTML).join()";
        var places = (string?)await browser.EvaluateAsync(Places);
        for (var graph = 1; graph <= 3; graph++)
        {
            await browser.EvaluateAsync($"choose(document, 'graph', {graph})");
            Assert.Equal(graph, (int?)await browser.EvaluateAsync("document.querySelectorAll('[data-view=graph] line').length"));
            Assert.Equal(places, (string?)await browser.EvaluateAsync(Places));
        }

        await browser.EvaluateAsync("(menu => { menu.value = 'class'; menu.dispatchEvent(new Event('change')); })(document.querySelector('[name=node-colours]'))");
        await browser.LoadAgainAsync("location.reload()");
        await browser.WaitAsync("document.querySelector('[name=node-colours]')?.value === 'class'");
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

    [Long]
    [BrowserFact]
    public async Task AGraph_IsDrawnByItsStructure_AboveTheCurves_InBothThemesAndOnAPhone()
    {
        const string Crossings =
            """
            (() => {
              const lines = [...document.querySelectorAll(".graph line")].map(line => ["x1", "y1", "x2", "y2"].map(key => Number(line.getAttribute(key))));
              const side = ([x1, y1, x2, y2], x, y) => (x2 - x1) * (y - y1) - (y2 - y1) * (x - x1);
              const parts = (a, b) => side(a, b[0], b[1]) * side(a, b[2], b[3]) < 0;
              return lines.flatMap(a => lines.filter(b => parts(a, b) && parts(b, a))).length / 2;
            })()
            """;
        var cliques = from a in Enumerable.Range(0, 16) from b in Enumerable.Range(0, a) where a % 4 == b % 4 select $"{a},{b}\n";
        _folder.Write("cliques.csv", string.Concat(cliques) + "12,1\n13,2\n14,3\n");
        _folder.Write("graphs.csv", string.Concat(Enumerable.Range(1, 15).Select(node => $"{node % 2},{node},{(node - 1) / 2}\n")));
        foreach (var (kind, crossings) in new[] { ("grid", 0), ("edges, path: cliques.csv", 4), ("sequence, path: graphs.csv", 0) })
        {
            var run = await RunAsync($"topology: {{ kind: {kind} }}\nevaluation: {{ per_client: true }}", "dfedsam", clients: 16);
            await using var browser = await OpenReportAsync(run);

            Assert.Equal(crossings, (int?)await browser.EvaluateAsync(Crossings));
            Assert.Contains("own model on own training data", await ReadTextAsync(browser, "clients"));
            Assert.True((bool?)await browser.EvaluateAsync("document.querySelector('[data-view=clients]').offsetTop < document.getElementById('curves').offsetTop"));
            foreach (var (width, isDark) in new[] { (1280, false), (1280, true), (390, false) })
            {
                await browser.ResizeAsync(width, 1300, isDark);
                Assert.Empty(await browser.FaultsAsync());
                Assert.Equal(width, (int)(await browser.EvaluateAsync("document.documentElement.scrollWidth"))!, tolerance: 16.0);
            }

            Assert.Empty(browser.Errors);
        }
    }

    [BrowserFact]
    public async Task APlacedGraph_KeepsItsShape_AndCanBeColouredByClass()
    {
        const string Places = "[...document.querySelectorAll('.graph circle')].map(node => `${node.getAttribute('cx')} ${node.getAttribute('cy')}`)";
        var placed = await RunAsync("topology: { kind: torus, placement: random }", "dfedsam", clients: 16);
        await using var browser = await OpenReportAsync(placed);
        await using var plain = await OpenReportAsync(await RunAsync("topology: { kind: torus }", "dfedsam", clients: 16));

        var clientAt = Starling.Runs.Views.RunViews.Read(placed)!.Graph!.Placement!;
        var places = await ReadListAsync(browser, Places);
        Assert.Equal(await ReadListAsync(plain, Places), clientAt.Select(client => places[client]));
        Assert.Equal(Enumerable.Range(0, 16).Select(client => $"{client}"), await ReadListAsync(browser, "[...document.querySelectorAll('.graph .number')].map(text => text.textContent)"));

        await browser.EvaluateAsync("Object.assign(document.querySelector('[name=node-colours]'), { value: 'class' }).dispatchEvent(new Event('change'))");
        var counts = File.ReadLines(placed.In("clients.csv")).Skip(1).Select(line => line.Split(',')[2..12].Select(int.Parse));
        var classes = counts.Select(row => row.Index().MaxBy(one => one.Item).Index).ToArray();
        var colours = await ReadListAsync(browser, "[...document.querySelectorAll('.graph circle')].map(node => node.getAttribute('fill'))");
        Assert.Equal(
            classes.Select((label, client) => $"node {client}: main class {label}"),
            await ReadListAsync(browser, "[...document.querySelectorAll('.graph circle title')].map(title => title.textContent)"));
        Assert.Equal(classes.Select(label => Array.IndexOf(classes, label)), colours.Select(colour => Array.IndexOf(colours, colour)));
        Assert.Empty(browser.Errors);

        static async Task<string[]> ReadListAsync(Browser page, string script) =>
            [.. (await page.EvaluateAsync(script))!.AsArray().Select(value => (string)value!)];
    }

    [BrowserFact]
    public async Task TheTableOfNodes_HasTheLowestAccuracies_AndKeepsNamesAsText()
    {
        _folder.Write("named.csv", string.Concat(Enumerable.Range(0, 210).Select(node => $"<b>{node},<b>{(node + 1) % 210}\n")));
        var run = await RunAsync("topology: { kind: edges, path: named.csv }\nevaluation: { node_samples: 50 }", "dfedavg", clients: 210);
        await using var browser = await OpenReportAsync(run);
        var lowest = File.ReadLines(run.In("clients.csv")).Skip(1).Select(line => double.Parse(line.Split(',')[^1])).Order().Take(200).ToArray();

        Assert.Equal(lowest, await ReadAccuraciesAsync());
        await browser.EvaluateAsync("document.querySelector('[data-view=clients] [aria-sort] button').click()");
        Assert.Equal(lowest.OrderDescending(), await ReadAccuraciesAsync());
        Assert.Matches("<b>.*200 of 210 nodes with the lowest .*estimated test accuracy", await ReadTextAsync(browser, "clients"));

        await browser.EvaluateAsync("give = (name, content) => window.saved = content; document.querySelector('.save').click()");
        var saved = System.Xml.Linq.XDocument.Parse((string)(await browser.EvaluateAsync("window.saved"))!);
        Assert.Equal(210, saved.Descendants().Count(shape => shape.Name.LocalName == "line" && shape.Attribute("stroke") is not null));

        async Task<IEnumerable<double>> ReadAccuraciesAsync() =>
            (await browser.EvaluateAsync("[...document.querySelectorAll('[data-view=clients] td:nth-child(3) data')].map(cell => Number(cell.value))"))!
                .AsArray().Select(value => (double)value!);
    }

    [BrowserFact]
    public async Task TheViewsOfAnEarlierVersion_KeepTheirHistogram_WithTheRightModel()
    {
        var run = await RunAsync("topology: { kind: ring }\nevaluation: { per_client: true }", "dfedavg");
        var views = Starling.Runs.Views.RunViews.Read(run)!;
        ViewsJson.Write(run, views with { ClientTable = null, Graph = views.Graph! with { Accuracies = null } });
        await Captured.RunAsync("report", run.Path);
        await using var browser = await OpenReportAsync(run);

        Assert.Contains("own model, training data of each node", await ReadTextAsync(browser, "accuracy"));
        Assert.Contains("coloured by distance", await ReadTextAsync(browser, "graph"));
        Assert.Equal(6, (int?)await browser.EvaluateAsync("document.querySelectorAll('[data-view=clients] [style*=gradient]').length"));
        Assert.Empty(browser.Errors);
    }

    private static async Task<Browser> OpenReportAsync(RunFolder run)
    {
        var browser = await Browser.OpenAsync(new(run.In("report.html")));
        await browser.WaitAsync("document.querySelector('[data-view=clients]')");
        return browser;
    }

    [BrowserFact]
    public async Task WithoutAGraph_TheCurvesComeFirst_AndTheListSaysWhatEachRunChanged()
    {
        await RunAsync("participation: { kind: uniform, count: 2 }", "fedavg");
        await RunAsync("participation: { kind: uniform, count: 3 }", "fedavg");
        await using var server = await PageServer.StartAsync(_folder["runs"], 0);
        await using var browser = await Browser.OpenAsync(server.Url);
        await browser.ResizeAsync(1440, 900, false);
        await browser.WaitAsync("document.querySelector('[data-view=clients]') && document.querySelector('#charts canvas')");

        Assert.True((bool?)await browser.EvaluateAsync("document.querySelector('#charts canvas').getBoundingClientRect().bottom < 900"));
        Assert.Equal(["fedavg count 2", "fedavg count 3"], (await browser.ReadTextsAsync("#runs b")).Order());
    }

    private static async Task<string?> ReadTextAsync(Browser browser, string view) =>
        (string?)await browser.EvaluateAsync($"document.querySelector('[data-view={view}]').textContent");

    private async Task<RunFolder> RunAsync(string section, string algorithm, int clients = 6)
    {
        var file = _folder.Write("topology.yaml",
            $$"""
            name: an-experiment-whose-name-is-too-long-for-its-column
            rounds: 4
            data: { source: digits, clients: {{clients}}, train_samples: 300, partition: { kind: {{(clients > 100 ? "iid" : "dirichlet, alpha: 1")}} } }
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

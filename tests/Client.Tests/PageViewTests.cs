using System.Text.Json;
using System.Text.Json.Nodes;

namespace Starling.Client.Tests;

/// <summary>The views of a run beside its curves: what a browser draws follows from the run's files.</summary>
[Slow]
public sealed class PageViewTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [BrowserFact]
    public async Task ViewsOfClients_ShowWhatTheFilesOfTheRunSay()
    {
        var run = await RunAsync(
            """
            participation: { kind: uniform, count: 3 }
            evaluation: { per_client: true }
            devices: { kind: log-normal, per_sample: 1ms, sigma: 0.5 }
            network: { kind: constant, up: 1Mbit, down: 4Mbit, latency: 5ms }
            """);
        await using var server = await PageServer.StartAsync(_folder["runs"], 0);
        await using var browser = await OpenAsync(server.Url);

        // Participation: a cell is coloured where the client took part.
        using var participation = NpzReader.Open(run.In("participation.npz"));
        var trace = participation.Read<byte>("trace").Data;
        var cells = await browser.EvaluateAsync(
            """
            (() => {
              const canvas = document.querySelector("[data-view=participation] canvas");
              const data = canvas.getContext("2d").getImageData(0, 0, canvas.width, canvas.height).data;
              return Array.from({ length: canvas.width }, (_, round) => Array.from({ length: canvas.height }, (_, client) =>
                data[4 * (client * canvas.width + round)] === 0x25 ? 1 : 0)).flat();
            })()
            """);
        Assert.Equal(trace.Select(value => (int)value), cells!.AsArray().Select(value => (int)value!));

        var clients = File.ReadAllLines(run.In("clients.csv")).Select(line => line.Split(',')).ToArray();
        var measured = Column(clients, "measured_participation");
        Assert.Equal(measured, await ClientColumnAsync(browser, "participation"));

        // Labels: shares of the training samples, to the 254th part of the largest.
        var shares = clients[1..].SelectMany(row => row[2..12].Select(count => double.Parse(count) / double.Parse(row[1]))).ToArray();
        var labels = await NumbersAsync(browser, "labels");
        Assert.All(shares.Zip(labels), pair => Assert.Equal(pair.First, pair.Second, shares.Max() / 254));

        using var evaluation = NpzReader.Open(run.In("evaluation.npz"));
        var accuracies = evaluation.Read<double>("client_accuracy").Data[^6..];
        Assert.Equal(accuracies, await ClientColumnAsync(browser, "global model on own training data"));

        using var events = NpzReader.Open(run.In("events.npz"));
        var arrived = events.Read<long>("arrived_ns").Data[..3];
        Assert.Equal(arrived.Select(time => time / 1e9), (await NumbersAsync(browser, "timeline")).Where((_, i) => i % 4 == 3));

        await browser.EvaluateAsync("(slider => { slider.value = 2; slider.dispatchEvent(new Event('input')); })(document.getElementById('timed-round'))");
        var next = events.Read<long>("arrived_ns").Data[3..6];
        Assert.Equal(next.Select(time => time / 1e9), (await NumbersAsync(browser, "timeline")).Where((_, i) => i % 4 == 3));

        var records = MetricsCsv.Read(run.Metrics);
        Assert.Equal([records.Sum(r => r.BytesUp), 0, records.Sum(r => r.BytesDown), 0], await NumbersAsync(browser, "traffic"));
        Assert.Contains("every client is connected to the server", await TextAsync(browser, "graph"));
        Assert.Empty(browser.Errors);
    }

    [BrowserFact]
    public async Task ViewsOfARunThatGoesOn_AreReplacedAtItsEnd_AndKeepWhatWasChosen()
    {
        var run = await RunAsync("devices: { kind: durations, seconds: [3, 1, 4, 1, 5, 9] }");
        var manifest = await File.ReadAllTextAsync(run.Manifest);
        await File.WriteAllTextAsync(run.Manifest, manifest.Replace("\"complete\"", "\"running\""));
        await using var server = await PageServer.StartAsync(_folder["runs"], 0);
        await using var browser = await OpenAsync(server.Url);
        Assert.Contains("After round 4:", (string?)await browser.EvaluateAsync("document.getElementById('run').innerText"));

        await browser.EvaluateAsync("(slider => { slider.value = 3; slider.dispatchEvent(new Event('input')); })(document.getElementById('timed-round'))");
        await File.WriteAllTextAsync(run.Manifest, manifest);
        await browser.WaitAsync("!document.getElementById('run').innerText.includes('After round')");

        Assert.StartsWith("3, from", (string?)await browser.EvaluateAsync("document.querySelector('[data-view=timeline] output').innerText"));
        Assert.Empty(browser.Errors);
    }

    [BrowserFact]
    public async Task ViewsOfADecentralisedRun_ShowItsGraphAndItsConsensus()
    {
        var run = await RunAsync("topology: { kind: ring }", "dfedavg");
        await using var server = await PageServer.StartAsync(_folder["runs"], 0);
        await using var browser = await OpenAsync(server.Url);

        using var model = NpzReader.Open(run.Model);
        var (nodes, mean) = (model.Read<float>("params"), model.Read<float>("mean_params").Data);
        var distances = nodes.Data.Chunk(mean.Length).Select(node => Math.Sqrt(node.Zip(mean, (x, average) => Math.Pow(x - average, 2)).Sum()));
        Assert.All(distances.Zip(await ClientColumnAsync(browser, "distance from mean")), pair => Assert.Equal(pair.First, pair.Second, 1e-5));
        Assert.Equal(6, (int?)await browser.EvaluateAsync("document.querySelectorAll('[data-view=graph] circle').length"));
        Assert.Equal(6, (int?)await browser.EvaluateAsync("document.querySelectorAll('[data-view=graph] line').length"));

        await browser.EvaluateAsync("document.querySelector('[data-chart=consensus_distance] details').open = true");
        await browser.WaitAsync("document.querySelector('[data-chart=consensus_distance] details data')");
        Assert.Equal(MetricsCsv.Read(run.Metrics).Select(r => r.ConsensusDistance!.Value), await ChartAsync(browser, "consensus_distance"));
        Assert.Contains("Only runs with a server", await TextAsync(browser, "timeline"));
        Assert.Empty(browser.Errors);
    }

    [BrowserFact]
    public async Task SeedsOfAnExperiment_AreOneBand_AndTwoExperimentsAreComparedSeedBySeed()
    {
        var records = new Dictionary<(string, int), IReadOnlyList<RoundRecord>>();
        foreach (var (name, rate) in ((string, string)[])[("slow", "0.01"), ("fast", "0.1")])
        {
            foreach (var seed in (int[])[1, 2])
                records[(name, seed)] = MetricsCsv.Read((await RunAsync("", "fedavg", $"name={name}", $"seed={seed}", $"local.learning_rate={rate}")).Metrics);
        }

        await using var server = await PageServer.StartAsync(_folder["runs"], 0);
        await using var browser = await OpenAsync(server.Url);
        await browser.EvaluateAsync("document.querySelectorAll('#runs input').forEach(box => box.checked || box.click())");
        await browser.WaitAsync("document.querySelectorAll('.legend tbody tr').length === 2");
        await ChooseSeedsAsync(browser, "range");
        await browser.EvaluateAsync("document.querySelectorAll('#charts details').forEach(table => table.open = true)");

        double[] last = [.. new[] { ("fast", 1), ("fast", 2), ("slow", 1), ("slow", 2) }.Select(run => records[run][^1].TrainLoss!.Value)];
        var shown = await ChartAsync(browser, "train_loss");
        Assert.Equal([(last[0] + last[1]) / 2, Math.Min(last[0], last[1]), Math.Max(last[0], last[1])], shown[^6..^3]);

        // The interval of 95 % for a mean of two: t(0.975, 1) = 12.706 times half of their distance.
        await ChooseSeedsAsync(browser, "interval");
        var interval = (await ChartAsync(browser, "train_loss"))[^6..^3];
        Assert.Equal(12.7062 * Math.Abs(last[0] - last[1]) / 2, interval[2] - interval[0], 1e-4);
        var accuracies = await ChartAsync(browser, "test_accuracy");
        Assert.All(accuracies, accuracy => Assert.InRange(accuracy, 0, 1));
        Assert.Contains(0, accuracies);
        await ChooseSeedsAsync(browser, "difference");
        await browser.EvaluateAsync("document.querySelectorAll('#charts details').forEach(table => table.open = true)");
        await browser.WaitAsync("document.querySelector('[data-chart=train_loss-difference] details data')");
        var differences = new[] { last[2] - last[0], last[3] - last[1] };
        Assert.Equal([differences.Average(), differences.Min(), differences.Max()], (await ChartAsync(browser, "train_loss-difference"))[^3..]);
        Assert.Empty(browser.Errors);
    }

    [BrowserFact]
    public async Task MetricsThatWereAskedFor_HaveCurves_AndEpsilonIsSaid()
    {
        var run = await RunAsync(
            "evaluation: { metrics: [f1] }", "fedavg", "local.privacy={ kind: dp_sgd, clip: 1, noise_multiplier: 1, delta: 0.001 }");
        await using var server = await PageServer.StartAsync(_folder["runs"], 0);
        await using var browser = await OpenAsync(server.Url);
        await browser.EvaluateAsync("document.querySelectorAll('#charts details').forEach(table => table.open = true)");

        foreach (var metric in (string[])["f1_macro", "epsilon"])
            Assert.Equal(MetricsCsv.Read(run.Metrics).Select(r => r.Extra![metric]), await ChartAsync(browser, metric));
        var told = (string?)await browser.EvaluateAsync("document.getElementById('run').innerText");
        Assert.Matches(@"^ε \S+\s+with delta 0\.001; simulated\s", told);
        Assert.Contains("Differential privacy: simulated epsilon ", told);
        Assert.Empty(browser.Errors);
    }

    [BrowserFact]
    public async Task WhatNoRunHasMeasured_HasNoCard()
    {
        await RunAsync("", "fedavg", "data.test_fraction=0");
        await using var server = await PageServer.StartAsync(_folder["runs"], 0);
        await using var browser = await OpenAsync(server.Url);

        Assert.Equal("train_loss", (string?)await browser.EvaluateAsync(
            "[...document.querySelectorAll('#charts figure')].filter(chart => !chart.hidden).map(chart => chart.dataset.chart).join()"));
        Assert.Equal(
            "Not measured: test accuracy, test loss.", (string?)await browser.EvaluateAsync("document.getElementById('lacking').innerText"));
        Assert.Empty(browser.Errors);
    }

    [BrowserFact]
    public async Task MoreCurvesThanColours_AreToldApartInTheLegend()
    {
        for (var seed = 1; seed <= 12; seed++)
            await RunAsync("", "fedavg", $"seed={seed}");
        await using var server = await PageServer.StartAsync(_folder["runs"], 0);
        await using var browser = await OpenAsync(server.Url);
        await ChooseSeedsAsync(browser, "single");
        await browser.WaitAsync("document.querySelectorAll('.legend tbody tr').length === 12");

        // In print without colours, too: by symbol and dashes.
        foreach (var colour in (string[])["", "mark.removeAttribute('class'); "])
        {
            var marks = await browser.EvaluateAsync(
                $"[...document.querySelectorAll('.legend .mark')].map(mark => {{ {colour}return mark.outerHTML; }})");
            Assert.Equal(12, marks!.AsArray().Select(mark => (string?)mark).Distinct().Count());
        }

        Assert.Empty(browser.Errors);
    }

    [BrowserFact]
    public async Task AReport_ShowsTheSameWithoutAServer_AndRunsNoOtherScript()
    {
        const string Hostile = "</script><img src=x onerror=document.title='hit'>";
        var run = await RunAsync("", "fedavg");
        var manifest = JsonNode.Parse(await File.ReadAllTextAsync(run.Manifest))!;
        manifest["observations"] = new JsonArray(Hostile);
        await File.WriteAllTextAsync(run.Manifest, manifest.ToJsonString());
        var views = JsonNode.Parse(await File.ReadAllTextAsync(run.Views))!;
        views["objective_path"] = Hostile;
        views["remark"] = Hostile;
        await File.WriteAllTextAsync(run.Views, views.ToJsonString());
        var (code, output, error) = await Captured.RunAsync("report", run.Path);
        Assert.True(code == ExitCode.Done, error);
        var path = output["report: ".Length..].Trim();

        await using var browser = await Browser.OpenAsync(new(path));
        await browser.WaitAsync("document.querySelectorAll('#charts canvas').length === 3");
        await browser.EvaluateAsync("document.querySelectorAll('#charts details').forEach(table => table.open = true)");

        Assert.Equal(MetricsCsv.Read(run.Metrics).Select(r => r.TestAccuracy!.Value), await ChartAsync(browser, "test_accuracy"));
        Assert.Equal(7, (int?)await browser.EvaluateAsync("document.querySelectorAll('[data-view]').length"));
        Assert.DoesNotContain("hit", (string?)await browser.EvaluateAsync("document.title"));
        Assert.Equal(0, (int?)await browser.EvaluateAsync("document.querySelectorAll('img').length"));
        Assert.InRange(new FileInfo(path).Length, 1, 400_000);
        Assert.Empty(browser.Errors);
        Assert.Single(browser.Requests);
        Assert.Empty(await browser.FaultsAsync());
    }

    [BrowserFact]
    public async Task People_CanUseThePageWithoutSeeingOrPointing()
    {
        await RunAsync("devices: { kind: constant, per_sample: 1ms }\nparticipation: { kind: uniform, count: 3 }");
        await using var server = await PageServer.StartAsync(_folder["runs"], 0);
        await using var browser = await OpenAsync(server.Url);
        await browser.EvaluateAsync("document.querySelectorAll('details').forEach(table => table.open = true)");

        Assert.Empty(await browser.FaultsAsync());
        await browser.ResizeAsync(360, 800, isDark: true);
        Assert.Empty(await browser.FaultsAsync());
        Assert.Equal(360, (int?)await browser.EvaluateAsync("document.documentElement.scrollWidth"));
    }

    [Fact]
    public async Task ARun_CanBringItsPage()
    {
        var file = _folder.Write("small.yaml", CompareTests.Experiment);

        var (code, output, error) = await Captured.RunAsync("run", file, "--out", _folder["new"], "--quiet", "--page");
        var (refused, _, why) = await Captured.RunAsync("run", file, "--page", "--server", "http://127.0.0.1:1");

        Assert.Equal(ExitCode.Done, code);
        Assert.True(Directory.Exists(output.Trim()));
        Assert.StartsWith("page: http://127.0.0.1:", error);
        Assert.Equal(ExitCode.BadInput, refused);
        Assert.Contains("--page", why);
    }

    private async Task<RunFolder> RunAsync(string more, string algorithm = "fedavg", params string[] sets)
    {
        var file = _folder.Write("views.yaml",
            $$"""
            name: {{algorithm}}
            rounds: 4
            data: { source: digits, clients: 6, train_samples: 300, partition: { kind: dirichlet, alpha: 1 } }
            model: { kind: linear }
            local: { steps: 2, batch_size: 16, learning_rate: 0.1 }
            algorithm: { name: {{algorithm}} }
            {{more}}
            """);
        var (code, output, error) = await Captured.RunAsync(["run", file, "--out", _folder["runs"], "--quiet", .. sets.SelectMany(set => new[] { "--set", set })]);
        Assert.True(code == ExitCode.Done, error);
        return new(output.Trim());
    }

    private static async Task<Browser> OpenAsync(Uri address)
    {
        var browser = await Browser.OpenAsync(address);
        await browser.WaitAsync("document.querySelectorAll('[data-view]').length > 5");
        return browser;
    }

    private static async Task ChooseSeedsAsync(Browser browser, string kind) => await browser.EvaluateAsync(
        $"(select => {{ select.value = '{kind}'; select.dispatchEvent(new Event('input', {{ bubbles: true }})); }})(document.querySelector('[name=seeds]'))");

    private static double[] Column(string[][] table, string name) =>
        [.. table[1..].Select(row => double.Parse(row[Array.IndexOf(table[0], name)], System.Globalization.CultureInfo.InvariantCulture))];

    // The numbers in the table behind a view.
    private static async Task<double[]> NumbersAsync(Browser browser, string view)
    {
        await browser.EvaluateAsync($"document.querySelectorAll('[data-view={view}] details').forEach(table => table.open = true)");
        await browser.WaitAsync($"document.querySelector('[data-view={view}] details data')");
        return await ReadAsync(browser, $"[data-view={view}] details data");
    }

    // A column of the table of clients, in the order of their numbers.
    private static async Task<double[]> ClientColumnAsync(Browser browser, string heading)
    {
        await browser.EvaluateAsync("document.querySelector('[data-view=clients] thead th:first-child:not([aria-sort]) button')?.click()");
        var place = await browser.EvaluateAsync($"[...document.querySelectorAll('[data-view=clients] thead th')].findIndex(th => th.textContent === '{heading}')");
        return await ReadAsync(browser, $"[data-view=clients] td:nth-child({(int)place! + 1}) data");
    }

    private static Task<double[]> ChartAsync(Browser browser, string chart) => ReadAsync(browser, $"[data-chart={chart}] details data");

    private static async Task<double[]> ReadAsync(Browser browser, string selector) => JsonSerializer.Deserialize<double[]>(
        await browser.EvaluateAsync($"[...document.querySelectorAll('{selector}')].map(cell => Number(cell.value))"))!;

    private static async Task<string> TextAsync(Browser browser, string view) =>
        (string)(await browser.EvaluateAsync($"document.querySelector('[data-view={view}]').textContent"))!;
}

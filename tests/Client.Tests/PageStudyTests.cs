using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Starling.Client.Tests;

/// <summary>The dashboard opens a study as a study.</summary>
[Slow]
public sealed class PageStudyTests : IDisposable
{
    private const string HasFigure = "document.getElementById('sweep-figure')?.naturalWidth > 0";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Long]
    [BrowserFact]
    public async Task ATunedSweep_OpensWithItsFigureTableAndKeys_AndALinkKeepsTheView()
    {
        await RunStudyAsync(
            "--tune", "local.learning_rate=0.1,0.4", "--vary", "topology.kind=ring,complete", "--vary", "local.steps=2,10",
            "--measure", "mean_node_accuracy");
        await using var server = await PageServer.StartAsync(_folder["runs"], 0);
        await using var browser = await Browser.OpenAsync(server.Url, 1440, 900);
        await browser.WaitAsync(HasFigure);

        Assert.Equal(["experiment", "topology", "steps", "mean node accuracy", "SD"], (await ReadAsync(browser, "#list thead th"))[..5]);
        var table = File.ReadAllLines(_folder["runs/study/table.csv"]).Select(line => line.Split(',')).ToArray();
        var means = table[1..].Select(row => 100 * double.Parse(row[Array.IndexOf(table[0], "result")])).ToArray();
        var listed = await ReadAsync(browser, "#runs td:nth-child(4)");
        Assert.Equal(means, listed.Select(text => double.Parse(text[..^2])), (one, other) => Math.Abs(one - other) < 0.006);
        var cells = await ReadAsync(browser, ".sweep td");
        Assert.NotEmpty(cells);
        Assert.All(cells, cell => Assert.Contains(cell, File.ReadAllText(_folder["runs/study/table.txt"])));
        Assert.Equal(["17 runs", "17 runs"], await ReadAsync(browser, "#tuning small"));
        Assert.Equal(Enumerable.Repeat("dfedavg", 4), await ReadAsync(browser, "#runs .k1 + b"));
        Assert.InRange((double)(await browser.EvaluateAsync("document.getElementById('sweep-figure').offsetTop"))!, 0, 200);
        Assert.Empty(await browser.FaultsAsync());
        await browser.WaitAsync("charts.shown?.[0].lines.length === 8 && charts.shown[0].plot.bands.length === 0");

        await browser.EvaluateAsync("document.querySelector('#list [title=\"local.steps\"]').click()");
        await using var link = await browser.OpenTabAsync(new((string)(await browser.EvaluateAsync("location.href"))!));
        await link.WaitAsync(HasFigure);
        Assert.Equal(["2", "2", "2", "2", "10", "10", "10", "10"], await ReadAsync(link, "#runs td:nth-child(3)"));

        // A part of the study is still compared by the study's metric.
        await link.EvaluateAsync("document.querySelector('#runs input').click()");
        await link.WaitAsync("document.querySelectorAll('#better .interval').length === 7");
        await link.WaitAsync("document.querySelectorAll('#better .interval.k1').length > 0");
        Assert.Equal(["mean_node_accuracy"], await ReadAsync(link, "#measure :checked"));

        await link.EvaluateAsync("""
            document.querySelector('#measure [value^="rounds_to:"]').selected = true;
            document.querySelector('#measure').dispatchEvent(new Event('change'))
            """);
        await link.WaitAsync("document.querySelector('#better').textContent.includes('rounds to mean node accuracy')");
        Assert.Empty(browser.Errors.Concat(link.Errors));
    }

    [BrowserFact]
    public async Task TheList_HasTheGeometricMeansAndDeviationsOfTheTable()
    {
        // With these steps, the norm fluctuates, so its arithmetic and geometric means differ.
        await RunStudyAsync(
            "--set", "rounds=12", "--set", "local={ steps: 1, batch_size: 2, learning_rate: 2 }",
            "--set", "evaluation={ metrics: [gradient_norm] }", "--measure", "gradient_norm");
        await using var server = await PageServer.StartAsync(_folder["runs"], 0);
        await using var browser = await Browser.OpenAsync(server.Url);
        await browser.WaitAsync(HasFigure);

        var table = File.ReadAllLines(_folder["runs/study/table.csv"]).Select(line => line.Split(',')).ToArray();
        var place = Array.IndexOf(await ReadAsync(browser, "#list thead th"), "gradient norm") + 1;
        var means = await ReadAsync(browser, $"#runs tr > :nth-child({place})");
        var deviations = await ReadAsync(browser, $"#runs tr > :nth-child({place + 1})");

        Assert.Equal(ReadColumn("result").Select(mean => double.Parse($"{mean:G4}")), means.Select(double.Parse));
        Assert.Equal(ReadColumn("deviation").Select(deviation => $"×/÷ {deviation:F2}"), deviations);

        IEnumerable<double> ReadColumn(string name) => table[1..].Select(row => double.Parse(row[Array.IndexOf(table[0], name)]));
    }

    [BrowserFact]
    public async Task TheRows_CountTheRunsOfTheTable_OrThoseThatTheFilterFinds()
    {
        const string ShowsRows = "[...document.querySelectorAll('#runs tr')].map(row => row.textContent).join()";
        await RunStudyAsync("--set", "seed=30");
        Directory.Move(_folder["runs/study"], _folder["runs/other"]);
        await RunStudyAsync("--set", "seed=40");
        await RunStudyAsync();
        var table = File.ReadAllLines(_folder["runs/study/table.csv"]).Select(line => line.Split(',')).ToArray();
        var runs = File.ReadAllLines(_folder["runs/study/runs.csv"]).Select(line => line.Split(',')).ToArray();
        await using var server = await PageServer.StartAsync(_folder["runs"], 0);
        await using var browser = await Browser.OpenAsync(server.Url);
        await browser.WaitAsync(HasFigure);

        await WaitForResultsAsync(table[1..], Array.IndexOf(table[0], "result"));

        var seed = runs[1][1];
        await browser.EvaluateAsync($"list.filter.value = 'seed={seed}'; list.filter.dispatchEvent(new Event('input'))");
        await WaitForResultsAsync(runs.Where(row => row[1] == seed), Array.IndexOf(runs[0], "last_quarter"));
        Assert.Empty(browser.Errors);

        async Task WaitForResultsAsync(IEnumerable<string[]> rows, int column)
        {
            foreach (var row in rows)
                await browser.WaitAsync($"{ShowsRows}.includes('{100 * double.Parse(row[column]):F2}')");
        }
    }

    [BrowserFact]
    public async Task RunsOfAnUndoneEdit_HaveTheirOwnRow_WhichIsMarked()
    {
        var file = _folder.Write("table.yaml", """
            rounds: 2
            data: { source: csv, path: data.csv, clients: 2 }
            model: { kind: linear }
            local: { steps: 1, batch_size: 4, learning_rate: 0.1 }
            algorithm: { name: fedavg }
            """);
        foreach (var period in (int[])[2, 3, 2])
        {
            _folder.Write("data.csv", "x,label\n" + string.Concat(Enumerable.Range(0, 40).Select(i => $"{i % period},{i % 2}\n")));
            Assert.Equal(0, (await Captured.RunAsync("run", file, "--seeds", "2", "--out", _folder["study"])).Code);
        }

        await using var server = await PageServer.StartAsync(_folder["study"], 0);
        await using var browser = await Browser.OpenAsync(server.Url);
        await browser.WaitAsync(HasFigure);

        Assert.Equal(["fedavg", "replaced · fedavg"], await ReadAsync(browser, "#runs label small"));
        Assert.Empty(browser.Errors);
    }

    [BrowserFact]
    public async Task ADamagedStudyFile_IsNamed_AndItsRunsAreStillShown()
    {
        await RunStudyAsync();
        File.Move(_folder["runs/study/study.json"], _folder["intact.json"]);
        _folder.Write("runs/study/study.json", "{");
        await using var server = await PageServer.StartAsync(_folder["runs/study"], 0);
        await using var browser = await Browser.OpenAsync(server.Url);

        await browser.WaitAsync("document.getElementById('better')?.innerText.includes('not a valid study file')");
        Assert.Equal(2, (await ReadAsync(browser, ".legend tbody tr")).Length);

        File.Move(_folder["intact.json"], _folder["runs/study/study.json"], overwrite: true);
        await browser.WaitAsync(HasFigure);
        Assert.Empty(browser.Errors);
    }

    [Fact]
    public async Task AStudyOutsideTheDirectory_IsNotRead()
    {
        await RunStudyAsync();
        await using var server = await PageServer.StartAsync(_folder["runs/study/dfedavg"], 0);
        using var http = new HttpClient(new AsOwner()) { BaseAddress = server.Url };

        var list = await http.GetFromJsonAsync<JsonNode>("/v1/experiments/newest");

        Assert.Empty(list!["studies"]!.AsArray());
        await AssertRejectedAsync(http, "study=..", "no such study");
    }

    [Fact]
    public async Task RunsThatBecomeLinks_AreNoLongerRead()
    {
        await RunStudyAsync();
        await using var server = await PageServer.StartAsync(_folder["runs"], 0);
        using var http = new HttpClient(new AsOwner()) { BaseAddress = server.Url };
        var list = await http.GetFromJsonAsync<JsonNode>("/v1/experiments/newest");
        var id = (string?)list!["studies"]![0]!["runs"]![0];

        Directory.Move(_folder["runs/study/dfedsam"], _folder["moved"]);
        Directory.CreateSymbolicLink(_folder["runs/study/dfedsam"], _folder["moved"]);

        await AssertRejectedAsync(http, "study=study", "this run is linked");
        Assert.Equal("{}", await http.GetStringAsync($"/v1/experiments/curves?run={id}:1"));
    }

    [BrowserFact]
    public async Task ExtraColumns_GetCharts_WhateverTheirNames()
    {
        var file = _folder.Write("small.yaml", CompareTests.Experiment);
        var (_, output, _) = await Captured.RunAsync("run", file, "--out", _folder["runs"], "--quiet");
        var metrics = new RunFolder(output.Trim()).Metrics;
        var lines = File.ReadAllLines(metrics);
        File.WriteAllLines(metrics, [$"{lines[0]},step,bytes,__proto__,run,<img src=x>", .. lines[1..].Select(row => $"{row},1,2,3,4,5")]);
        await using var server = await PageServer.StartAsync(_folder["runs"], 0);
        await using var browser = await Browser.OpenAsync(server.Url);
        await browser.WaitAsync("document.querySelector('#details .tiles')");

        Assert.Equal(["Step", "Bytes", "_ proto  ", "Run", "<img src=x>"], (await ReadAsync(browser, "#charts h3"))[3..]);
        Assert.Equal(["1", "2", "3", "4", "5"], (await ReadAsync(browser, ".legend td"))[3..]);
        Assert.True((bool?)await browser.EvaluateAsync("curves.get(shown.value).bytes.at(-1) === runs.get(shown.value).bytes"));
        Assert.Empty(browser.Errors);
    }

    private static async Task AssertRejectedAsync(HttpClient http, string query, string reason)
    {
        using var reply = await http.GetAsync($"/v1/experiments/comparison?{query}");
        Assert.Equal(HttpStatusCode.BadRequest, reply.StatusCode);
        Assert.Contains(reason, await reply.Content.ReadAsStringAsync());
    }

    private static async Task<string[]> ReadAsync(Browser browser, string selector) =>
        (await browser.EvaluateAsync($"[...document.querySelectorAll('{selector}')].map(one => one.textContent)")).Deserialize<string[]>()!;

    // The baseline is not the first arm in alphabetical order.
    private async Task RunStudyAsync(params string[] options)
    {
        var experiment = CompareTests.Experiment.Replace("name: small", "topology: { kind: ring }");
        string[] algorithms = ["dfedsam", "dfedavg"];
        var files = algorithms.Select(name => _folder.Write($"{name}.yaml", experiment.Replace("fedavg", name)));
        var (code, _, error) = await Captured.RunAsync(["run", .. files, "--seeds", "2", "--out", _folder["runs/study"], "-q", .. options]);
        Assert.True(code == ExitCode.Done, error);
    }
}

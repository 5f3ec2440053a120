using System.Text.Json.Nodes;
using Starling.Runs.Studies.Comparisons;
using Starling.Runs.Studies.Records;

namespace Starling.Client.Tests;

/// <summary>The dashboard of a directory agrees with the terminal, with its own address and with the disk.</summary>
[Slow]
public sealed class PageTruthTests : IDisposable
{
    private const string HasCharts = "document.querySelectorAll('#charts canvas').length === 3";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [BrowserFact]
    public async Task EveryRow_HasTheNumbersOfCompare_WhateverElseItsDirectoryHolds()
    {
        List<RunFolder> mixed = [];
        foreach (var seed in (int[])[1, 2, 3, 4, 5, 1])
            mixed.Add(await RunAsync("name=mixed", "rounds=8", $"seed={seed}"));
        Interrupt(mixed[3], "interrupted");
        Interrupt(mixed[4], "running");
        Interrupt(mixed[5], "interrupted");
        await RunAsync("name=broken", "local.learning_rate=1e38", "model={ kind: mlp, hidden: [8] }");
        Interrupt(await RunAsync("name=open", "rounds=9"), "running");
        string[] ditto = ["name=own", "algorithm={ name: ditto, personal_learning_rate: 0.1 }", "evaluation.personalised=true"];
        RunFolder[] personal = [await RunAsync([.. ditto, "seed=1"]), await RunAsync([.. ditto, "seed=2"])];
        await using var server = await PageServer.StartAsync(_folder["runs"], 0);
        await using var browser = await Browser.OpenAsync(server.Url);
        await browser.WaitAsync("document.querySelectorAll('#runs tr').length === 4");

        var rows = (await browser.EvaluateAsync("""
            Object.fromEntries([...document.querySelectorAll('#runs tr')].map(row => [row.querySelector('b').innerText,
              ['4', 'sd:4', 'seeds'].map(id => row.querySelector(`[data-column="${id}"]`))
                .map(cell => `${cell.textContent} ${cell.dataset.remark}`.trim()).join(' | ')]))
            """))!;
        var (first, second) = (Compare(mixed), Compare(personal));
        Assert.Equal($"{100 * first.Mean:F2}\u00a0% test accuracy | {100 * first.Deviation:F2} | 3", (string?)rows["mixed"]);
        Assert.Equal($"{100 * second.Mean:F2}\u00a0% personal accuracy | {100 * second.Deviation:F2} | 2", (string?)rows["own"]);
        Assert.Equal("– | – | 1", (string?)rows["broken"]);
        Assert.Contains("provisional", (string?)rows["open"]);
        var (_, printed, _) = await Captured.RunAsync(["compare", .. mixed.Select(run => run.Path), "--out", _folder["figures"]]);
        Assert.Contains($"{100 * first.Mean:F1} ± {100 * first.Deviation:F1}", printed);

        // The unfinished seeds have their own curves, here and in the file.
        await SelectAsync(browser, "mixed");
        await using var file = await Browser.OpenAsync(new(_folder["figures/comparison.html"]));
        var final = mixed[..3].Average(run => MetricsCsv.Read(run.Metrics)[^1].TestAccuracy);
        foreach (var page in (Browser[])[browser, file])
        {
            await page.WaitAsync("document.querySelector('.legend')?.innerText.includes('mixed, 3 seeds')");
            Assert.Equal($"{100 * final:F2}\u00a0%", (await page.ReadTextsAsync(".legend td"))[0]);
            Assert.Contains("mixed seed 4, interrupted", await page.ReadTextsAsync(".legend tbody th"));
        }

        await SelectAsync(browser, "broken");
        await browser.WaitAsync("/no result, because it diverged[^]*local.learning_rate/.test(document.getElementById('run').innerText)");
        Assert.Empty(browser.Errors.Concat(file.Errors));
    }

    [BrowserFact]
    public async Task TheAddress_IsTheView_AlsoAfterBack_AndNamesDoNotDependOnTheBaseline()
    {
        await RunAsync("rounds=3");
        await RunAsync("rounds=40", "local.steps=3", "local.batch_size=5", "local.learning_rate=0.05");
        await using var server = await PageServer.StartAsync(_folder["runs"], 0);
        await using var browser = await Browser.OpenAsync(server.Url);
        await browser.WaitAsync(HasCharts);
        await browser.EvaluateAsync("document.querySelector('#runs input:not(:checked)').click()");
        await browser.WaitAsync("document.querySelectorAll('#better tbody tr').length === 2");
        const string Marks = "[...document.querySelectorAll('.legend button')].map(one => one.innerText + one.firstChild.classList).sort().join()";
        var (marks, names) = ((string?)await browser.EvaluateAsync(Marks), await browser.ReadTextsAsync("#better tbody th"));

        await browser.EvaluateAsync("baseline.value = 1; baseline.dispatchEvent(new Event('change'))");
        await browser.WaitAsync($"document.querySelector('#better tbody th').innerText.trim() === '{names[1]}'");
        Assert.Equal(names.Order(), (await browser.ReadTextsAsync("#runs b")).Order());
        Assert.Contains(names, name => name.StartsWith("small (rounds 40, local.", StringComparison.Ordinal));
        await browser.EvaluateAsync("['[value=bytes]', '[name=logX]'].forEach(one => document.querySelector(one).click()); charts.short.click()");
        Assert.True((double?)await browser.EvaluateAsync("charts.shown[0].plot.scales.x.min") > 0);

        await browser.EvaluateAsync("document.getElementById('clear').click()");
        await browser.LoadAgainAsync("location.reload()");
        await browser.WaitAsync("runs.size === 2 && document.getElementById('lacking').innerText === 'No run is selected.'");
        Assert.Empty(await browser.ReadTextsAsync("#curves form button:not([hidden])"));
        await browser.LoadAgainAsync("history.back()");
        await browser.WaitAsync($"{HasCharts} && view.zoom && document.querySelector('[value=bytes]').checked");
        Assert.Equal(marks, (string?)await browser.EvaluateAsync(Marks));

        await browser.EvaluateAsync("document.querySelector('.legend button').click(); document.querySelector('#runs input').click()");
        Assert.DoesNotMatch("zoom|hide", (string?)await browser.EvaluateAsync("location.hash"));
        Assert.Empty(browser.Errors);
    }

    [BrowserFact]
    public async Task AFinishedRun_HasItsResultOnTheFirstScreen_AndFollowsTheDisk()
    {
        var run = await RunAsync("topology.kind=ring", "algorithm.name=dfedavg");
        await using var server = await PageServer.StartAsync(_folder["runs"], 0);
        await using var browser = await Browser.OpenAsync(server.Url, 1280, 800);
        await browser.WaitAsync("document.querySelector('.tiles') && document.querySelector('#charts canvas')");
        foreach (var (width, height) in ((int, int)[])[(390, 844), (1280, 800)])
        {
            await browser.ResizeAsync(width, height);
            await browser.WaitAsync($"""
                document.documentElement.scrollWidth === {width} && ['.tiles b', '#title .state', '#title a', '#runs .complete', '.result .u-over']
                  .map(one => document.querySelector(one).getBoundingClientRect())
                  .every(box => box.height > 0 && box.bottom <= {height} && box.right <= {width})
                """);
        }

        Assert.Equal(ExitCode.Done, (await Captured.RunAsync("resume", run.Path, "--rounds", "6", "--quiet")).Code);
        var final = MetricsCsv.Read(run.Metrics)[^1].MeanNodeAccuracy;
        await browser.WaitAsync($"document.querySelector('.tiles b').innerText === '{100 * final:F2}\u00a0%' && /6 rounds/.test(title.innerText)");
        await browser.EvaluateAsync("give = (name, file) => window.saved = file; title.querySelector('summary').click(); title.querySelector('a').click()");
        await browser.WaitAsync($"window.saved?.size === {new FileInfo(run.In("report.html")).Length}");
        Assert.Equal([Manifest.Read(run.Manifest).Hashes.Final!], await browser.ReadTextsAsync("#title code"));

        Directory.Move(_folder["runs"], _folder["moved"]);
        await browser.WaitAsync("content.hidden && /directory .* no longer exists/.test(document.getElementById('status').innerText)");
        Directory.Move(_folder["moved"], _folder["runs"]);
        await browser.WaitAsync("!content.hidden && document.getElementById('status').innerText.startsWith('1 run,')");
    }

    [BrowserFact]
    public async Task TheFilter_KnowsTheHeadingsAndArms_AndSelectsOnlyWhatItFinds()
    {
        string[] files = [WriteArm("a", "fedavg"), WriteArm("b", "fedavgm")];
        var (code, _, error) = await Captured.RunAsync(
            ["run", .. files, "--seeds", "2", "--vary", "data.partition={kind: iid},{kind: dirichlet, alpha: 1}", "--out", _folder["study"], "--quiet"]);
        Assert.True(code == ExitCode.Done, error);
        await using var server = await PageServer.StartAsync(_folder["study"], 0);
        await using var browser = await Browser.OpenAsync(server.Url, 390, 844);
        await browser.WaitAsync("document.querySelector('.sweep')");
        Assert.Equal(390, (int?)await browser.EvaluateAsync("document.documentElement.scrollWidth"));

        foreach (var (filter, found) in ((string, string)[])[("partition=iid", "ab"), ("algorithm=fedavg", "aa"), ("digits seed=1", "aabb")])
        {
            await browser.EvaluateAsync($"filter.value = '{filter}'; filter.dispatchEvent(new Event('input'))");
            Assert.Equal(found, string.Concat((await browser.ReadTextsAsync("#runs b")).Order()));
        }

        await browser.EvaluateAsync("document.getElementById('all').click()");
        Assert.Equal("1111", (string?)await browser.EvaluateAsync("chosenRuns().map(run => run.seed).join('')"));
        Assert.Empty(browser.Errors);

        string WriteArm(string name, string algorithm) =>
            _folder.Write($"{name}.yaml", CompareTests.Experiment.Replace("fedavg", algorithm).Replace("name: small", $"name: {algorithm}"));
    }

    [Long]
    [BrowserFact]
    public async Task FiveHundredRuns_CanAllBeSelectedAndCompared()
    {
        var run = await RunAsync("seed=0");
        for (var number = 1; number < 500; number++)
        {
            var copy = new RunFolder(Directory.CreateDirectory(_folder[$"runs/copies/0{number:000}"]).FullName);
            var manifest = JsonNode.Parse(File.ReadAllText(run.Manifest))!;
            (manifest["seed"], manifest["name"]) = (number % 5, $"arm{number / 5}");
            File.WriteAllText(copy.Manifest, manifest.ToJsonString());
            File.WriteAllText(
                copy.Experiment, File.ReadAllText(run.Experiment).Replace("seed: 0", $"seed: {number % 5}").Replace("name: small", $"name: arm{number / 5}"));
            File.Copy(run.Metrics, copy.Metrics);
        }

        await using var server = await PageServer.StartAsync(_folder["runs"], 0);
        await using var browser = await Browser.OpenAsync(server.Url);
        await browser.WaitAsync("runs.size === 500");

        await browser.EvaluateAsync("document.getElementById('all').click()");

        await browser.WaitAsync("chosen.size === 500 && document.querySelectorAll('#better tbody tr').length === 101");
        Assert.Empty(browser.Errors);
    }

    [Exhaustive]
    [FirefoxFact]
    public async Task Firefox_DrawsTheDashboardAndAReport()
    {
        var runs = (RunFolder[])[await RunAsync("seed=1"), await RunAsync("seed=2")];
        await using var server = await PageServer.StartAsync(_folder["runs"], 0);
        await using var firefox = await Firefox.StartAsync();

        await firefox.OpenAsync(new(server.Owner.SignIn(server.Url)), $"{HasCharts} && /2 seeds/.test(document.body.innerText)");
        await firefox.OpenAsync(new(runs[0].In("report.html")), $"{HasCharts} && !document.getElementById('static')");

        Assert.Empty(firefox.Errors);
    }

    private static ArmRow Compare(IEnumerable<RunFolder> runs) =>
        new ArmComparison(Arm.GroupRuns([.. runs.Select(run => ScoredRun.Read(run.Path))], out _), new()).Rows.Single();

    private static Task<JsonNode?> SelectAsync(Browser browser, string name) => browser.EvaluateAsync($"""
        document.getElementById('clear').click();
        [...document.querySelectorAll('#runs tr')].find(row => row.querySelector('b').innerText === '{name}').querySelector('input').click()
        """);

    // Leaves the files of a run that stopped after its first round.
    private static void Interrupt(RunFolder run, string state)
    {
        var manifest = JsonNode.Parse(File.ReadAllText(run.Manifest))!;
        (manifest["status"], manifest["rounds"]) = (state, 1);
        manifest["hashes"]!["final"] = null;
        File.WriteAllText(run.Manifest, manifest.ToJsonString());
        File.WriteAllLines(run.Metrics, File.ReadAllLines(run.Metrics)[..2]);
    }

    private async Task<RunFolder> RunAsync(params string[] sets)
    {
        var file = _folder.Write("small.yaml", CompareTests.Experiment);
        var before = ListRuns();
        await Captured.RunAsync(["run", file, "--out", _folder["runs"], "--quiet", .. sets.SelectMany(set => new[] { "--set", set })]);
        return new(Path.GetDirectoryName(ListRuns().Except(before).Single())!);

        string[] ListRuns() => Directory.GetFiles(_folder.Path, "metrics.csv", SearchOption.AllDirectories);
    }
}

using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;

namespace Starling.Bench;

/// <summary>How long a browser takes to show long runs.</summary>
internal static class PageBenchmark
{
    /// <summary>The benchmark's name and its folder in <c>bench</c>.</summary>
    public const string Name = "page";

    private const int LongRuns = 10;
    private const string Long = "10-thousand-rounds";
    private const string Many = "1-thousand-clients";

    // After its start a browser is busy with itself for about a second, and so is a page with what it shows below.
    private static readonly TimeSpan _pause = TimeSpan.FromSeconds(1);

    private static readonly Uri _empty = new("about:blank");

    // Milliseconds from the beginning of the navigation until all curves are painted.
    private static readonly string _curves = $$"""
        (async () => {
          {{Until("document.querySelectorAll('#charts canvas').length === 3")}}
          return performance.now();
        })()
        """;

    // Milliseconds from the arrival of a run's data until its heat map and all other views are painted.
    private static readonly string _views = $$"""
        (async () => {
          {{Until("document.querySelector('[data-view=participation] canvas')")}}
          return performance.now() - performance.getEntriesByType("resource").find(({ name }) => name.endsWith("/details")).responseEnd;
        })()
        """;

    // Milliseconds from the beginning of the navigation until the list is painted.
    private static readonly string _list = $$"""
        (async () => {
          {{Until("document.querySelectorAll('#runs tr').length >= 30")}}
          return performance.now();
        })()
        """;

    private static readonly string _axes = Slowest(
        """["bytes", "wall_seconds", "round", "bytes", "wall_seconds", "round"]""", "document.querySelector(`[name=x][value=${change}]`).click()");

    private static readonly string _sorts = Slowest(
        """["test accuracy", "best", "started", "experiment", "total time", "bytes"]""",
        "[...document.querySelectorAll('th button')].find(({ innerText }) => innerText.startsWith(change)).click()");

    private static readonly string _filters = Slowest(
        """["f", "fed", "seed=3", "list-7", "state:complete", ""]""",
        "const field = document.getElementById('filter'); field.value = change; field.dispatchEvent(new Event('input', { bubbles: true }))");

    /// <summary>Makes the runs, shows them in one new browser after another, and describes the result.</summary>
    /// <exception cref="StarlingException">There is no browser here, or a run failed.</exception>
    public static async Task<string> RunAsync(int runs, CancellationToken cancellation)
    {
        if (Browser.Missing is { } missing)
            throw new StarlingException(missing);
        var folder = Path.Combine(Checkout.Data, Name);
        if (Directory.Exists(folder))
            Directory.Delete(folder, recursive: true);
        for (var seed = 1; seed <= LongRuns; seed++)
            await Programs.RunExperimentAsync(Checkout.Source($"{Name}/{Long}.yaml"), folder, $"seed={seed}", [], cancellation);
        await Programs.RunExperimentAsync(Checkout.Source($"{Name}/{Many}.yaml"), folder, "seed=1", [], cancellation);
        var list = await MakeListAsync(cancellation);

        using var server = await PageProcess.StartAsync(folder, cancellation);
        using var listServer = await PageProcess.StartAsync(list, cancellation);
        var ids = await IdsAsync(server.Url, cancellation);
        Uri longRuns = new(server.Url, $"#{string.Join(',', ids[Long])}"), manyClients = new(server.Url, $"#{ids[Many].Single()}");
        List<double[]> times = [];
        for (var run = 0; run <= runs; run++)
        {
            times.Add([.. await MeasureAsync(longRuns, manyClients, cancellation), .. await MeasureListAsync(listServer.Url, cancellation)]);
            Console.Error.WriteLine($"browser {run} of {runs}: {string.Join(", ", times[^1].Select(time => $"{time:0} ms"))}");
        }

        // During the first one, this program is compiled on the same cores.
        return Describe(times[1..]);
    }

    // 100 experiments with 5 seeds each.
    private static async Task<string> MakeListAsync(CancellationToken cancellation)
    {
        var folder = Path.Combine(Checkout.Data, $"{Name}-list");
        if (Directory.Exists(folder))
            Directory.Delete(folder, recursive: true);
        Directory.CreateDirectory(folder);
        var text = await File.ReadAllTextAsync(Checkout.Source($"{Name}/500-runs.yaml"), cancellation);
        List<string> files = [];
        for (var number = 1; number <= 100; number++)
        {
            files.Add(Path.Combine(folder, $"list-{number}.yaml"));
            var rate = string.Create(CultureInfo.InvariantCulture, $"{number / 1000.0}");
            await File.WriteAllTextAsync(files[^1], text.Replace("learning_rate: 0.001", $"learning_rate: {rate}", StringComparison.Ordinal), cancellation);
        }

        var ended = await Programs.RunAsync([Path.Combine(Checkout.Root, "starling"), "run", .. files, "--seeds", "5", "--out", folder], cancellation);
        return ended.ExitCode == 0 ? folder : throw new StarlingException($"The runs of the list failed: {ended.Error}");
    }

    // Milliseconds of the slowest of several changes.
    private static string Slowest(string changes, string make) =>
        $$"""
        (async () => {
          let slowest = 0;
          for (const change of {{changes}}) {
            const begin = performance.now();
            {{make}};
            await painted();
            slowest = Math.max(slowest, performance.now() - begin);
          }

          return slowest;
        })()
        """;

    // What the browser does between a change and the frame that shows it is part of the time.
    private static string Until(string condition) =>
        $$"""
        while (!({{condition}}))
            await new Promise(wake => new MutationObserver((_, observer) => wake(observer.disconnect())).observe(document, { childList: true, subtree: true }));
          await painted();
        """;

    // The ids that the page's server gives to the runs, by name: a page shows those behind the # of its address.
    private static async Task<ILookup<string, string>> IdsAsync(Uri page, CancellationToken cancellation)
    {
        const string Data = "data: ";
        using var http = new HttpClient(new AsOwner());
        using var events = new StreamReader(await http.GetStreamAsync(new Uri(page, "v1/experiments/events"), cancellation));
        var line = "";
        while (!line.StartsWith(Data, StringComparison.Ordinal))
            line = await events.ReadLineAsync(cancellation) ?? throw new StarlingException($"{page} sent no list of runs.");
        return JsonNode.Parse(line[Data.Length..])!["runs"]!.AsArray().ToLookup(run => (string)run!["name"]!, run => (string)run!["id"]!);
    }

    // The long runs in a browser that shows its first page, another axis, the long runs again, and the run with many clients.
    private static async Task<double[]> MeasureAsync(Uri longRuns, Uri manyClients, CancellationToken cancellation)
    {
        await using var chromium = await Chromium.StartAsync();
        await using var browser = await Browser.OpenAsync(_empty, chromium: chromium);
        await Task.Delay(_pause, cancellation);
        var first = await TimeAsync(longRuns, _curves);
        await Task.Delay(_pause, cancellation);
        var axis = (double)(await browser.EvaluateAsync(_axes))!;
        return [first, axis, await TimeAsync(longRuns, _curves), await TimeAsync(manyClients, _views)];

        // By way of an empty page: from # to # of one address, a browser loads nothing.
        async Task<double> TimeAsync(Uri address, string expression)
        {
            await browser.GoAsync(_empty);
            await browser.GoAsync(address);
            return (double)(await browser.EvaluateAsync(expression))!;
        }
    }

    // The list in a browser that shows its first page, sorted in other ways, and filtered.
    private static async Task<double[]> MeasureListAsync(Uri page, CancellationToken cancellation)
    {
        await using var chromium = await Chromium.StartAsync();
        await using var browser = await Browser.OpenAsync(_empty, chromium: chromium);
        await Task.Delay(_pause, cancellation);
        await browser.GoAsync(page);
        var first = (double)(await browser.EvaluateAsync(_list))!;
        await Task.Delay(_pause, cancellation);
        return [first, (double)(await browser.EvaluateAsync(_sorts))!, (double)(await browser.EvaluateAsync(_filters))!];
    }

    private static string Describe(IReadOnlyList<double[]> times)
    {
        string[] shown =
        [
            $"opening the curves of {LongRuns} runs with 10,000 rounds each, in a newly started browser",
            "changing the horizontal axis, slowest of six changes",
            "opening the same curves again",
            "rendering all views of a run with 1,000 clients and 1,000 rounds, after the data has arrived",
            "opening a directory of 500 runs (100 experiments with 5 seeds each), in a newly started browser",
            "sorting that list, slowest of six changes",
            "filtering that list, slowest of six changes",
        ];
        return $"""
            ## Dashboard

            The table shows the time until the result is rendered, in headless Chromium without a GPU.

            {Cells.Table(["", "median", "fastest", "slowest"], shown.Select(Row))}
            """;

        string[] Row(string name, int column)
        {
            double[] all = [.. times.Select(time => time[column])];
            return [name, Text(Score.Median(all)), Text(all.Min()), Text(all.Max())];
        }

        static string Text(double time) => string.Create(CultureInfo.InvariantCulture, $"{time:0} ms");
    }
}

/// <summary><c>starling page</c> in a process of its own.</summary>
internal sealed class PageProcess : IDisposable
{
    private readonly Process _process;

    private PageProcess(Process process, Uri url) => (_process, Url) = (process, url);

    /// <summary>The address of the page.</summary>
    public Uri Url { get; }

    /// <summary>Serves the runs of a folder.</summary>
    public static async Task<PageProcess> StartAsync(string folder, CancellationToken cancellation)
    {
        var process = Process.Start(
            new ProcessStartInfo(Path.Combine(Checkout.Root, "starling"), ["page", folder, "--port", "0"]) { RedirectStandardOutput = true })!;
        return new(process, new((await process.StandardOutput.ReadLineAsync(cancellation))!["page: ".Length..]));
    }

    public void Dispose()
    {
        _process.Kill(entireProcessTree: true);
        _process.Dispose();
    }
}

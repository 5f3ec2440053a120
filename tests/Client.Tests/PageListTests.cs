using System.Text.Json.Nodes;

namespace Starling.Client.Tests;

/// <summary>How the page keeps up with the runs: in many tabs, behind a proxy, of many runs.</summary>
[Slow]
public sealed class PageListTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    /// <summary>A browser has six connections for a server without TLS, whatever the number of tabs.</summary>
    [Long]
    [BrowserFact]
    public async Task TenTabs_AllShowRunsAndCurves()
    {
        await RunAsync();
        await using var server = await PageServer.StartAsync(_folder["runs"], 0);
        await using var first = await Browser.OpenAsync(server.Url);
        List<Browser> tabs = [first];
        try
        {
            while (tabs.Count < 10)
                tabs.Add(await first.OpenTabAsync(server.Url));
            foreach (var tab in tabs)
                await tab.WaitAsync("document.querySelectorAll('#runs tr').length === 1 && document.querySelectorAll('#charts canvas').length === 3");

            // As if each had a window of its own, beside the others.
            foreach (var tab in tabs)
                await HideAsync(tab, false);
            await RunAsync();
            foreach (var tab in tabs)
                await tab.WaitAsync("document.getElementById('status').innerText.startsWith('2 runs')");
            Assert.All(tabs, tab => Assert.Empty(tab.Errors));
        }
        finally
        {
            foreach (var tab in tabs.Skip(1))
                await tab.DisposeAsync();
        }
    }

    [BrowserFact]
    public async Task WhereNobodyLooks_NothingIsAskedFor_UntilSomebodyDoes()
    {
        await RunAsync();
        await using var server = await PageServer.StartAsync(_folder["runs"], 0);
        await using var browser = await Browser.OpenAsync(server.Url);
        await browser.WaitAsync("document.querySelectorAll('#charts canvas').length === 3");

        await browser.EvaluateAsync(
            "document.addEventListener = (...all) => { window.awaited = all[0]; EventTarget.prototype.addEventListener.apply(document, all); }");
        await HideAsync(browser, true);

        // The page adds this listener when it has stopped polling.
        await browser.WaitAsync("window.awaited === 'visibilitychange'");
        var before = browser.Requests.Count;
        await RunAsync();
        await Wait.Pause(4000);
        Assert.Equal(before, browser.Requests.Count);
        await HideAsync(browser, false);
        await browser.WaitAsync("document.getElementById('status').innerText.startsWith('2 runs')");
    }

    [NginxBrowserFact]
    public async Task BehindNginxAsItComes_ThePageShowsWhatHappens()
    {
        await RunAsync();
        await using var server = await PageServer.StartAsync(_folder["runs"], 0);
        using var nginx = await Nginx.StartAsync(port => $"server {{ listen 127.0.0.1:{port}; location / {{ proxy_pass {server.Url}; }} }}");
        await using var browser = await Browser.OpenAsync(new(server.Owner.SignIn(nginx.Address)));
        await browser.WaitAsync("document.querySelectorAll('#charts canvas').length === 3");

        await RunAsync();
        await browser.WaitAsync("document.getElementById('status').innerText.startsWith('2 runs')");
        // What reads the stream of changes gets them, too.
        using var http = new HttpClient { DefaultRequestHeaders = { Authorization = new("Bearer", AsOwner.FindToken(server.Url)) } };
        using (var events = new StreamReader(await http.GetStreamAsync(new Uri(nginx.Address, "/v1/experiments/events"))))
            Assert.Equal("event: runs", await events.ReadLineAsync());
        await server.DisposeAsync();

        await browser.WaitAsync("document.getElementById('status').innerText.includes('a proxy returned 502 Bad Gateway')");
    }

    [Long]
    [BrowserFact]
    public async Task AConnectionThatFallsSilent_IsMadeAgain()
    {
        await RunAsync();
        await using var server = await PageServer.StartAsync(_folder["runs"], 0);
        using var relay = new Relay(server.Url);
        await using var browser = await Browser.OpenAsync(new(server.Owner.SignIn(relay.Address)));
        await browser.WaitAsync("document.querySelectorAll('#charts canvas').length === 3");

        // If the browser's open connections are busy, it makes a new one for the list. That one must be silent too.
        relay.SilencesNewConnections = true;
        relay.FallSilent();
        await browser.WaitAsync("document.getElementById('status').innerText.startsWith('Starling is not responding')");
        relay.SilencesNewConnections = false;
        await RunAsync();

        await browser.WaitAsync("document.getElementById('status').innerText.startsWith('2 runs')");
    }

    [Long]
    [BrowserFact]
    public async Task OfManyRuns_TheNewestAreListed_AndOthersWhenAskedFor()
    {
        var run = await RunAsync();
        const int More = 520, Listed = 500;
        for (var number = 0; number < More; number++)
        {
            var copy = Directory.CreateDirectory(_folder[$"runs/a/0{number:000}"]).FullName;
            foreach (var file in new[] { run.Manifest, run.Experiment, run.Metrics })
                File.Copy(file, Path.Combine(copy, Path.GetFileName(file)));
        }

        await using var server = await PageServer.StartAsync(_folder["runs"], 0);
        await using var browser = await Browser.OpenAsync(server.Url);
        await browser.WaitAsync($"runs.size === {Listed}");
        using var http = new HttpClient(new AsOwner());
        var all = (await http.GetFromJsonAsync<JsonNode>(new Uri(server.Url, "/v1/experiments/newest?count=1000")))!["runs"]!.AsArray();
        var oldest = (string)all[^1]!["id"]!;

        Assert.StartsWith($"{More + 1} runs; of the {Listed} listed, 0 running.", (string?)await browser.EvaluateAsync("document.getElementById('status').innerText"));
        Assert.Empty(await browser.FaultsAsync());
        await browser.EvaluateAsync("document.getElementById('older').click()");
        await browser.WaitAsync($"runs.size === {More + 1} && document.getElementById('older').hidden");

        // A link to an old run shows it.
        await using var link = await browser.OpenTabAsync(new Uri($"{server.Url}#{oldest}"));
        await link.WaitAsync($"runs.size === {Listed + 1} && document.querySelectorAll('#charts canvas').length === 3");
        Assert.Equal(oldest, (string?)await link.EvaluateAsync("chosenRuns().map(run => run.id).join()"));
        Assert.True((bool?)await link.EvaluateAsync("document.querySelector('#runs input').indeterminate"));
    }

    private static async Task HideAsync(Browser tab, bool isHidden) => await tab.EvaluateAsync(
        $"Object.defineProperty(document, 'hidden', {{ configurable: true, value: {(isHidden ? "true" : "false")} }}); "
        + "document.dispatchEvent(new Event('visibilitychange'))");

    private async Task<RunFolder> RunAsync()
    {
        var file = _folder.Write("small.yaml", CompareTests.Experiment);
        var (code, output, _) = await Captured.RunAsync("run", file, "--out", _folder["runs"], "--quiet");
        Assert.Equal(ExitCode.Done, code);
        return new(output.Trim());
    }
}

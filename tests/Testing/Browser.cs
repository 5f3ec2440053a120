using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json.Nodes;
using Deque.AxeCore.Commons;
using Xunit;

namespace Starling.Testing;

/// <summary>
/// A page in <see cref="Chromium"/>, in a browser context of its own, driven by the DevTools protocol. A library for that would bring browser
/// drivers for every system, 0.8 GB, to everyone who builds the tests.
/// </summary>
public sealed class Browser : IAsyncDisposable
{
    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(1);

    private readonly Chromium _chromium;
    private readonly string _context;
    private readonly bool _ownsContext;
    private readonly DevToolsConnection _tab;
    private bool _hasLeftEmptyPage;
    private int _loads;

    private Browser(Chromium chromium, string context, bool ownsContext) =>
        (_chromium, _context, _ownsContext, _tab) = (chromium, context, ownsContext, new(Record));

    /// <summary>Why there is no browser here, or null.</summary>
    public static string? Missing { get; } = Needs.Tool(File.Exists(Chromium.Program), "Chromium is not installed: apt-get install chromium");

    /// <summary>The addresses of all requests.</summary>
    public ConcurrentQueue<string> Requests { get; } = new();

    /// <summary>Exceptions, and what the console shows as an error.</summary>
    public ConcurrentQueue<string> Errors { get; } = new();

    /// <summary>Whether <see cref="GoAsync"/> gives the page its owner's token, as if the tab had opened the printed address.</summary>
    public bool SignsIn { get; set; } = true;

    /// <summary>Opens a page without a token.</summary>
    public static async Task<Browser> OpenAsStrangerAsync(Uri address)
    {
        var browser = await OpenAsync(new("about:blank"));
        browser.SignsIn = false;
        await browser.GoAsync(address);
        return browser;
    }

    /// <summary>Opens a page.</summary>
    /// <param name="chromium">The process to open it in; by default the one that all tests share.</param>
    public static async Task<Browser> OpenAsync(Uri address, int width = 1280, int height = 900, bool isDark = false, Chromium? chromium = null)
    {
        chromium ??= await Chromium.Shared;
        var browser = new Browser(chromium, await chromium.CreateContextAsync(), ownsContext: true);
        try
        {
            await browser.ConnectAsync();
            await browser.ResizeAsync(width, height, isDark);
            await browser.GoAsync(address);
            await browser.WaitAsync("document.readyState === 'complete'");
            return browser;
        }
        catch
        {
            await browser.DisposeAsync();
            throw;
        }
    }

    /// <summary>Opens a page in another tab of the same context, which closes with this one.</summary>
    public async Task<Browser> OpenTabAsync(Uri address)
    {
        var tab = new Browser(_chromium, _context, ownsContext: false);
        await tab.ConnectAsync();
        await tab.GoAsync(address);
        return tab;
    }

    /// <summary>Goes to another page; what that loads may still be on its way.</summary>
    public async Task GoAsync(Uri address)
    {
        _hasLeftEmptyPage = address.Scheme != "about";
        if (SignsIn && AsOwner.FindToken(address) is { } token)
        {
            var source = $"if (location.port === '{address.Port}') sessionStorage.setItem('token', '{token}')";
            await _tab.CallAsync("Page.addScriptToEvaluateOnNewDocument", new() { ["source"] = source });
        }

        await _tab.CallAsync("Page.navigate", new() { ["url"] = address.ToString() });
    }

    /// <summary>Accepts the self-signed certificate of a test's server.</summary>
    public Task AcceptCertificatesAsync() => _tab.CallAsync("Security.setIgnoreCertificateErrors", new() { ["ignore"] = true });

    /// <summary>Chooses files in a field, as its dialog would.</summary>
    public async Task ChooseFilesAsync(string selector, params string[] paths)
    {
        var field = await _tab.CallAsync("Runtime.evaluate", new() { ["expression"] = $"document.querySelector('{selector}')" });
        await _tab.CallAsync("DOM.setFileInputFiles", new()
        {
            ["objectId"] = field["result"]!["objectId"]!.DeepClone(),
            ["files"] = new JsonArray([.. paths.Select(path => JsonValue.Create(path))]),
        });
    }

    /// <summary>Evaluates an expression that makes the page load again, and waits until it has.</summary>
    public async Task LoadAgainAsync(string expression)
    {
        var before = _loads;
        await EvaluateAsync($"setTimeout(() => {{ {expression} }}); 0");
        await Wait.Until(() => _loads > before, "the page to load again");
    }

    /// <summary>The visible text of each element that a selector finds.</summary>
    public async Task<string[]> ReadTextsAsync(string selector)
    {
        var texts = await EvaluateAsync($"[...document.querySelectorAll(`{selector}`)].map(one => one.innerText.trim())");
        return [.. texts!.AsArray().Select(text => (string)text!)];
    }

    /// <summary>Sets the window's size in pixels, and whether its user prefers dark pages.</summary>
    public async Task ResizeAsync(int width, int height, bool isDark = false)
    {
        await _tab.CallAsync("Emulation.setDeviceMetricsOverride", new()
        {
            ["width"] = width,
            ["height"] = height,
            ["deviceScaleFactor"] = 1,
            ["mobile"] = false,
        });
        await _tab.CallAsync("Emulation.setEmulatedMedia", new()
        {
            ["features"] = new JsonArray(new JsonObject { ["name"] = "prefers-color-scheme", ["value"] = isDark ? "dark" : "light" }),
        });
    }

    /// <summary>The value of a JavaScript expression, or of its promise.</summary>
    public async Task<JsonNode?> EvaluateAsync(string expression)
    {
        var reply = await _tab.CallAsync("Runtime.evaluate", new()
        {
            ["expression"] = expression,
            ["awaitPromise"] = true,
            ["returnByValue"] = true,
        });
        Assert.True(reply["exceptionDetails"] is null, $"{expression}: {reply["exceptionDetails"]}");
        return reply["result"]!["value"]?.DeepClone();
    }

    /// <summary>Waits until the page and its scripts are there and a condition holds.</summary>
    /// <param name="condition">A JavaScript expression.</param>
    public async Task WaitAsync(string condition)
    {
        for (var begin = Stopwatch.GetTimestamp(); ; await Wait.Pause(50))
        {
            // The empty page with which a tab begins is complete, too.
            var isThere = "document.readyState === 'complete'" + (_hasLeftEmptyPage ? " && location.protocol !== 'about:'" : "");
            if (await EvaluateAsync($"{isThere} && Boolean({condition})") is JsonValue value && value.GetValue<bool>())
                return;
            Assert.True(
                Stopwatch.GetElapsedTime(begin) < _limit,
                $"Not within {_limit.TotalSeconds} s: {condition}\n{string.Join('\n', Errors)}\n{await EvaluateAsync("document.body.innerText")}");
        }
    }

    /// <summary>
    /// Faults that keep people with disabilities from using the page, as axe-core finds them: those that it calls serious or critical.
    /// </summary>
    public async Task<IReadOnlyList<string>> FaultsAsync()
    {
        await EvaluateAsync($"{new BundledAxeScriptProvider().GetScript()}; 0");
        var found = await EvaluateAsync(
            """
            axe.run(document, { resultTypes: ["violations"] }).then(({ violations }) => violations
              .filter(({ impact }) => impact === "serious" || impact === "critical")
              .flatMap(({ id, nodes }) => nodes.map(node => `${id}: ${node.html} ${node.failureSummary}`)))
            """);
        return [.. found!.AsArray().Select(text => (string)text!)];
    }

    /// <summary>An element as the window shows it, four fifths as large, as a PNG file.</summary>
    /// <param name="selector">Selects it; by default the whole window.</param>
    public async Task<byte[]> PictureAsync(string? selector = null)
    {
        var clip = new JsonObject { ["scale"] = 0.8 };
        var box = selector is null
            ? "({ x: 0, y: 0, width: innerWidth, height: innerHeight })"
            : $"(({{ x, y, width, height }}) => ({{ x: x + scrollX, y: y + scrollY, width, height }}))(document.querySelector('{selector}').getBoundingClientRect())";
        foreach (var (side, length) in (await EvaluateAsync(box))!.AsObject())
            clip[side] = length!.DeepClone();
        return Convert.FromBase64String((string)(await _tab.CallAsync("Page.captureScreenshot", new() { ["clip"] = clip }))["data"]!);
    }

    public async ValueTask DisposeAsync()
    {
        await _tab.DisposeAsync();
        if (_ownsContext)
            await _chromium.CloseContextAsync(_context);
    }

    private async Task ConnectAsync()
    {
        await _tab.ConnectAsync(await _chromium.OpenTabAsync(_context));
        foreach (var domain in (string[])["Page", "Runtime", "Log", "Network"])
            await _tab.CallAsync($"{domain}.enable");
    }

    private void Record(string what, JsonNode details)
    {
        if (what == "Page.loadEventFired")
            Interlocked.Increment(ref _loads);
        else if (what == "Network.requestWillBeSent")
            Requests.Enqueue((string)details["request"]!["url"]!);
        else if (what == "Runtime.exceptionThrown"
            || (what == "Runtime.consoleAPICalled" && (string?)details["type"] == "error")
            || (what == "Log.entryAdded" && (string?)details["entry"]!["level"] == "error"))
            Errors.Enqueue(details.ToString());
    }
}

/// <summary>A test that needs a browser.</summary>
public sealed class BrowserFactAttribute() : ToolFactAttribute(Browser.Missing);

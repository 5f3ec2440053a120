using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net.Http.Json;
using System.Net.WebSockets;
using System.Text.Json;
using System.Text.Json.Nodes;
using Deque.AxeCore.Commons;
using Xunit;

namespace Starling.Testing;

/// <summary>
/// A page in Debian's Chromium, without a window and without any host but this machine, driven by the DevTools protocol. A library for that
/// would bring a browser's driver for every system, 0.8 GB, to whoever builds the tests.
/// </summary>
public sealed class Browser : IAsyncDisposable
{
    private const string Program = "/usr/bin/chromium";
    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(1);

    private readonly TempFolder _profile = new();
    private readonly CancellationTokenSource _over = new();
    private readonly ClientWebSocket _socket = new();
    private readonly ConcurrentDictionary<int, TaskCompletionSource<JsonNode>> _calls = new();
    private readonly SemaphoreSlim _sending = new(1);
    private Process? _process;
    private string _devTools = "";
    private Task _reading = Task.CompletedTask;
    private int _lastCall;
    private bool _hasLeftEmptyPage;

    /// <summary>Why there is no browser here, or null.</summary>
    public static string? Missing { get; } = Needs.Tool(File.Exists(Program), "Chromium is not installed: apt-get install chromium");

    /// <summary>The addresses of all requests.</summary>
    public ConcurrentQueue<string> Requests { get; } = new();

    /// <summary>Exceptions, and what the console shows as an error.</summary>
    public ConcurrentQueue<string> Errors { get; } = new();

    /// <summary>Opens a page.</summary>
    public static async Task<Browser> OpenAsync(Uri address, int width = 1280, int height = 900, bool isDark = false)
    {
        var browser = new Browser();
        try
        {
            await browser.StartAsync();
            await browser.ConnectAsync("list");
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

    /// <summary>Opens a page in another tab, which this browser's end closes.</summary>
    public async Task<Browser> OpenTabAsync(Uri address)
    {
        var tab = new Browser { _devTools = _devTools };
        await tab.ConnectAsync("new");
        await tab.GoAsync(address);
        return tab;
    }

    /// <summary>Goes to another page; what that loads may still be on its way.</summary>
    public Task GoAsync(Uri address)
    {
        _hasLeftEmptyPage = address.Scheme != "about";
        return CallAsync("Page.navigate", new() { ["url"] = address.ToString() });
    }

    /// <summary>Sets the window's size in pixels, and whether its user prefers dark pages.</summary>
    public async Task ResizeAsync(int width, int height, bool isDark = false)
    {
        await CallAsync("Emulation.setDeviceMetricsOverride", new()
        {
            ["width"] = width,
            ["height"] = height,
            ["deviceScaleFactor"] = 1,
            ["mobile"] = false,
        });
        await CallAsync("Emulation.setEmulatedMedia", new()
        {
            ["features"] = new JsonArray(new JsonObject { ["name"] = "prefers-color-scheme", ["value"] = isDark ? "dark" : "light" }),
        });
    }

    /// <summary>The value of a JavaScript expression, or of its promise.</summary>
    public async Task<JsonNode?> EvaluateAsync(string expression)
    {
        var reply = await CallAsync("Runtime.evaluate", new()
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
        for (var begin = Stopwatch.GetTimestamp(); ; await Task.Delay(50))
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
        return Convert.FromBase64String((string)(await CallAsync("Page.captureScreenshot", new() { ["clip"] = clip }))["data"]!);
    }

    public async ValueTask DisposeAsync()
    {
        await _over.CancelAsync();
        if (_process is { HasExited: false })
        {
            _process.Kill(entireProcessTree: true);
            await _process.WaitForExitAsync();
        }

        await _reading;
        _process?.Dispose();
        _socket.Dispose();
        _sending.Dispose();
        _over.Dispose();
        _profile.Dispose();
    }

    private async Task StartAsync()
    {
        _process = Process.Start(new ProcessStartInfo(Program,
        [
            "--headless=new", "--no-sandbox", "--no-first-run", "--disable-gpu", "--hide-scrollbars", "--disable-background-networking", "--disable-sync",
            "--disable-component-update", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1", "--no-proxy-server",
            $"--user-data-dir={_profile.Path}", "--remote-debugging-port=0", "about:blank",
        ])
        {
            RedirectStandardError = true,
            RedirectStandardOutput = true,
        })!;
        const string Listening = "DevTools listening on ws://";
        using var limit = new CancellationTokenSource(_limit);
        string? line;
        do
            line = await _process.StandardError.ReadLineAsync(limit.Token);
        while (line?.StartsWith(Listening, StringComparison.Ordinal) == false);
        Assert.True(line is not null, "Chromium ended before it listened.");
        _ = _process.StandardError.ReadToEndAsync(_over.Token);
        _devTools = line[Listening.Length..].Split('/')[0];
    }

    // Takes hold of the page that a command of the browser names: list, the first one; new, one that is made.
    private async Task ConnectAsync(string command)
    {
        using var limit = new CancellationTokenSource(_limit);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var reply = await http.PutAsync(new Uri($"http://{_devTools}/json/{command}"), null, limit.Token);
        var found = await reply.Content.ReadFromJsonAsync<JsonNode>(limit.Token);
        var page = found is JsonArray pages ? pages.First(page => (string?)page!["type"] == "page")! : found!;
        _socket.Options.Proxy = null;
        await _socket.ConnectAsync(new((string)page["webSocketDebuggerUrl"]!), limit.Token);
        _reading = ReadAsync();
        foreach (var domain in (string[])["Page", "Runtime", "Log", "Network"])
            await CallAsync($"{domain}.enable");
    }

    private async Task<JsonNode> CallAsync(string method, JsonObject? parameters = null)
    {
        var id = Interlocked.Increment(ref _lastCall);
        var reply = _calls[id] = new(TaskCreationOptions.RunContinuationsAsynchronously);
        var message = new JsonObject { ["id"] = id, ["method"] = method, ["params"] = parameters ?? [] };
        await _sending.WaitAsync();
        try
        {
            await _socket.SendAsync(JsonSerializer.SerializeToUtf8Bytes(message), WebSocketMessageType.Text, endOfMessage: true, _over.Token);
        }
        finally
        {
            _sending.Release();
        }

        return await reply.Task.WaitAsync(_limit);
    }

    private async Task ReadAsync()
    {
        var (buffer, message) = (new byte[1 << 16], new MemoryStream());
        try
        {
            while (true)
            {
                var part = await _socket.ReceiveAsync(buffer, _over.Token);
                message.Write(buffer, 0, part.Count);
                if (!part.EndOfMessage)
                    continue;
                Take(JsonNode.Parse(message.GetBuffer().AsSpan(0, (int)message.Length))!);
                message.SetLength(0);
            }
        }
        catch (Exception e) when (e is OperationCanceledException or WebSocketException)
        {
            // The browser is closed.
        }
    }

    private void Take(JsonNode message)
    {
        if (message["id"] is { } id)
        {
            _calls.TryRemove((int)id, out var call);
            call!.SetResult(message["result"] ?? throw new InvalidOperationException(message.ToString()));
            return;
        }

        var (what, details) = ((string)message["method"]!, message["params"]!);
        if (what == "Network.requestWillBeSent")
            Requests.Enqueue((string)details["request"]!["url"]!);
        else if (what == "Runtime.exceptionThrown"
            || (what == "Runtime.consoleAPICalled" && (string?)details["type"] == "error")
            || (what == "Log.entryAdded" && (string?)details["entry"]!["level"] == "error"))
            Errors.Enqueue(details.ToString());
    }
}

/// <summary>A test that needs a browser.</summary>
public sealed class BrowserFactAttribute() : ToolFactAttribute(Browser.Missing);

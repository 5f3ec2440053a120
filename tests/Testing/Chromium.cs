using System.Diagnostics;
using Xunit;

namespace Starling.Testing;

/// <summary>A process of Debian's Chromium, headless, that can reach no host but this machine.</summary>
public sealed class Chromium : IAsyncDisposable
{
    internal const string Program = "/usr/bin/chromium";
    private const string Listening = "DevTools listening on ";

    private static readonly Lazy<Task<Chromium>> _shared = new(() => Task.Run(StartSharedAsync));

    private readonly TempFolder _profile = new();
    private readonly DevToolsConnection _devTools = new((_, _) => { });
    private readonly TestProcess _process;
    private Uri? _address;

    private Chromium() => _process = TestProcess.Launch(new ProcessStartInfo(Program,
    [
        "--headless=new", "--no-sandbox", "--no-first-run", "--disable-gpu", "--hide-scrollbars", "--disable-background-networking", "--disable-sync",
        "--disable-component-update", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1", "--no-proxy-server",

        // Each new window would render these parts of the browser's own interface.
        "--disable-features=InitialWebUI,PreloadTopChromeWebUI,WebUIOmniboxPopup,WebUIOmniboxAimPopup,WebUIOmniboxFullPopup",
        $"--user-data-dir={_profile.Path}", "--remote-debugging-port=0", "about:blank",
    ])
    {
        RedirectStandardError = true,
        RedirectStandardOutput = true,
    });

    /// <summary>The one that all tests of this process share. It starts on first use.</summary>
    internal static Task<Chromium> Shared => _shared.Value;

    /// <summary>Starts a new process.</summary>
    public static async Task<Chromium> StartAsync()
    {
        var chromium = new Chromium();
        try
        {
            await chromium.ConnectAsync();
            return chromium;
        }
        catch
        {
            await chromium.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        _process.KillTree();
        await _devTools.DisposeAsync();
        _process.Dispose();
        _profile.Dispose();
    }

    /// <summary>Creates a browser context, which has its own storage, cache and connections, and returns its id.</summary>
    internal async Task<string> CreateContextAsync() => (string)(await _devTools.CallAsync("Target.createBrowserContext"))["browserContextId"]!;

    /// <summary>Opens an empty tab and returns its DevTools address.</summary>
    internal async Task<Uri> OpenTabAsync(string context)
    {
        var tab = await _devTools.CallAsync("Target.createTarget", new() { ["url"] = "about:blank", ["browserContextId"] = context });
        return new(_address!, $"/devtools/page/{tab["targetId"]}");
    }

    /// <summary>Closes a context and all of its tabs.</summary>
    internal Task CloseContextAsync(string context) => _devTools.CallAsync("Target.disposeBrowserContext", new() { ["browserContextId"] = context });

    private static async Task<Chromium> StartSharedAsync()
    {
        var chromium = await StartAsync();
        AtExit.Run("kill -KILL $1; sleep 1; rm -rf \"$2\"", $"{chromium._process.Id}", chromium._profile.Path);
        return chromium;
    }

    private async Task ConnectAsync()
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        string? line;
        do
            line = await _process.StandardError.ReadLineAsync(limit.Token);
        while (line?.StartsWith(Listening, StringComparison.Ordinal) == false);
        Assert.True(line is not null, "Chromium exited before it listened.");
        _ = _process.StandardError.ReadToEndAsync(CancellationToken.None);
        _address = new(line[Listening.Length..]);
        await _devTools.ConnectAsync(_address);
    }
}

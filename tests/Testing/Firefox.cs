using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json.Nodes;
using Xunit;

namespace Starling.Testing;

/// <summary>A process of Debian's Firefox, headless, with one tab. It is driven by WebDriver BiDi.</summary>
public sealed class Firefox : IAsyncDisposable
{
    private const string Program = "/usr/bin/firefox-esr";
    private const string Listening = "WebDriver BiDi listening on ";

    private readonly TempFolder _profile = new();
    private readonly DevToolsConnection _connection;
    private readonly TestProcess _process;
    private string _tab = "";

    private Firefox()
    {
        _connection = new(Record);

        // Only this machine can be reached, as in Chromium.
        _profile.Write("user.js", "user_pref(\"network.dns.disabled\", true);\nuser_pref(\"network.proxy.type\", 0);\n");
        _process = TestProcess.Launch(new ProcessStartInfo(Program, ["--headless", "--profile", _profile.Path, "--remote-debugging-port=0"])
        {
            RedirectStandardError = true,
            RedirectStandardOutput = true,
            Environment = { ["HOME"] = _profile.Path },
        });
    }

    /// <summary>Why there is no Firefox here, or null.</summary>
    public static string? Missing { get; } = Needs.Tool(File.Exists(Program), "Firefox is not installed: apt-get install firefox-esr");

    /// <summary>The exceptions of the pages.</summary>
    public ConcurrentQueue<string> Errors { get; } = new();

    /// <summary>Starts a new process.</summary>
    public static async Task<Firefox> StartAsync()
    {
        var firefox = new Firefox();
        try
        {
            await firefox.ConnectAsync();
            return firefox;
        }
        catch
        {
            await firefox.DisposeAsync();
            throw;
        }
    }

    /// <summary>Opens a page, and waits until a JavaScript expression is true.</summary>
    public async Task OpenAsync(Uri address, string condition)
    {
        await _connection.CallAsync("browsingContext.navigate", new() { ["context"] = _tab, ["url"] = $"{address}", ["wait"] = "complete" });
        var reply = await _connection.CallAsync("script.evaluate", new()
        {
            ["expression"] = $"new Promise(resolve => setInterval(() => ({condition}) && resolve(true), 50))",
            ["target"] = new JsonObject { ["context"] = _tab },
            ["awaitPromise"] = true,
        });
        Assert.Equal("success", (string?)reply["type"]);
    }

    public async ValueTask DisposeAsync()
    {
        _process.KillTree();
        await _connection.DisposeAsync();
        _process.Dispose();
        _profile.Dispose();
    }

    private async Task ConnectAsync()
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        string? line;
        do
            line = await _process.StandardError.ReadLineAsync(limit.Token);
        while (line?.StartsWith(Listening, StringComparison.Ordinal) == false);
        Assert.True(line is not null, "Firefox exited before it listened.");
        _ = _process.StandardError.ReadToEndAsync(CancellationToken.None);
        await _connection.ConnectAsync(new($"{line[Listening.Length..]}/session"));
        await _connection.CallAsync("session.new", new() { ["capabilities"] = new JsonObject() });
        await _connection.CallAsync("session.subscribe", new() { ["events"] = new JsonArray("log.entryAdded") });
        _tab = (string)(await _connection.CallAsync("browsingContext.create", new() { ["type"] = "tab" }))["context"]!;
    }

    private void Record(string what, JsonNode details)
    {
        if ((string?)details["level"] == "error")
            Errors.Enqueue($"{what}: {details["text"]}");
    }
}

/// <summary>A test that needs Firefox.</summary>
public sealed class FirefoxFactAttribute() : ToolFactAttribute(Firefox.Missing);

using System.Diagnostics;
using System.Globalization;

namespace Starling.Chaos;

/// <summary>A server as a process of its own, by itself or in a cluster that talks TLS, on ports and a directory that it keeps when it is started again.</summary>
/// <param name="number">Its number, from 0.</param>
/// <param name="folder">Its data directory.</param>
/// <param name="log">The file of its log, on another disk than its data.</param>
/// <param name="database">Connection string of the database, or null.</param>
/// <param name="authority">Issues the certificates of a cluster's servers; null: it is alone.</param>
/// <param name="place">Where it runs.</param>
public sealed class SiloProcess(int number, string folder, string log, string? database, TestAuthority? authority, SiloPlace place) : IDisposable
{
    private readonly int[] _ports = [.. Enumerable.Range(0, 4).Select(_ => FreePort.Next())];
    private readonly CertificateFiles? _certificate = authority?.Issue();
    private TestProcess? _process;

    /// <summary>Its number, from 0.</summary>
    public int Number => number;

    /// <summary>The path of the plug-in that it serves, or null.</summary>
    public string? PlugIn { get; init; }

    /// <summary>Whether it runs, be it stopped or not.</summary>
    public bool IsAlive => _process is { HasExited: false };

    /// <summary>Where clients join it.</summary>
    public Uri GrpcUrl => new(UrlOf(_ports[0]));

    /// <summary>Where it answers in JSON.</summary>
    public Uri Url => new(UrlOf(_ports[1]));

    /// <summary>Starts it; its log is appended to.</summary>
    public void Start()
    {
        _process?.Dispose();
        string[] space = place.Namespace is { } name ? ["nsenter", $"--net=/run/netns/{name}"] : [];
        string[] cluster = _certificate is null
            ? []
            :
            [
                "--cluster", "chaos", "--advertise", place.SiloAddress, "--silo-port", Text(_ports[2]), "--gateway-port", Text(_ports[3]),
                "--cert", _certificate.Path, "--key", _certificate.Key!, "--cluster-authority", authority!.Path,
            ];
        string[] plugIn = PlugIn is null ? [] : [PlugIn];
        string[] serve =
        [
            .. space, "dotnet", PublishedTool.Assembly, "serve", .. plugIn, "--data", folder, "--device", "cpu",
            "--urls", $"{UrlOf(_ports[0])},{UrlOf(_ports[1])}", "--insecure", .. cluster,
        ];
        var start = new ProcessStartInfo("/bin/sh", ["-c", "exec \"$@\" >>\"$0\" 2>&1", log, .. serve]);
        if (database is not null)
            start.Environment["STARLING_DATABASE"] = database;
        _process = TestProcess.Launch(start);
    }

    /// <summary>Ends it at once (SIGKILL).</summary>
    public void Kill() => _process?.KillTree();

    /// <summary>Stops it where it is, or lets it go on.</summary>
    public void Signal(string signal)
    {
        if (!IsAlive)
            return;
        TestProcess.Run(new("kill", [$"-{signal}", Text(_process!.Id)]));
    }

    public void Dispose() => _process?.Dispose();

    private string UrlOf(int port) => $"http://{place.Address}:{Text(port)}";

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);
}

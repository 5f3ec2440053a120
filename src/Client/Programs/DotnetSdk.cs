using System.ComponentModel;
using System.Diagnostics;

namespace Starling.Client.Programs;

/// <summary>An installed .NET SDK of version 11 or later.</summary>
/// <param name="Host">Its <c>dotnet</c> command.</param>
/// <param name="Folder">Its directory, such as dotnet/sdk/11.0.100.</param>
internal sealed partial record DotnetSdk(string Host, string Folder)
{
    /// <summary>Returns the newest SDK of the first host that has a suitable one, or null.</summary>
    public static DotnetSdk? Find() => ListHosts().Select(FindNewest).FirstOrDefault(sdk => sdk is not null);

    /// <summary>Runs <c>dotnet</c>, and returns its exit code and everything that it printed.</summary>
    public (int Code, string Output) Run(IEnumerable<string> arguments) => RunHost(Host, arguments);

    // The engine in a wheel has its own runtime, so no dotnet started it. It looks for one where ./starling does.
    private static IEnumerable<string> ListHosts()
    {
        if (Environment.ProcessPath is { } own && Path.GetFileNameWithoutExtension(own) == "dotnet")
            yield return own;
        yield return "dotnet";
        var home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
        yield return Path.Combine(ExternalValues.Variable("DOTNET_ROOT") ?? Path.Combine(home, ".dotnet"), "dotnet");
    }

    private static DotnetSdk? FindNewest(string host)
    {
        try
        {
            var newest = SdkLine().Matches(RunHost(host, ["--list-sdks"]).Output).LastOrDefault();
            return newest is null ? null : new(host, Path.Combine(newest.Groups["root"].Value, newest.Groups["version"].Value));
        }
        catch (Win32Exception)
        {
            return null;
        }
    }

    private static (int Code, string Output) RunHost(string host, IEnumerable<string> arguments)
    {
        var start = new ProcessStartInfo(host, arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment =
            {
                ["DOTNET_CLI_UI_LANGUAGE"] = "en",
                ["DOTNET_CLI_TELEMETRY_OPTOUT"] = "1",
                ["MSBUILDDISABLENODEREUSE"] = "1",

                // These pay off only in a long compilation.
                ["DOTNET_TieredPGO"] = "0",
                ["DOTNET_gcServer"] = "0",
            },
        };
        var result = Process.RunAndCaptureText(start);
        return (result.ExitStatus.ExitCode, result.StandardOutput + result.StandardError);
    }

    [GeneratedRegex(@"^(?<version>(?:1[1-9]|[2-9][0-9])\.\S+) \[(?<root>.*)\]", RegexOptions.Multiline)]
    private static partial Regex SdkLine();
}

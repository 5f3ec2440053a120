using System.Diagnostics;

namespace Starling.Testing;

/// <summary>The precompiled tool that <c>./starling</c> runs. Tests start this one: users do, and it starts in half the time.</summary>
public static class PublishedTool
{
    private static readonly Lazy<string> _assembly = new(Build);

    /// <summary>
    /// The path of starling.dll. The first use builds the tool if a source file has changed, unless STARLING_TEST_TOOL names a built one.
    /// </summary>
    public static string Assembly => _assembly.Value;

    private static string Build()
    {
        if (Environment.GetEnvironmentVariable("STARLING_TEST_TOOL") is { Length: > 0 } built)
            return Path.GetFullPath(built);

        var (code, _, errors) = TestProcess.Run(DescribeBuild());
        return code == 0
            ? SourceTree.Path(".starling/tool/starling.dll")
            : throw new InvalidOperationException($"./starling cannot build the tool: {errors}");
    }

    private static ProcessStartInfo DescribeBuild() => OperatingSystem.IsWindows()
        ? new("powershell", ["-NoProfile", "-ExecutionPolicy", "Bypass", "-File", SourceTree.Path("starling.ps1"), "--version"])
        : new(SourceTree.Path("starling"), ["--version"]);
}

namespace Starling.Client.Programs;

/// <summary>Compiles a plug-in without MSBuild, with the settings that the project of <see cref="ProgramBuild"/> implies.</summary>
/// <param name="compiler">The path of csc.dll.</param>
/// <param name="pack">The directory of the targeting pack for .NET 11.</param>
internal sealed class DirectCompiler(DotnetSdk sdk, string compiler, string pack)
{
    private static readonly string[] _implicitUsings =
    [
        "System", "System.Collections.Generic", "System.IO", "System.Linq", "System.Net.Http", "System.Threading", "System.Threading.Tasks",
    ];

    private static readonly string[] _symbols =
    [
        "TRACE", "RELEASE", "NET", "NET11_0", "NETCOREAPP",
        .. Enumerable.Range(5, 7).Select(major => $"NET{major}_0_OR_GREATER"),
        .. "1_0 1_1 2_0 2_1 2_2 3_0 3_1".Split(' ').Select(version => $"NETCOREAPP{version}_OR_GREATER"),
    ];

    /// <summary>Returns null if the SDK lacks the compiler or the targeting pack in their usual places.</summary>
    public static DirectCompiler? Find(DotnetSdk sdk)
    {
        var compiler = Path.Combine(sdk.Folder, "Roslyn", "bincore", "csc.dll");
        var packs = Path.GetFullPath(Path.Combine(sdk.Folder, "..", "..", "packs", "Microsoft.NETCore.App.Ref"));
        if (!File.Exists(compiler) || !Directory.Exists(packs))
            return null;
        var pack = Directory.GetDirectories(packs, "11.0.*").Max(StringComparer.Ordinal);
        return pack is null ? null : new(sdk, compiler, pack);
    }

    /// <summary>Replaces the assembly atomically if the source compiles. Returns the compiler's exit code and output.</summary>
    /// <param name="libraries">The paths of the references beside the framework.</param>
    public (int Code, string Output) Compile(string source, IEnumerable<string> libraries, string assembly)
    {
        var folder = Directory.CreateDirectory($"{assembly}.{Environment.ProcessId}").FullName;
        try
        {
            var usings = Path.Combine(folder, "usings.cs");
            var options = Path.Combine(folder, "options.rsp");
            var compiled = Path.Combine(folder, Path.GetFileName(assembly));
            File.WriteAllLines(usings, _implicitUsings.Select(name => $"global using global::{name};"));
            File.WriteAllLines(options, [.. ListOptions(source, libraries), $"-out:\"{compiled}\"", $"\"{source}\"", $"\"{usings}\""]);
            var result = sdk.Run(["exec", compiler, "-noconfig", $"@{options}"]);
            if (result.Code == 0)
                File.Move(compiled, assembly, overwrite: true);
            return result;
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private IEnumerable<string> ListOptions(string source, IEnumerable<string> libraries)
    {
        yield return "-nologo -nostdlib -fullpaths -utf8output -preferreduilang:en -warn:0 -target:exe -optimize -deterministic";
        yield return $"-debug:embedded -langversion:15 -nullable:enable -features:FileBasedProgram -define:{string.Join(';', _symbols)}";
        foreach (var library in Directory.GetFiles(Path.Combine(pack, "ref", "net11.0"), "*.dll").Concat(libraries))
            yield return $"-reference:\"{library}\"";

        // The framework's source generators are slow to load, and only complete partial declarations.
        if (!File.ReadAllText(source).Contains("partial", StringComparison.Ordinal))
            yield break;
        foreach (var generator in Directory.GetFiles(Path.Combine(pack, "analyzers", "dotnet", "cs"), "*.dll"))
            yield return $"-analyzer:\"{generator}\"";
    }
}

using System.Runtime.CompilerServices;

namespace Starling.Testing;

/// <summary>The checkout that the tests were built from.</summary>
public static class SourceTree
{
    public static string Root { get; } = FindRoot();

    /// <summary>The full path of a file or folder.</summary>
    public static string Path(string path) => System.IO.Path.Combine(Root, path.Replace('/', System.IO.Path.DirectorySeparatorChar));

    /// <summary>
    /// The full paths of the example files that run alone. ShippedToolTests runs those of the C# project, and DocumentsTests those with a
    /// tuning grid, which need a study.
    /// </summary>
    public static IEnumerable<string> ListExamples() => Directory.GetFiles(Path("examples"), "*.yaml", SearchOption.AllDirectories)
        .Where(file => new FileInfo(file).Directory!.GetFiles("*.cs").Length == 0)
        .Where(file => !File.ReadLines(file).Any(line => line.StartsWith("tune:", StringComparison.Ordinal)));

    public static string Read(string path) => File.ReadAllText(Path(path));

    private static string FindRoot([CallerFilePath] string here = "") => System.IO.Path.GetFullPath(System.IO.Path.Combine(here, "../../.."));
}

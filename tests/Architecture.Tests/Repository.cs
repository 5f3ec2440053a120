using System.Xml.Linq;

namespace Starling.Architecture.Tests;

/// <summary>The source tree that these tests were built from.</summary>
internal static class Repository
{
    private static readonly HashSet<string> _generated =
        ["bin", "obj", ".git", ".starling", "node_modules", "runs", "bench-data", "artifacts", "TestResults", "BenchmarkDotNet.Artifacts"];

    private static readonly HashSet<string> _texts =
        [".cs", ".csproj", ".slnx", ".props", ".targets", ".md", ".yaml", ".yml", ".json", ".cpp", ".h", ".py", ".html", ".proto", ".sql", ".sh", ""];

    /// <summary>The names of the projects below src, for example Training.</summary>
    public static IReadOnlyList<string> Projects { get; } =
        [.. Directory.GetDirectories(Path.Combine(SourceTree.Root, "src")).Select(folder => Path.GetFileName(folder)).Order(StringComparer.Ordinal)];

    /// <summary>Every text file of the repository but this test project, which has to name what it forbids.</summary>
    public static IReadOnlyList<SourceFile> Texts { get; } =
    [
        .. Files(SourceTree.Root).Where(path => _texts.Contains(Path.GetExtension(path))).Select(Read)
            .Where(file => !file.Path.StartsWith("tests/Architecture.Tests/", StringComparison.Ordinal)),
    ];

    public static IReadOnlyList<SourceFile> Below(string folder, string extension) =>
        [.. Files(Path.Combine(SourceTree.Root, folder)).Where(path => Path.GetExtension(path) == extension).Select(Read)];

    public static string LocateAssembly(string project) =>
        Path.Combine(AppContext.BaseDirectory, project == "Client" ? "starling.dll" : $"Starling.{project}.dll");

    /// <summary>What the project file of a product project includes as <paramref name="item"/>, for example PackageReference.</summary>
    public static IReadOnlyList<string> Includes(string project, string item) =>
    [
        .. XDocument.Parse(SourceTree.Read($"src/{project}/Starling.{project}.csproj"))
            .Descendants(item).Select(node => (string)node.Attribute("Include")!),
    ];

    private static SourceFile Read(string path) =>
        new(Path.GetRelativePath(SourceTree.Root, path).Replace('\\', '/'), File.ReadAllText(path).ReplaceLineEndings("\n"));

    private static IEnumerable<string> Files(string folder) =>
        Directory.GetFiles(folder).Concat(Directory.GetDirectories(folder).Where(IsSource).SelectMany(Files)).Order(StringComparer.Ordinal);

    private static bool IsSource(string folder) =>
        !_generated.Contains(Path.GetFileName(folder)) && !File.GetAttributes(folder).HasFlag(FileAttributes.ReparsePoint);
}

/// <summary>One text file: its path below the repository, and its text.</summary>
internal sealed record SourceFile(string Path, string Text)
{
    /// <summary>The path of its folder, with forward slashes on every system.</summary>
    public string Folder => Path[..Path.LastIndexOf('/')];
}

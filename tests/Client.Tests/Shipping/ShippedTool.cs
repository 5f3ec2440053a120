using System.Diagnostics;

namespace Starling.Client.Tests.Shipping;

/// <summary>The tool as people get it: published, installed, or a program on the packages.</summary>
/// <param name="program">What is started.</param>
/// <param name="folder">Where its libraries lie.</param>
/// <param name="arguments">What stands before the arguments of the command line.</param>
internal sealed class ShippedTool(string program, string folder, params string[] arguments)
{
    /// <summary>What <c>./starling</c> publishes; the first call builds it where something has changed.</summary>
    public static ShippedTool Published { get; } = new(SourceTree.Path("starling"), SourceTree.Path(".starling/tool"));

    /// <summary>Where its libraries lie.</summary>
    public string Folder => folder;

    /// <summary>Runs one command in a folder, which also has the data sets that others would fetch.</summary>
    public (int Code, string Output, string Errors) Run(string where, params string[] command) =>
        Start(program, where, [.. arguments, .. command], ("STARLING_DATA", where));

    /// <summary>Has it refuse a model that torch computes, which must write nothing.</summary>
    /// <returns>What it says.</returns>
    public string RefuseTorch()
    {
        using var folder = new TempFolder();
        var file = SmallExperiments.Write(folder, "torch", "{ source: digits, clients: 2 }", "{ kind: resnet18-gn, cpu_backend: libtorch }");
        var before = Directory.GetFiles(Folder, "*", SearchOption.AllDirectories);

        var (code, output, errors) = Run(folder.Path, "run", file, "--json");

        Assert.Equal((2, ""), (code, output));
        Assert.Equal(before, Directory.GetFiles(Folder, "*", SearchOption.AllDirectories));
        Assert.Single(Directory.GetFileSystemEntries(folder.Path));
        return errors;
    }

    /// <summary>Runs a program and waits for its end.</summary>
    public static (int Code, string Output, string Errors) Start(
        string program, string where, IReadOnlyList<string> arguments, params IReadOnlyList<(string Name, string Value)> environment)
    {
        var start = new ProcessStartInfo(program, arguments) { WorkingDirectory = where };
        foreach (var (name, value) in environment)
            start.Environment[name] = value;
        return TestProcess.Run(start);
    }
}

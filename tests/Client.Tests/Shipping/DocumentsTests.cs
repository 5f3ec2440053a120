namespace Starling.Client.Tests.Shipping;

/// <summary>
/// Commands and code on the pages for users run as they stand, with the tool that ./starling publishes. A block that cannot says why in its
/// first line, which then begins with "# Needs". Blocks of C# are compiled by the tests of their pages.
/// </summary>
[Slow]
public sealed class DocumentsTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public static TheoryData<string> Pages => [.. OwnPages.Where(page => !PageCommands.UsePython(page))];

    public static TheoryData<string> PythonPages => [.. OwnPages.Where(PageCommands.UsePython)];

    // ExampleRunTests has the others.
    private static IEnumerable<string> OwnPages => PageCommands.Pages.Where(page => !ExamplePages.Includes(page));

    public void Dispose() => _folder.Dispose();

    [Long]
    [CommandsTheory]
    [MemberData(nameof(Pages))]
    public void Commands_Run(string page) => PageCommands.Run(page, _folder.Path);

    [Long]
    [PythonCommandsTheory]
    [MemberData(nameof(PythonPages))]
    public void CommandsWithPython_Run(string page) => PageCommands.Run(page, _folder.Path);

    // One run has written all files that the blocks read.
    [Long]
    [PyTorchFact]
    public void Python_Runs()
    {
        var (code, output, errors) = ShippedTool.Published.Run(
            _folder.Path, "run", SourceTree.Path("examples/quickstart.yaml"), "--quiet", "--set", "rounds=2", "--set", "algorithm.name=pfedme",
            "--set", "devices={ kind: constant, per_sample: 1ms }", "--set", "output={ trajectory: true, state: true }",
            "--set", "evaluation={ metrics: [f1], per_client: true, personalised: true, client_test_fraction: 0.2 }");
        Assert.True(code == 0, errors);
        var run = output.Trim();
        var blocks = BlocksOf("python");
        foreach (var (i, block) in blocks.Index())
        {
            foreach (var name in (string[])["a", "b"])
                Directory.CreateDirectory(_folder[$"{i}/runs/{name}"]);
            foreach (var file in Directory.GetFiles(run))
                File.Copy(file, _folder[$"{i}/{Path.GetFileName(file)}"]);
            File.CreateSymbolicLink(_folder[$"{i}/starling"], SourceTree.Path("starling"));
            File.CreateSymbolicLink(_folder[$"{i}/runs/a/1"], run);
            File.CreateSymbolicLink(_folder[$"{i}/runs/b/1"], run);
            _folder.Write($"{i}/block.py", block.Code);
        }

        NumPy.Run(_folder.Path, $"""
            import os, runpy, sys
            sys.dont_write_bytecode = True
            sys.path.insert(0, '{SourceTree.Path("python")}')
            for i, name in enumerate({'['}{string.Join(", ", blocks.Select(block => $"'{block}'"))}]):
                print(name, file=sys.stderr)
                os.chdir(os.path.join('{_folder.Path}', str(i)))
                runpy.run_path('block.py')
            """);
    }

    // A whole experiment, or sections for that of the README.
    [Fact]
    public void Experiments_AreRight() => Assert.All(BlocksOf("yaml"), block =>
    {
        var isWhole = block.Code.Contains("rounds:", StringComparison.Ordinal);
        var sections = block.Code.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => string.Join('=', line.Split(": ", 2)));
        _ = isWhole
            ? ExperimentFile.Load(_folder.Write("page.yaml", block.Code))
            : ExperimentFile.Load(SourceTree.Path("examples/quickstart.yaml"), ["participation=null", "data.clients=100", .. sections]);
    });

    [Fact]
    public void Blocks_AreOfALanguageThatIsTested() => Assert.All(
        CodeBlock.Pages.SelectMany(CodeBlock.In), block => Assert.Contains(block.Language, (string[])["", "text", "yaml", "python", "csharp", "mermaid", "nginx"]));

    // Blocks that are saved as files are tested by the commands that use them.
    private static CodeBlock[] BlocksOf(string language)
    {
        CodeBlock[] blocks = [.. CodeBlock.Pages.SelectMany(CodeBlock.In).Where(block => block.Language == language && block is { CanRun: true, FileName: null })];
        Assert.NotEmpty(blocks);
        return blocks;
    }
}

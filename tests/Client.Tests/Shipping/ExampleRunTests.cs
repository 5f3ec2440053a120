namespace Starling.Client.Tests.Shipping;

/// <summary>
/// Every example runs with the published tool, and <c>verify</c> reproduces it. If the README beside an example runs it, that run is verified.
/// </summary>
public sealed class ExampleRunTests(ExamplePages pages) : IClassFixture<ExamplePages>, IDisposable
{
    private readonly TempFolder _folder = new();

    public static TheoryData<string> Pages => [.. PageCommands.Pages.Where(ExamplePages.Includes)];

    public static TheoryData<string> Files => ExamplesTests.FilesWithShippedData;

    public void Dispose() => _folder.Dispose();

    [CommandsTheory]
    [MemberData(nameof(Pages))]
    public void Commands_Run(string page) => Assert.NotEmpty(pages.RunsOf(page));

    [CommandsTheory]
    [MemberData(nameof(Files))]
    public Task Example_RunsAndIsVerified(string file)
    {
        var page = Path.Combine("examples", Path.GetDirectoryName(file)!, "README.md");
        var runs = ExamplePages.Includes(page) && Path.GetDirectoryName(file) != "" ? pages.RunsOf(page) : [];

        return Verify(runs.FirstOrDefault(run => Path.GetFileName(Path.GetDirectoryName(run)) == Path.GetFileNameWithoutExtension(file)) ?? Run(file));
    }

    [FashionMnistFact]
    public Task FashionMnistExample_RunsAndIsVerified() => Verify(Run("fashion-mnist.yaml"));

    [Slow]
    [Fact(Skip = "examples/language-model/shakespeare.yaml downloads its text and takes three minutes.")]
    public Task ShakespeareExample_RunsAndIsVerified() => Verify(Run("language-model/shakespeare.yaml"));

    private static async Task Verify(string run)
    {
        var (code, output, errors) = await Captured.RunAsync("verify", run);

        Assert.True(code == ExitCode.Done, output + errors);
        Assert.StartsWith("identical", output, StringComparison.Ordinal);
    }

    private string Run(string file)
    {
        var (code, output, errors) = ShippedTool.Start(
            "dotnet", _folder.Path, [PublishedTool.Assembly, "run", SourceTree.Path($"examples/{file}"), "--quiet"]);
        Assert.True(code == ExitCode.Done, errors);
        return output.Trim();
    }
}

/// <summary>The READMEs beside example files. The commands of each run once, on first use.</summary>
public sealed class ExamplePages : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly Dictionary<string, Lazy<string[]>> _runs = [];

    /// <summary>Whether a page is one of them.</summary>
    public static bool Includes(string page) =>
        page.StartsWith("examples/", StringComparison.Ordinal) && Directory.GetFiles(SourceTree.Path(Path.GetDirectoryName(page)!), "*.yaml").Length > 0;

    /// <summary>The run directories that the commands of a page wrote.</summary>
    public string[] RunsOf(string page)
    {
        var directory = _folder[Path.GetDirectoryName(page)!];
        _runs.TryAdd(page, new(() =>
        {
            PageCommands.Run(page, Directory.CreateDirectory(directory).FullName);
            var runs = Directory.CreateDirectory(Path.Combine(directory, "runs"));
            return [.. runs.GetFiles("manifest.json", SearchOption.AllDirectories).Select(file => file.DirectoryName!).Order(StringComparer.Ordinal)];
        }));
        return _runs[page].Value;
    }

    public void Dispose() => _folder.Dispose();
}

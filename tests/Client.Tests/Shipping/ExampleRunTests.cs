namespace Starling.Client.Tests.Shipping;

/// <summary>
/// Every example runs with the published tool, and ends in its recorded hash, which native kernels give on every machine. If the README
/// beside an example runs it, that run is used. In this process, the first tenth is then repeated from the run's own experiment file.
/// The pages in docs run <c>verify</c> on whole runs.
/// </summary>
public sealed class ExampleRunTests(ExamplePages pages) : IClassFixture<ExamplePages>, IDisposable
{
    private const string Hashes = "tests/Client.Tests/Shipping/example-hashes.txt";

    private readonly TempFolder _folder = new();

    public static TheoryData<string> Pages => [.. PageCommands.Pages.Where(ExamplePages.Includes)];

    public static TheoryData<string> Files => ExamplesTests.FilesWithShippedData;

    public void Dispose() => _folder.Dispose();

    [CommandsTheory]
    [MemberData(nameof(Pages))]
    public void Commands_Run(string page) => Assert.NotEmpty(pages.RunsOf(page));

    [CommandsTheory]
    [MemberData(nameof(Files))]
    public void Example_RunsAndIsVerified(string file)
    {
        var (directory, name) = (Path.GetDirectoryName(file)!, Path.GetFileNameWithoutExtension(file));
        var page = Path.Combine("examples", directory, "README.md");
        var runs = ExamplePages.Includes(page) && directory != "" ? pages.RunsOf(page) : [];

        // A study has a run for each of its seeds, which need not include the example's own.
        var run = runs.FirstOrDefault(run => Path.GetFileName(Path.GetDirectoryName(run)) == name && IsRecorded(HashLine(file, run))) ?? Run(file);

        AssertRecordedHash(file, run);
        RepeatFirstTenth(run);
    }

    [FashionMnistFact]
    public void FashionMnistExample_RunsAndIsVerified()
    {
        var run = Run("fashion-mnist.yaml");

        AssertRecordedHash("fashion-mnist.yaml", run);
        RepeatFirstTenth(run);
    }

    [Slow]
    [Fact]
    public Task ShakespeareExample_RunsAndIsVerified()
    {
        var text = _folder.Write("text.txt", string.Concat(Enumerable.Repeat("To be, or not to be, that is the question.\n", 100)));

        return Verify(Run("language-model/shakespeare.yaml", "--set", $"data.path={text}", "--set", "rounds=2", "--set", "local.steps=2", "--set", "local.schedule.warmup=1",
            "--set", "data.loss_samples=12"));
    }

    private static async Task Verify(string run)
    {
        var (code, output, errors) = await Captured.RunAsync("verify", run);

        Assert.True(code == ExitCode.Done, output + errors);
        Assert.StartsWith("identical", output, StringComparison.Ordinal);
    }

    private static void AssertRecordedHash(string file, string run) =>
        Assert.True(IsRecorded(HashLine(file, run)), $"If the example is new or has changed, put this into {Hashes}: {HashLine(file, run)}");

    private static string HashLine(string file, string run) =>
        $"{Manifest.Read(Path.Combine(run, "manifest.json")).Hashes.Final}  {file.Replace('\\', '/')}";

    private static bool IsRecorded(string line) => File.ReadLines(SourceTree.Path(Hashes)).Contains(line);

    private void RepeatFirstTenth(string run)
    {
        var recorded = MetricsCsv.Read(Path.Combine(run, "metrics.csv"));
        var isFloat32 = Manifest.Read(Path.Combine(run, "manifest.json")).HasFloat32Metrics;
        var experiment = ExperimentFile.Load(Path.Combine(run, "experiment.yaml")).WithMetrics(isFloat32);
        var repeated = new FirstRounds((recorded.Count + 9) / 10);

        Assert.Throws<OperationCanceledException>(() => new Simulator(TimeProvider.System).Run(
            experiment with { Output = experiment.Output with { Directory = _folder["again"] } }, repeated, CancellationToken.None));

        Assert.NotEmpty(repeated.Records);
        Assert.Equal(recorded.Take(repeated.Records.Count).Select(Result), repeated.Records.Select(Result));

        static object Result(RoundRecord record) => (record.Round, record.StateHash, record.TrainLoss, record.BytesUp, record.BytesDown);
    }

    private string Run(string file, params string[] options)
    {
        var (code, output, errors) = ShippedTool.Start(
            "dotnet", _folder.Path, [PublishedTool.Assembly, "run", SourceTree.Path($"examples/{file}"), "--quiet", .. options]);
        Assert.True(code == ExitCode.Done, errors);
        return output.Trim();
    }

    // Records some rounds, and then ends the run.
    private sealed class FirstRounds(int count) : IRunObserver
    {
        public List<RoundRecord> Records { get; } = [];

        public void Started(RunSetup setup, string directory, int roundsDone)
        {
        }

        public void RoundFinished(RoundRecord record)
        {
            if (Records.Count == count)
                throw new OperationCanceledException();
            Records.Add(record);
        }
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

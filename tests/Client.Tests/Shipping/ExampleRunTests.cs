namespace Starling.Client.Tests.Shipping;

/// <summary>
/// Every example runs with the published tool, and ends in its recorded hash, which native kernels give on every machine. If the README
/// beside an example runs it, that run is used. In this process, the first tenth is then repeated from the run's own experiment file.
/// The pages in docs run <c>verify</c> on whole runs. CI trains only the core algorithms' examples to their end, and a tenth of the others.
/// </summary>
[Long]
public sealed class ExampleRunTests(ExamplePages pages) : IClassFixture<ExamplePages>, IDisposable
{
    private const string Hashes = "tests/Client.Tests/Shipping/example-hashes.txt";
    private const string TenthHashes = "tests/Client.Tests/Shipping/example-tenth-hashes.txt";

    private readonly TempFolder _folder = new();

    public static TheoryData<string> Pages => [.. PageCommands.Pages.Where(ExamplePages.Includes)];

    public static TheoryData<string> Files => ExamplesTests.FilesWithShippedData;

    public void Dispose() => _folder.Dispose();

    [CommandsTheory]
    [MemberData(nameof(Pages))]
    public void Commands_RunForATenthOfTheRounds(string page)
    {
        PageCommands.Run(page, _folder.Path, isTenth: true);

        Assert.NotEmpty(Directory.GetFiles(_folder["runs"], "manifest.json", SearchOption.AllDirectories));
    }

    [Theory]
    [MemberData(nameof(Files))]
    public void FirstTenth_EndsInItsRecordedState(string file)
    {
        var experiment = ExperimentFile.Load(SourceTree.Path($"examples/{file}"));

        var line = $"{TrainFirstTenth(experiment, experiment.Rounds)[^1].StateHash}  {file}";

        Assert.True(File.ReadLines(SourceTree.Path(TenthHashes)).Contains(line), $"If the example is new or has changed, put this into {TenthHashes}: {line}");
    }

    [FashionMnistFact]
    public void FirstTenthOfFashionMnist_EndsInItsRecordedState() => FirstTenth_EndsInItsRecordedState("fashion-mnist.yaml");

    [Theory]
    [InlineData("quickstart.yaml")]
    [InlineData("fedau.yaml")]
    [InlineData("fedspeed.yaml")]
    [InlineData("dfedsam.yaml")]
    [InlineData("onebit-adam.yaml")]
    [InlineData("econtrol.yaml")]
    public void CoreExample_RunsAndIsVerified(string file) => Example_RunsAndIsVerified(file);

    [Exhaustive]
    [CommandsTheory]
    [MemberData(nameof(Pages))]
    public void Commands_Run(string page) => Assert.NotEmpty(pages.RunsOf(page));

    [Exhaustive]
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

    [Exhaustive]
    [FashionMnistFact]
    public void FashionMnistExample_RunsAndIsVerified()
    {
        var run = Run("fashion-mnist.yaml");

        AssertRecordedHash("fashion-mnist.yaml", run);
        RepeatFirstTenth(run);
    }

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
        var experiment = ExperimentFile.Load(Path.Combine(run, "experiment.yaml")) with { KeepsFloat64Metrics = !isFloat32 };

        var repeated = TrainFirstTenth(experiment, recorded.Count);

        Assert.NotEmpty(repeated);
        Assert.Equal(recorded.Take((recorded.Count + 9) / 10).Select(Result), repeated.Select(Result));

        static object Result(RoundRecord record) => (record.Round, record.StateHash, record.TrainLoss, record.BytesUp, record.BytesDown);
    }

    private List<RoundRecord> TrainFirstTenth(Experiment experiment, int rounds)
    {
        var first = new FirstRounds((rounds + 9) / 10);
        experiment = experiment with { Output = experiment.Output with { Directory = _folder["tenth"] } };
        try
        {
            new Simulator(TimeProvider.System).Run(experiment, first, CancellationToken.None);
        }
        catch (OperationCanceledException)
        {
            // The observer has ended the run. One that stops at a target can end before that.
        }

        return first.Records;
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

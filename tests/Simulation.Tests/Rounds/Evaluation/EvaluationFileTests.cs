namespace Starling.Simulation.Tests.Rounds.Evaluation;

/// <summary>The matrices of many classes while a run goes on.</summary>
public sealed class EvaluationFileTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void MatricesOfManyClasses_TakeWhatIsInThem()
    {
        var run = Run();
        var length = new FileInfo(run.In("evaluation.npz")).Length;

        Assert.InRange(length, 1, 300_000);  // Two matrices of 8 MB each would be 16 MB.
        Assert.InRange(RunPlan.Of(ExperimentSetup.Load(Load())).Disk.Evaluation, length / 2, 2 * length);
    }

    [Slow]
    [Fact]
    public void ARunThatAnEarlierVersionBegan_KeepsItsWholeMatrices()
    {
        var (setup, records) = (ExperimentSetup.Load(Load()), new Recorder().Run(Load()));
        var folder = new RunFolder(Directory.CreateDirectory(_folder["old"]).FullName);
        Directory.CreateDirectory(Path.GetDirectoryName(folder.GrowingEvaluation)!);
        double[] Row(int round) => [round, .. Enumerable.Range(0, 1_000_000).Select(cell => cell == 1001 ? round : 0.0)];
        using (var old = new NpyAppender<double>(folder.GrowingEvaluation, [1_000_001]))
            old.Append(Row(1));

        using (var file = EvaluationFile.Open(folder, setup, [records[0]])!)
        {
            file.Append(2, outcome: null!, rounds: null!, details: Row(2));
            file.Pack(folder, records);
        }

        using var npz = NpzReader.Open(folder.In("evaluation.npz"));
        var recall = npz.Read<double>("recall").Data;
        Assert.Equal([1, 1], [recall[1], recall[1001]]);
        Assert.Equal([1, 2], npz.Read<long>("rounds").Data);
    }

    private RunFolder Run()
    {
        var recorder = new Recorder();
        recorder.Run(Load());
        return new(recorder.Directory);
    }

    private Experiment Load()
    {
        File.WriteAllText(_folder["a.csv"], "a,label\n" + string.Concat(Enumerable.Range(0, 100).Select(i => $"{i % 7},{i % 5}\n")));
        return ExperimentFile.Parse(
            $$"""
            rounds: 2
            data: { source: csv, path: {{_folder["a.csv"]}}, classes: 1000, clients: 2 }
            model: { kind: linear }
            local: { steps: 1, batch_size: 2, learning_rate: 0.1 }
            algorithm: { name: fedavg }
            evaluation: { metrics: [f1] }
            output: { directory: {{_folder.Path}} }
            """,
            "many.yaml");
    }
}

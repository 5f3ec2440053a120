namespace Starling.Simulation.Tests.Rounds.Evaluation;

public sealed class NodeSamplesTests : IDisposable
{
    private const string Sampled = "evaluation.node_samples=100";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Nodes_TakeConsecutivePartsOfOnePermutation()
    {
        var rows = ListRows(ExperimentSetup.Load(Digits.Of("dfedsam", Sampled)));

        Assert.Equal(Enumerable.Range(0, 359), rows[..359].Order());
        Assert.Equal(rows[..241], rows[359..]);
        Assert.NotEqual(rows, ListRows(ExperimentSetup.Load(Digits.Of("dfedsam", Sampled, "seed=8"))));
    }

    [NumPyFact]
    public void MeanNodeAccuracy_IsThatOfEachNodesModelOnItsRows()
    {
        var run = Run(Sampled, "output.trajectory=true");
        var rows = ListRows(run.Setup!);
        var test = run.Setup!.Data.Test!;
        var features = new float[rows.Length * test.Features];
        test.Gather(rows, features);
        File.WriteAllText(Path.Combine(run.Directory, "x.txt"), string.Join(' ', features));
        File.WriteAllText(Path.Combine(run.Directory, "y.txt"), string.Join(' ', rows.Select(row => test.Labels[row])));

        var correct = NumPy.Run(run.Directory,
            """
            x, y = np.loadtxt('x.txt').reshape(6, 100, 64), np.loadtxt('y.txt').reshape(6, 100)
            p = np.load('trajectory.npz')['params']
            scores = x @ p[..., :640].reshape(5, 6, 10, 64).swapaxes(2, 3) + p[..., None, 640:]
            print(*(scores.argmax(-1) == y).sum((1, 2)))
            """);

        Assert.Equal(correct, string.Join(' ', run.Records.Select(record => Math.Round(600 * record.MeanNodeAccuracy!.Value, 6))));
    }

    [Fact]
    public void OnlyMeanNodeAccuracy_Changes_AndIsNotComparedWithAnotherSample()
    {
        var all = Run();
        var few = Run(Sampled);
        static object ListOthers(RoundRecord record) => (record.StateHash, record.TrainLoss, record.TestAccuracy, record.ConsensusDistance);
        Obstacle? Compare(string column) => Comparability.Between(Measure.Parse(column), ScoredRun.Read(few.Directory), ScoredRun.Read(all.Directory), []);

        Assert.Equal(all.Records.Select(ListOthers), few.Records.Select(ListOthers));
        Assert.NotEqual(all.Records[^1].MeanNodeAccuracy, few.Records[^1].MeanNodeAccuracy);
        Assert.Equal(few.Records[^1].MeanNodeAccuracy, Run(Sampled, "parallelism=2").Records[^1].MeanNodeAccuracy);
        Assert.Equal(all.Records[^1].MeanNodeAccuracy, Run("evaluation.node_samples=500").Records[^1].MeanNodeAccuracy);
        Assert.DoesNotContain("node_samples", all.Setup!.File.Text);
        Assert.DoesNotContain("node_samples", ExternalConfiguration.Write(few.Setup!));
        Assert.Equal("different test data", Compare("mean_node_accuracy")?.Reason);
        Assert.Null(Compare("test_accuracy"));
    }

    private static int[] ListRows(RunSetup setup) => [.. Enumerable.Range(0, Digits.Clients).SelectMany(NodeSampling.Create(setup, 100)!.ListRows)];

    private Recorder Run(params string[] sets)
    {
        var run = new Recorder();
        run.Run(Digits.In(_folder.Path, "dfedsam", sets));
        return run;
    }
}

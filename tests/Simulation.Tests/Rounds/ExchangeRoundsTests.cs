namespace Starling.Simulation.Tests.Rounds;

/// <summary>Nodes that do not wait for each other.</summary>
[Slow]
public sealed class ExchangeRoundsTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    public static TheoryData<string> Algorithms =>
        [.. AlgorithmCatalogue.All.Where(entry => entry.IsAsynchronous).Select(entry => entry.Name)];

    [Theory]
    [MemberData(nameof(Algorithms))]
    public void Threads_ChangeNothing(string algorithm)
    {
        var one = Run(algorithm, "algorithm.events_per_round=40");

        Assert.Equal(Hashes(one), Hashes(Run(algorithm, "algorithm.events_per_round=40", "parallelism=2")));
        Assert.Equal(Hashes(one), Hashes(Run(algorithm, "algorithm.events_per_round=40", "parallelism=7")));
    }

    [Theory]
    [MemberData(nameof(Algorithms))]
    public void EventsPerRound_ChangeNoParameter(string algorithm)
    {
        var (few, many) = (Run(algorithm, "algorithm.events_per_round=2", "rounds=30"), Run(algorithm, "algorithm.events_per_round=12"));

        Assert.Equal(File.ReadAllBytes(Path.Combine(few.Directory, "model.npz")), File.ReadAllBytes(Path.Combine(many.Directory, "model.npz")));
        Assert.Equal(few.Records[^1].SimulatedSeconds, many.Records[^1].SimulatedSeconds);
        Assert.Equal(few.Records.Sum(record => record.BytesUp), many.Records.Sum(record => record.BytesUp));
    }

    [Theory]
    [MemberData(nameof(Algorithms))]
    public void RowsThatWaitInAFile_ChangeNothing(string algorithm)
    {
        string[] sets = ["algorithm.events_per_round=30", "model={ kind: mlp, hidden: [512] }"];

        Assert.Equal(Hashes(Run(algorithm, sets)), Hashes(Run(algorithm, [.. sets, "max_memory=1MB", "parallelism=3"])));
    }

    [Theory]
    [MemberData(nameof(Algorithms))]
    public void PoissonClocks_MayEndTheRun(string algorithm)
    {
        var records = Run(algorithm, "rounds=100", "evaluation.stop_at_seconds=5s").Records;

        Assert.True(records[^2].SimulatedSeconds < 5 && records[^1].SimulatedSeconds >= 5);
    }

    [Fact]
    public void ARound_IsOfTheNodesWithAnEvent()
    {
        var run = Run("ad_psgd", "algorithm.events_per_round=1");
        using var npz = NpzReader.Open(Path.Combine(run.Directory, "participation.npz"));

        Assert.All(run.Records, record => Assert.Equal((2, 8 * Digits.Dim, 8 * Digits.Dim), (record.Participants, record.BytesUp, record.BytesDown)));
        Assert.All(npz.ReadAsInt64("trace").Data.Chunk(Digits.Clients), row => Assert.Equal(2, row.Sum()));
    }

    [Fact]
    public void Exchanges_KeepTheMean()
    {
        string[] start = ["local.learning_rate=1e-9", "rounds=40"];
        var run = Run("ad_psgd", start);
        var first = Run("ad_psgd", ["local.learning_rate=1e-9", "rounds=1"]);

        Assert.All(run.Records, record => Assert.Equal(first.Records[0].TrainLoss!.Value, record.TrainLoss!.Value, 1e-6));
    }

    private static IEnumerable<string> Hashes(Recorder run) => run.Records.Select(record => record.StateHash);

    private Recorder Run(string algorithm, params string[] sets)
    {
        var recorder = new Recorder();
        recorder.Run(Digits.In(_folder.Path, algorithm, sets));
        return recorder;
    }
}

namespace Starling.Simulation.Tests.Rounds;

/// <summary>A model that walks from client to client.</summary>
[Slow]
public sealed class WalkRunTests : IDisposable
{
    private const string Ring = "topology={ kind: ring }", Walk = "participation={ kind: walk, repulsion: 3 }";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void AWalk_IsItsTrace()
    {
        var walk = Run(Walk, Ring, "rounds=20");
        var trace = Run($"participation={{ kind: trace, path: {Path.Combine(walk.Directory, "participation.npz")} }}", "rounds=20");

        Assert.Equal(walk.Records.Select(record => record.StateHash), trace.Records.Select(record => record.StateHash));
        Assert.All(walk.Records, record => Assert.Equal((1, 4 * Digits.Dim, 4 * Digits.Dim), (record.Participants, record.BytesUp, record.BytesDown)));
        Assert.True(walk.Records.Select(record => record.StateHash).Distinct().Count() == 20);
    }

    [Fact]
    public void ParallelismAndAnInterrupt_ChangeNothing()
    {
        var whole = Run(Walk, Ring);
        using var stop = new CancellationTokenSource();
        var interrupted = new Recorder { Then = record => Array.ForEach(record.Round == 2 ? [stop] : Array.Empty<CancellationTokenSource>(), source => source.Cancel()) };
        Assert.ThrowsAny<OperationCanceledException>(() => new Simulator(TimeProvider.System).Run(
            Digits.In(_folder.Path, "fedavg", Walk, Ring, "parallelism=4"), interrupted, stop.Token));
        var rest = new Recorder();
        Simulator.Resume(interrupted.Directory, rest, CancellationToken.None);

        Assert.Equal(whole.Records[^1].StateHash, rest.Records[^1].StateHash);
        Assert.True(Stored.Verify(interrupted.Directory).Agrees);
    }

    [Theory]
    [InlineData("participation.target=[0.5, 0.5]", "participation.target: there are 2 values for 6 clients; give one per client.")]
    [InlineData("participation.target=[0.1, 0.1, 0.1, 0.1, 0.1, 0.1]", "participation.target: the values sum to 0.6; they must sum to 1.")]
    [InlineData("participation.start=6", "participation.start: client 6 does not exist among 6 clients; use an integer from 0 to 5.")]
    public void OptionsThatDoNotFitTheClients_AreRefused(string set, string fault) =>
        Assert.Equal(fault, Assert.Throws<InputException>(() => Run(Walk, Ring, set)).Message);

    private Recorder Run(params string[] sets)
    {
        var recorder = new Recorder();
        recorder.Run(Digits.In(_folder.Path, "fedavg", sets));
        return recorder;
    }
}

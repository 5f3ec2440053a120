namespace Starling.Simulation.Tests.Runs.History;

public sealed class NodeTimesTests : IDisposable
{
    private const string OneSlowNode = "devices={ kind: durations, seconds: [5, 1, 1, 1, 1, 1] }";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    // After round 1, the clocks are 5 5 1 1 1 5, and after round 2, they are 10 10 6 2 6 10.
    [Theory]
    [InlineData(2)]
    [InlineData(1)]
    public void OnARing_TheNeighboursOfASlowNodeWait_AlsoAfterAResume(int firstRounds)
    {
        var run = Run("dfedavg", 2, firstRounds, OneSlowNode);

        Assert.Equal(["compute_seconds", "idle_seconds", "node_accuracy"], run.Select(column => column.Key).TakeLast(3));
        Assert.Equal("10 2 2 2 2 2", run["compute_seconds"]);
        Assert.Equal("0 8 4 0 4 8", run["idle_seconds"]);
    }

    // The twelve events are those of the five fast nodes after 1 and 2 seconds, and those of nodes 1 and 2 after 3 seconds.
    [Fact]
    public void AsynchronousNodes_NeverWait()
    {
        var run = Run("ad_psgd", 2, 1, OneSlowNode);

        Assert.Equal(("0 3 3 2 2 2", "0 0 0 0 0 0"), (run["compute_seconds"], run["idle_seconds"]));
    }

    [Fact]
    public void WithSampledNodesAndJitter_AResumedRunHasTheSameTimes()
    {
        string[] sets = ["devices={ kind: log-normal, per_sample: 1ms, jitter: 0.3 }", .. Digits.FourClients];

        var run = Run("dfedsam", 5, 5, sets);

        Assert.Equal(run, Run("dfedsam", 5, 2, sets));
        Assert.DoesNotContain("-", run["idle_seconds"]);
    }

    [Fact]
    public void WithoutSimulatedTime_ThereAreNoSuchColumns() => Assert.DoesNotContain("idle_seconds", Run("dfedavg", 1, 1).Keys);

    private OrderedDictionary<string, string> Run(string algorithm, int rounds, int firstRounds, params string[] sets)
    {
        var experiment = Digits.In(_folder.Path, algorithm, [$"rounds={firstRounds}", .. sets]);
        var directory = new Simulator(TimeProvider.System).Run(experiment, new Recorder(), CancellationToken.None).Directory;
        if (rounds > firstRounds)
            Simulator.Resume(directory, new Recorder(), CancellationToken.None, rounds: rounds);
        var rows = Array.ConvertAll(File.ReadAllLines(Path.Combine(directory, "clients.csv")), line => line.Split(','));
        return new(rows[0].Select((name, i) => KeyValuePair.Create(name, string.Join(' ', rows.Skip(1).Select(row => row[i])))));
    }
}

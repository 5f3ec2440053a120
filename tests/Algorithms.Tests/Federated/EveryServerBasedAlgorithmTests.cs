namespace Starling.Algorithms.Tests.Federated;

/// <summary>What must hold for every algorithm of the catalogue that has a server.</summary>
[Collection(nameof(FloatPool.Poison))]
public sealed class EveryServerBasedAlgorithmTests
{
    private const int Rounds = 25;

    private static readonly Quadratic[] _clients = Quadratics.Heterogeneous(d: 37);

    // Least squares have no layers, and no adapters.
    public static TheoryData<string> Names { get; } =
        [.. AlgorithmCatalogue.All.Where(entry => entry.Kind != AlgorithmKind.Gossip && entry is { NeedsLayer: null, NeedsAdapters: false, TrainsSubModels: false }).Select(entry => entry.Name)];

    [Theory]
    [MemberData(nameof(Names))]
    public void Threads_DoNotChangeABit(string name) =>
        AssertSameState(
            Make(name).Rounds(Rounds, Who(name)),
            new FederatedRun(Host(name), Settings(name), _clients) { Threads = 4 }.Rounds(Rounds, Who(name)));

    [Theory]
    [MemberData(nameof(Names))]
    public void Local_MayBeRunAgain(string name) =>
        AssertSameState(
            Make(name).Rounds(Rounds, Who(name)),
            new FederatedRun(Host(name), Settings(name), _clients) { Repeats = 2 }.Rounds(Rounds, Who(name)));

    [Theory]
    [MemberData(nameof(Names))]
    public void PoisonedMemory_DoesNotShow(string name)
    {
        var clean = Make(name);
        clean.Rounds(Rounds, Who(name));
        FloatPool.Poison = true;
        try
        {
            Assert.Equal(clean.X, Make(name).Rounds(Rounds, Who(name)).X);
        }
        finally
        {
            FloatPool.Poison = false;
        }
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void AResumedRun_GoesOnWithTheSameBits(string name)
    {
        var whole = Make(name).Rounds(Rounds, Who(name));
        var resumed = Make(name).Rounds(10, Who(name)).ResumeOn(Host(name)).Rounds(Rounds - 10, Who(name));

        AssertSameState(whole, resumed);
    }

    /// <summary>The server's state of every algorithm after some rounds.</summary>
    internal static IEnumerable<byte> StatesAfter(int rounds, Func<string, bool> includes) =>
        Names.Cast<object[]>().Select(row => (string)row[0]).Where(includes).SelectMany(name =>
            new FederatedRun(HostWith(name, RecordedOptions(name)), Settings(name), _clients).Rounds(rounds, Who(name)).ServerState);

    // The defaults with which the bits were recorded.
    private static (string, object?)[] RecordedOptions(string name) => name switch
    {
        "fedavgm" => [("server_learning_rate", 0.1), ("weighting", "uniform")],
        "onebit_adam" => [("epsilon", 1e-8)],
        _ => [],
    };

    private static FederatedRun Make(string name) => new(Host(name), Settings(name), _clients);

    // With its defaults, FZooS takes longer than all other algorithms together.
    private static Func<Problem, FederatedRuntime> Host(string name) =>
        name == "fzoos" ? HostWith(name, ("features", 40), ("history", 20)) : HostWith(name);

    private static Func<Problem, FederatedRuntime> HostWith(string name, params (string Name, object? Value)[] options)
    {
        var own = AlgorithmCatalogue.All.Named(name).Compression == CompressionUse.Own;
        return Hosts.Federated(name, Settings(name), own ? new TopK(5) : null, options);
    }

    private static RuntimeSettings Settings(string name) => AlgorithmCatalogue.All.Named(name).Kind == AlgorithmKind.OneStep
        ? Hosts.Dense(Hosts.Steps(1, 0.01))
        : name == "zero" ? Hosts.Dense(new() { Steps = 3, BatchSize = 15, LearningRate = 0.02, ClipNorm = 5 })
        : Hosts.Dense(new() { Epochs = 1, BatchSize = 15, LearningRate = 0.02, LearningRateDecay = 0.99, ClipNorm = 5 });

    private static Func<int, int[]> Who(string name) => AlgorithmCatalogue.All.Named(name).NeedsFullParticipation
        ? new FullParticipation(_clients.Length).Participants
        : new BernoulliParticipation(new RandomKey(7), [0.2, 0.3, 0.4, 0.5, 0.6, 0.7, 0.8, 0.9]).Participants;

    private static void AssertSameState(FederatedRun one, FederatedRun other)
    {
        Assert.Equal(one.ServerState, other.ServerState);
        for (var i = 0; i < _clients.Length; i++)
            Assert.Equal(one.ClientState(i), other.ClientState(i));
    }
}

using Starling.Algorithms.Parts;

namespace Starling.Algorithms.Tests.Runtime;

public sealed class ClientSlotsTests
{
    private const string Optimizer = "OptimizerState(Double[] Numbers, Vector[] Vectors) Optimizer";
    private const string PersonalOptimizer = "PersonalOptimizerState(Double[] Numbers, Single[] Values) PersonalOptimizer";

    // The loss is separable, so the two shared parameters and the personal one are trained independently.
    private static readonly Quadratic _whole = Quadratic.Diagonal([1, 2, 4], [1, -1, 3]);

    // Checkpoints and server databases store these layouts and bytes.
    [Theory]
    [InlineData(false, false, "None()", "")]
    [InlineData(true, false, $"KeptOptimizer(None() State, {Optimizer})", "00")]
    [InlineData(false, true, "KeptPersonal(None() State, Single[] Personal)", "010000000000003F")]
    [InlineData(
        true, true,
        $"KeptPersonalOptimizer(KeptPersonal(KeptOptimizer(None() State, {Optimizer}) State, Single[] Personal) State, {PersonalOptimizer})",
        "00010000000000003F00")]
    public void Client_StoresOnlyTheSlotsInUse(bool optimizer, bool personal, string layout, string slots)
    {
        var runtime = Federated(Settings(optimizer, personal));

        Assert.Equal($"ModelState(Vector X); {layout}", runtime.Layout);
        Assert.Equal($"{slots}000000000000", Hex(runtime, runtime.InitRow(0)));
        Assert.Equal(optimizer || personal, runtime.HasClientState);
    }

    [Theory]
    [InlineData(false, "NodeState(Vector X)", "")]
    [InlineData(true, "KeptPersonal(NodeState(Vector X) State, Single[] Personal)", "010000000000003F")]
    public void Node_StoresOnlyTheSlotsInUse(bool personal, string layout, string slots)
    {
        var runtime = Gossip(Settings(false, personal));

        Assert.Equal((layout, $"0000000000000000{slots}"), (runtime.Layout, Hex(runtime, runtime.InitRow(0))));
    }

    [Fact]
    public void NoLoCo_KeepsItsOptimizerInItsOwnState() =>
        Assert.Equal($"Node(Vector Phi, Vector M, {Optimizer})", Gossip(Settings(true, false), "noloco").Layout);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void OptimizerAndPersonalPart_TrainAsEachDoesAlone(bool decentralised)
    {
        Func<RuntimeSettings, IObjective, float[]> train = decentralised ? TrainNode : TrainClient;
        var shared = Quadratic.Diagonal([1, 2], [1, -1]);
        var both = train(Settings(true, true), _whole);
        var (kept, reset) = (Settings(true, false), Settings(true, false));
        reset = reset with { Local = reset.Local with { Optimizer = Sections.Optimizer("adam") } };

        Assert.InRange(Quadratics.Distance(both[..2], [.. train(kept, shared)]), 0, 1e-6);
        Assert.InRange(Quadratics.Distance(both[..2], [.. train(reset, shared)]), 1e-3, 1);

        // Adam's steps from 0.5 towards 3 are those from 0 towards 2.5.
        Assert.Equal(0.5 + train(kept, Quadratic.Diagonal([4, 4], [2.5, 2.5]))[0], both[2], 1e-5);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void PersonalModel_IsFoundBehindSlotsAndRobustAggregation(bool aggregates)
    {
        var runtime = Federated(Settings(true, false) with { Aggregation = aggregates ? new(new Mean(), 1) : null }, "ditto");

        Assert.Equal([0, 0], runtime.PersonalModel(null, 0)!.ToArray());
    }

    // Three rounds of one client. Its state is encoded and decoded between them.
    private static float[] TrainClient(RuntimeSettings settings, IObjective f)
    {
        var runtime = Federated(settings);
        var (server, row) = (runtime.InitServer(), runtime.InitRow(0));
        for (var round = 1; round <= 3; round++)
        {
            var reply = runtime.Local(row, runtime.Broadcast(server, round, [0]).Message, 0, f, default);
            server = runtime.Finish(server, runtime.Add(null, new(0, 1, 1, round, reply.Message), round), round, [0]);
            row = reply.Row is null ? row : Stored(runtime, reply.Row, reply.Digest);
        }

        return [.. runtime.Model(server).ToArray(), .. runtime.PersonalPart(row) ?? []];
    }

    private static float[] TrainNode(RuntimeSettings settings, IObjective f)
    {
        var runtime = Gossip(settings);
        var row = runtime.InitRow(0);
        for (var round = 1; round <= 3; round++)
        {
            var sent = runtime.Send(row, f, new(round, 0, 0, default));
            var mixed = runtime.Mix(sent.Row, [new(0, 1, sent.Message)], f, new(round, 0, 0, default));
            row = Stored(runtime, mixed.Row, mixed.Digest);
        }

        return runtime.Model(row).ToArray();
    }

    private static object Stored(AlgorithmRuntime runtime, object row, byte[] digest)
    {
        var encoded = runtime.Rows.Encode(row);
        Assert.Equal(Fingerprint.Of(encoded.Bytes), digest);
        return runtime.Rows.Decode(encoded);
    }

    private static RuntimeSettings Settings(bool optimizer, bool personal)
    {
        var model = new ParameterLayout().Add("body", 2).Add("head", 1);
        var layout = new PartLayout(model, [], new([model.Slots[0]]), new([model.Slots[1]]), new([]));
        var problem = new Problem(Vector.Zeros(2), layout.Shared.Layout, 1, Survey.None)
        {
            Parts = personal ? new(layout, Vector.Of(0, 0, 0.5f)) : null,
        };
        var local = Hosts.Steps(2, 0.1) with { Optimizer = optimizer ? new([.. Sections.Optimizer("adam"), ("keep_state", true)]) : null };
        return Hosts.Dense(local) with { Problem = problem };
    }

    private static FederatedRuntime Federated(RuntimeSettings settings, string name = "fedavg") =>
        Hosts.Federated(name, settings)(settings.Problem);

    private static GossipRuntime Gossip(RuntimeSettings settings, string name = "dfedavg") => Hosts.Gossip(name, settings)(settings.Problem);

    private static string Hex(AlgorithmRuntime runtime, object row) => Convert.ToHexString(runtime.Rows.Encode(row).Bytes);
}

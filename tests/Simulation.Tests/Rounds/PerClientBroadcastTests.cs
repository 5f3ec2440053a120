using Starling.Simulation.Tests.Extending;

namespace Starling.Simulation.Tests.Rounds;

public sealed class PerClientBroadcastTests
{
    private const int OwnBytes = 1 + (4 * Digits.Dim);

    private static readonly Catalogue _catalogue = Catalogue.BuiltIn with
    {
        Algorithms = [.. Catalogue.BuiltIn.Algorithms, LookAhead.Entry with { AddsOneVector = true, TakesAggregation = true }],
    };

    [Theory]
    [InlineData]
    [InlineData("aggregation.kind=median")]
    [InlineData("devices={ kind: durations, seconds: [3, 1, 4, 1] }", "schedule={ kind: buffered, size: 4, refill: aggregation }")]
    public void BytesDown_CountOnlyTheClientsOwnMessage(params string[] sets)
    {
        var records = new List<RoundRecord>();
        new RoundLoop(Load(["rounds=1", .. sets])).Run(new MemoryLedger(), records.Add, CancellationToken.None);

        Assert.Equal(4 * OwnBytes, records[^1].BytesDown);
    }

    [Fact]
    public void ExternalClient_TrainsOnItsOwnMessage_AsTheSimulatedClientDoes()
    {
        var setup = Load();
        var (runtime, f) = (setup.Federated, ObjectiveOf(setup, 1));
        var external = SiteSetup.Load(
            ExternalConfiguration.Write(setup), setup.Start.ToArray(), setup.Data.Train, ComputeTarget.Host, _catalogue).Runtime.Federated!;
        var (first, server) = runtime.Broadcast(runtime.InitServer(), 1, [1]);
        var sum = runtime.Add(null, setup.UploadOf(1, f.SampleCount, 1, runtime.Local(null, first, 1, f, default).Message), 1);
        var broadcast = runtime.Broadcast(runtime.Finish(server, sum, 1, [1]), 2, [0, 1]).Message;
        var (even, odd) = (runtime.MessageFor(broadcast, 0)!, runtime.MessageFor(broadcast, 1)!);

        Assert.Equal(broadcast.Dense.Bytes[1..].ToArray(), (byte[])[.. even.Bytes[1..], .. odd.Bytes[1..]]);
        Assert.Equal(Upload(runtime, broadcast), Upload(external, new(2, odd, null, 0)));
        Assert.NotEqual(Upload(runtime, broadcast), Upload(external, new(2, even, null, 0)));
        Assert.Equal(OwnBytes, runtime.Received(null, broadcast, 1));

        byte[] Upload(FederatedRuntime client, Broadcast message) => client.Local(null, message, 1, f, default).Message.Bytes.ToArray();
    }

    [Fact]
    public void OtherAlgorithms_HaveNoMessageOfTheirOwn()
    {
        var runtime = Load("algorithm.name=fedavg").Federated;
        var broadcast = runtime.Broadcast(runtime.InitServer(), 1, [0]).Message;

        Assert.Null(runtime.MessageFor(broadcast, 0));
        Assert.Equal(4 * Digits.Dim, runtime.Received(null, broadcast, 0));
    }

    [Theory]
    [InlineData("compression.down", "compression.down={ kind: qsgd }")]
    [InlineData("secure_aggregation", "secure_aggregation={ bits: 32 }")]
    [InlineData("network.all_reduce", "network={ kind: constant, up: 1Mbit, down: 1Mbit, all_reduce: ring }", "devices={ kind: constant, per_sample: 1ms }")]
    [InlineData("participation", "participation={ kind: difficulty }")]
    [InlineData("participation", "participation={ kind: oort, count: 2 }")]
    public void KeysThatNeedOneMessageForAll_AreRejected(string key, params string[] sets) =>
        Assert.Matches($"^{key}: .*(its own|per-client)", Assert.Single(Assert.Throws<InputException>(() => Load(sets)).Faults));

    private static ClientObjective ObjectiveOf(RunSetup setup, int client) =>
        setup.ObjectiveOf(new(setup.Architecture, setup.Architecture.CreateNetwork(), setup.Data.Train), client);

    private static RunSetup Load(params string[] sets) =>
        ExperimentSetup.Load(ExperimentFile.Parse(Sample.Text, Sample.Path, ["device=cpu", "algorithm.name=look_ahead", .. sets], _catalogue));
}

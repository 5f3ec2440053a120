using System.Text.Json;
using Starling.Algorithms.Secure;
using Starling.Algorithms.Tests.Secure;

namespace Starling.Algorithms.Tests.Runtime;

public sealed class SecureSumTests
{
    [Theory]
    [InlineData("full")]
    [InlineData("ring")]
    public void RecordedRound_HasTheSameIntegersAndSum(string name)
    {
        var (round, settings) = Recorded(name);
        var clients = round.GetProperty("clients").EnumerateArray().ToDictionary(client => client.GetProperty("client").GetInt32());
        var (number, sum) = (settings.GetProperty("round").GetInt32(), round.GetProperty("sum"));
        var grid = new SecureGrid(
            settings.GetProperty("bits").GetInt32(), settings.GetProperty("participants").GetInt32(),
            settings.GetProperty("range").GetDouble(), settings.GetProperty("max_samples").GetInt32());
        var runtime = RuntimeOf(new Given(client => Floats(clients[client], "delta")), Floats(sum, "delta").Length, grid);
        var (summed, total) = (Array.ConvertAll(Longs(sum, "clients"), client => (int)client), (object?)null);
        var (broadcast, server) = runtime.Broadcast(runtime.InitServer(), number, summed);
        foreach (var (client, recorded) in clients.Where(client => client.Value.GetProperty("integers").ValueKind != JsonValueKind.Null))
        {
            var message = runtime.Local(null, broadcast, client, new Samples(recorded.GetProperty("weight").GetInt32()), default).Message;
            Assert.Equal(Longs(recorded, "integers"), IntegersOf(runtime, message));
            total = summed.Contains(client) ? runtime.Add(total, new(client, 0, 1, number, message), number) : total;
        }

        Assert.Equal((settings.GetProperty("exponent").GetInt32(), settings.GetProperty("most").GetInt32()), (grid.Exponent, grid.Most));
        Assert.Equal(Longs(sum, "integers"), IntegersOf(runtime, runtime.Sums.Encode(total!)));
        Assert.Equal(sum.GetProperty("cut").GetDouble() / runtime.SecureSum!.Integers.Dim / summed.Length, runtime.SecureSum!.CutShare(total!, summed.Length));
        Assert.Equal(Floats(sum, "delta"), runtime.Model(runtime.Finish(server, total!, number, summed)).ToArray());
    }

    [Theory]
    [InlineData("full")]
    [InlineData("ring")]
    public void RecordedRound_HasTheBytesOfItsCourse(string name)
    {
        var (round, settings) = Recorded(name);
        JsonElement[] clients = [.. round.GetProperty("clients").EnumerateArray()];
        var ids = Array.ConvertAll(clients, client => client.GetProperty("client").GetInt32());
        var course = new SecureSimulation(
            ids, Bytes(clients[0], "masked"), () => RingOf(clients, ids), least: 3, settings.GetProperty("degree").GetInt32());
        while (course.Next is { } exchange)
            course.Pass(id => $"{exchange}".Equals(clients[Array.IndexOf(ids, id)].GetProperty("gone").GetString(), StringComparison.OrdinalIgnoreCase));

        Assert.Equal(Longs(round.GetProperty("sum"), "clients"), course.Summed.Select(client => (long)client));
        Assert.All(clients.Index(), one => Assert.Equal(
            (Bytes(one.Item, "keys", "shares", "masked", "unmask"), Bytes(one.Item.GetProperty("orders"), "share", "mask", "unmask")),
            (course.Up(one.Index), course.Down(one.Index))));
    }

    [Fact]
    public void ClientsThatRemember_KeepWhatTheServerAdds_AndCountWhatWasCut()
    {
        var runtime = RuntimeOf(new Remembering(), 3, new(16, 10, 1, null));
        var (broadcast, server) = runtime.Broadcast(runtime.InitServer(), 1, [0]);
        var reply = runtime.Local(null, broadcast, 0, new Samples(1), default);
        var sum = runtime.Add(null, new(0, 1, 1, 1, reply.Message), 1);
        var kept = ((ClientRow<ModelState>)reply.Row!).State.X.ToArray();

        Assert.Equal(1.0 / 3, runtime.SecureSum!.CutShare(sum, 1));
        Assert.Equal(kept, runtime.Model(runtime.Finish(server, sum, 1, [0])).ToArray());
        Assert.Equal(2047f / 2048, kept[2]);
    }

    [Fact]
    public void Attack_ComesBeforeRounding()
    {
        var honest = RuntimeOf(new Remembering(), 3, new(16, 10, 1, null));
        var runtime = honest.With(honest.Settings with { Attack = new(new() { Alone = (delta, _) => -0.1 * delta }, new HashSet<int> { 0 }) }).Federated!;
        var (broadcast, server) = runtime.Broadcast(runtime.InitServer(), 1, [0]);
        var sum = runtime.Add(null, new(0, 1, 1, 1, runtime.Local(null, broadcast, 0, new Samples(1), default).Message), 1);

        // Rounding first would have clipped the 5 to below 1.
        Assert.Equal(0, runtime.SecureSum!.CutShare(sum, 1));
        Assert.Equal(-0.5f, runtime.Model(runtime.Finish(server, sum, 1, [0])).ToArray()[2]);
    }

    [Fact]
    public void WhatDoesNotFit_IsRefused()
    {
        var runtime = RuntimeOf(new Given(client => [client == 0 ? 1 : 3e38f]), 1, new(32, 10, 1, 50));
        var broadcast = runtime.Broadcast(runtime.InitServer(), 1, [0]).Message;

        Assert.Contains("the limit is 50, but client 0 has 51 samples", Assert.Throws<InputException>(() => Local(0, 51)).Message);
        Assert.Throws<DivergedException>(() => Local(1, 50));
        Assert.Throws<CodecException>(() => runtime.Add(null, new(0, 1, 1, 1, WireBuffer.Of(new byte[19])), 1));

        LocalReply Local(int client, int samples) => runtime.Local(null, broadcast, client, new Samples(samples), default);
    }

    [Theory]
    [InlineData(typeof(FedNova.Part), 2, 1)]
    [InlineData(typeof(Nested), 1, 2)]
    [InlineData(typeof(Optional), null, null)]
    [InlineData(typeof(FZooS.Part), null, null)]
    [InlineData(typeof(Gathered), null, null)]
    public void Parts_OfVectorsAndNumbersAlone_HaveAShape(Type part, int? numbers, int? vectors)
    {
        var shape = PartShape.From(part, null);

        Assert.Equal((numbers, vectors), (shape?.Numbers, shape?.Vectors));
    }

    private static FederatedRuntime RuntimeOf<TClient>(
        IFederatedAlgorithm<ModelState, TClient, ModelMessage, DeltaMessage, WeightedSum> algorithm, int dim, SecureGrid grid)
        where TClient : class
    {
        var problem = new Problem(Vector.Zeros(dim), new ParameterLayout().Add("x", dim), 20, Survey.None);
        var inner = FederatedRuntime.Of(algorithm, new(problem, 7, new() { Steps = 1, LearningRate = 1 }, Link.Dense, Link.Dense));
        return inner.WithSecureSum(PartShape.From(inner.PartType, null)!, grid);
    }

    private static (JsonElement Round, JsonElement Settings) Recorded(string name)
    {
        var round = JsonSerializer.Deserialize<JsonElement>(SourceTree.Read($"tests/golden/data/secure-rounds/{name}.json"));
        return (round, round.GetProperty("settings"));
    }

    // Next to a client stands whom it has most neighbours in common with.
    private static int[] RingOf(JsonElement[] clients, int[] ids)
    {
        var holders = clients.Select((client, place) => Longs(client, "neighbours").Append(ids[place]).ToArray()).ToArray();
        List<int> ring = [0];
        while (ring.Count < ids.Length)
            ring.Add(Enumerable.Range(0, ids.Length).Except(ring).MaxBy(place => holders[place].Intersect(holders[ring[^1]]).Count()));
        return [.. ring];
    }

    private static long Bytes(JsonElement of, params string[] names) =>
        names.Sum(name => of.TryGetProperty(name, out var text) ? (text.GetString()?.Length ?? 0) / 2 : 0);

    private static long[] Longs(JsonElement of, string name) => of.GetProperty(name).Deserialize<long[]>()!;

    private static float[] Floats(JsonElement of, string name) => of.GetProperty(name).Deserialize<float[]>()!;

    private static long[] IntegersOf(FederatedRuntime runtime, WireBuffer bytes) =>
    [
        .. runtime.SecureSum!.Integers.NumbersOf(bytes.Bytes),
        .. GridRoundingTests.Elements(bytes.Bytes[runtime.SecureSum!.Integers.Head..].ToArray(), runtime.SecureSum!.Grid.Bits),
    ];

    private sealed record Nested(WeightedSum Sum, Vector More);

    private sealed record Optional(Vector? Delta);

    private sealed class Samples(int count) : IObjective
    {
        public int Dim => 1;

        public int SampleCount => count;

        public void Gradient(Vector x, Batch batch, Vector into) => throw new NotSupportedException();

        public double Loss(Vector x, Batch batch) => throw new NotSupportedException();
    }

    // The model becomes the sum of given updates, each times its client's samples.
    private sealed class Given(Func<int, float[]> update) : IFederatedAlgorithm<ModelState, None, ModelMessage, DeltaMessage, WeightedSum>
    {
        public ModelState Init(Problem problem) => new(problem.X0);

        public None InitClient(Problem problem, int client) => None.Value;

        public ModelMessage Broadcast(ModelState server, RoundContext ctx) => new(ctx.Pack(server.X));

        public (None State, DeltaMessage Message) Local(None state, ModelMessage down, IObjective f, LocalContext ctx) =>
            (state, new(ctx.Pack(Vector.Of(update(ctx.Client)))));

        public WeightedSum Contribute(Upload<DeltaMessage> upload, RoundContext ctx) =>
            Weighting.Samples.Part(upload, upload.Message.Delta.Value);

        public ModelState Finish(ModelState server, WeightedSum sum, RoundContext ctx) => new(sum.Delta);

        public Vector Model(ModelState server) => server.X;
    }

    private sealed class Remembering : IFederatedAlgorithm<ModelState, ModelState, ModelMessage, DeltaMessage, WeightedSum>
    {
        public ModelState Init(Problem problem) => new(problem.X0);

        public ModelState InitClient(Problem problem, int client) => new(problem.X0);

        public ModelMessage Broadcast(ModelState server, RoundContext ctx) => new(ctx.Pack(server.X));

        public (ModelState State, DeltaMessage Message) Local(ModelState state, ModelMessage down, IObjective f, LocalContext ctx)
        {
            var delta = ctx.Pack(Vector.Of(0.1234f, -0.7f, 5));
            return (new(delta.Value), new(delta));
        }

        public WeightedSum Contribute(Upload<DeltaMessage> upload, RoundContext ctx) => new(upload.Message.Delta.Value, 1);

        public ModelState Finish(ModelState server, WeightedSum sum, RoundContext ctx) => new(sum.Delta);

        public Vector Model(ModelState server) => server.X;
    }
}

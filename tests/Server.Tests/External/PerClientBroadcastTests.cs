using Starling.Algorithms.Federated;
using Starling.Algorithms.Vectors;
using Xunit;

namespace Starling.Server.Tests.External;

[Integration]
public sealed class PerClientBroadcastTests : IDisposable
{
    private const string Buffered = "devices: { kind: durations, seconds: [3, 1, 4, 1, 5, 9] }\nschedule: { kind: buffered, size: 2, staleness: { kind: none } }";
    private static readonly Catalogue _catalogue = Catalogue.BuiltIn with { Algorithms = [.. Catalogue.BuiltIn.Algorithms, Shifted.Entry] };
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Slow]
    [Theory(Timeout = 120_000)]
    [InlineData("", true)]
    [InlineData(Buffered, false)]
    public async Task EachClient_ReceivesItsOwnMessage_AsInOneProcess(string more, bool areExternal)
    {
        var plain = Digits.Of("fedavg", more: more).Replace("participation: { kind: uniform, count: 4 }\n", "");
        var yaml = plain.Replace("algorithm: { name: fedavg }", "algorithm: { name: shifted }");
        var experiment = ExperimentFile.Parse(yaml, "test.yaml", null, _catalogue);
        var local = (experiment with { Output = experiment.Output with { Directory = _folder["runs"] } }).Run();
        await using var host = await FederationHost.Start(_folder["server"], catalogue: _catalogue);
        var files = areExternal ? ExternalDigits.Export(plain, Directory.CreateDirectory(_folder["data"]).FullName) : [];

        host.Store.Add("own", new(areExternal ? ExternalDigits.Of(yaml) : yaml, "own", experiment.Rounds, DateTimeOffset.UnixEpoch, []));
        await Task.WhenAll(files.Select((path, client) => Task.Run(() =>
            new Joiner(new(host.Address, "own", client, ExternalDigits.Read(path), _folder["states"]) { Catalogue = _catalogue })
                .Run(CancellationToken.None))));

        Assert.Equal("shifted", experiment.Algorithm.Name);
        Assert.Equal(local.FinalHash, (await host.End("own")).FinalHash);
        Assert.Equal(local.Rounds.Select(round => round.BytesDown), local.Rounds.Select(round => host.Store.Commit("own", round.Round)!.Record.BytesDown));
    }

    // Even clients start from x, and odd clients from x / 2. The broadcast is twice as long as a client's message.
    private sealed class Shifted : IFederatedAlgorithm<Points, None, Points, DeltaMessage, WeightedSum>, IPerClientBroadcast<Points>
    {
        public static AlgorithmEntry Entry { get; } = new(
            "shifted", "Shifted", "a test", AlgorithmKind.Federated, CompressionUse.Optional, [], (_, s) => FederatedRuntime.Of(new Shifted(), s))
        {
            Implementation = typeof(Shifted),
        };

        public Points Init(Problem problem) => new([problem.X0]);

        public None InitClient(Problem problem, int client) => None.Value;

        public Points Broadcast(Points server, RoundContext ctx) => new([server.X[0], 0.5 * server.X[0]]);

        public Points For(Points all, int client) => new([all.X[client % 2]]);

        public (None State, DeltaMessage Message) Local(None state, Points down, IObjective f, LocalContext ctx)
        {
            var (y, sgd) = (down.X[0].Clone(), ctx.Solver());
            foreach (var batch in ctx.Batches(f))
                sgd.Descend(f, y, batch);
            return (state, new(ctx.Pack(y - down.X[0])));
        }

        public WeightedSum Contribute(Upload<DeltaMessage> upload, RoundContext ctx) => Weighting.Samples.Part(upload, upload.Message.Delta.Value);

        public Points Finish(Points server, WeightedSum sum, RoundContext ctx) => new([Vector.Combine(1, server.X[0], 1 / sum.Weight, sum.Delta)]);

        public Vector Model(Points server) => server.X[0];
    }

    private sealed record Points(Vector[] X);
}

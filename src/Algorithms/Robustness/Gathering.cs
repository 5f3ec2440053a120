namespace Starling.Algorithms.Robustness;

/// <summary>
/// An algorithm whose server keeps the updates of a round apart until all are there, aggregates them in another way than by their mean, and
/// then goes on as if the result were the only update.
/// </summary>
/// <param name="inner">The algorithm; its updates count equally.</param>
/// <param name="aggregation">What stands in place of the mean.</param>
/// <param name="attack">Attackers that may look at the others' updates, or null.</param>
internal sealed class Gathering<TServer, TClient, TDown, TPart>(
    IFederatedAlgorithm<TServer, TClient, TDown, DeltaMessage, TPart> inner, RobustAggregation aggregation, Attack? attack)
    : IFederatedAlgorithm<GatheringServer<TServer>, TClient, TDown, DeltaMessage, Gathered>,
        IStateReport<GatheringServer<TServer>, TClient>
    where TServer : class
{
    public GatheringServer<TServer> Init(Problem problem) =>
        new(inner.Init(problem), aggregation.Rule.KeepsResult ? problem.X0.ZerosLike() : null);

    public TClient InitClient(Problem problem, int client) => inner.InitClient(problem, client);

    public TDown Broadcast(GatheringServer<TServer> server, RoundContext ctx) => inner.Broadcast(server.State, ctx);

    public (TClient State, DeltaMessage Message) Local(TClient state, TDown down, IObjective f, LocalContext ctx) =>
        inner.Local(state, down, f, ctx);

    public Gathered Contribute(Upload<DeltaMessage> upload, RoundContext ctx) => new([upload.Client], [upload.Message.Delta.Value]);

    public GatheringServer<TServer> Finish(GatheringServer<TServer> server, Gathered sum, RoundContext ctx)
    {
        var updates = attack is { Rule.Together: { } together } ? Attacked(sum, attack.Clients, together) : sum.Vectors;
        var result = aggregation.Aggregate(updates, server.Last ?? updates[0], ctx.Key);
        var alone = ctx with { Who = [sum.Clients[0]] };
        var part = inner.Contribute(new(sum.Clients[0], 1, 1, ctx.Round, new(Packet.Dense(result))), alone);
        return new(inner.Finish(server.State, part, alone), server.Last is null ? null : result);
    }

    public GatheringServer<TServer> FinishEmpty(GatheringServer<TServer> server, RoundContext ctx) =>
        inner.FinishEmpty(server.State, ctx) is var next && ReferenceEquals(next, server.State) ? server : server with { State = next };

    public Vector Model(GatheringServer<TServer> server) => inner.Model(server.State);

    public string? Remedy(int round) => inner.Remedy(round);

    public string? Remark(GatheringServer<TServer> server) => inner.Remark(server.State);

    public IEnumerable<StateValue> Report(GatheringServer<TServer> server, RoundContext ctx) =>
        (inner as IStateReport<TServer, TClient>)?.Report(server.State, ctx) ?? [];

    public IEnumerable<StateValue> Report(GatheringServer<TServer> server, TClient client, IObjective f, LocalContext ctx) =>
        (inner as IStateReport<TServer, TClient>)?.Report(server.State, client, f, ctx) ?? [];

    private static Vector[] Attacked(Gathered sum, IReadOnlySet<int> attackers, Func<IReadOnlyList<Vector>, Vector> together)
    {
        Vector[] honest = [.. sum.Vectors.Where((_, i) => !attackers.Contains(sum.Clients[i]))];
        var wrong = honest.Length == 0 ? sum.Vectors[0].ZerosLike() : together(honest);
        return [.. sum.Vectors.Select((vector, i) => attackers.Contains(sum.Clients[i]) ? wrong : vector)];
    }
}

/// <summary>An algorithm's server, and the last aggregate where the next one starts from it.</summary>
internal sealed record GatheringServer<TServer>(TServer State, Vector? Last)
    where TServer : class;

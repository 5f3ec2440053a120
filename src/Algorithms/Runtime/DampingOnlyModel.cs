namespace Starling.Algorithms.Runtime;

/// <summary>
/// A federated algorithm whose staleness weights apply only to the model's step. The rest of the server state follows the unweighted
/// uploads, because the clients have added those to their own states.
/// </summary>
/// <param name="inner">The algorithm. Its model must be one of the vectors of its server state.</param>
internal sealed class DampingOnlyModel<TServer, TClient, TDown, TUp, TPart>(IFederatedAlgorithm<TServer, TClient, TDown, TUp, TPart> inner)
    : IFederatedAlgorithm<TServer, TClient, TDown, TUp, DampedSum<TPart>>, IStateReport<TServer, TClient>
    where TServer : class
    where TPart : class
{
    private readonly Codec<TServer> _servers = new();
    private readonly Codec<TPart> _parts = new();

    public TServer Init(Problem problem) => inner.Init(problem);

    public TClient InitClient(Problem problem, int client) => inner.InitClient(problem, client);

    public TDown Broadcast(TServer server, RoundContext ctx) => inner.Broadcast(server, ctx);

    public (TClient State, TUp Message) Local(TClient state, TDown down, IObjective f, LocalContext ctx) =>
        inner.Local(state, down, f, ctx);

    public DampedSum<TPart> Contribute(Upload<TUp> upload, RoundContext ctx)
    {
        var part = inner.Contribute(upload, ctx);
        return new(part, Scale(part, upload.Damping), upload.Damping);
    }

    public TServer Finish(TServer server, DampedSum<TPart> sum, RoundContext ctx)
    {
        var next = inner.Finish(server, sum.Unweighted, ctx);

        // The server state moves the model even without uploads. Undamped, that part would dominate the step and make it unstable.
        var stateStep = Model(inner.Finish(server, Scale(sum.Unweighted, 0), ctx)) - Model(server);
        var meanWeight = sum.Weight / ctx.Participants;
        var dampedModel = Vector.Combine(1, Model(inner.Finish(server, sum.Damped, ctx)), meanWeight - 1, stateStep);
        return _servers.Replace(next, leaf => ReferenceEquals(leaf, Model(next)) ? dampedModel : leaf);
    }

    public TServer FinishEmpty(TServer server, RoundContext ctx) => inner.FinishEmpty(server, ctx);

    public Vector Model(TServer server) => inner.Model(server);

    public string? Remedy(int round) => inner.Remedy(round);

    public string? Remark(TServer server) => inner.Remark(server);

    public IEnumerable<StateValue> Report(TServer server, RoundContext ctx) =>
        (inner as IStateReport<TServer, TClient>)?.Report(server, ctx) ?? [];

    public IEnumerable<StateValue> Report(TServer server, TClient client, IObjective f, LocalContext ctx) =>
        (inner as IStateReport<TServer, TClient>)?.Report(server, client, f, ctx) ?? [];

    private TPart Scale(TPart part, double factor) => _parts.Replace(part, leaf => factor * (Vector)leaf);
}

/// <summary>The sum of the contributions, without and with their staleness weights, and the sum of the weights.</summary>
internal sealed record DampedSum<TPart>(TPart Unweighted, TPart Damped, double Weight)
    where TPart : class;

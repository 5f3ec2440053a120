namespace Starling.Algorithms.Runtime;

/// <summary>An algorithm whose clients keep the personal part of the model between rounds.</summary>
internal sealed class KeepingPersonal<TServer, TClient, TDown, TUp, TPart>(IFederatedAlgorithm<TServer, TClient, TDown, TUp, TPart> inner)
    : IFederatedAlgorithm<TServer, KeptPersonal<TClient>, TDown, TUp, TPart>, IStateReport<TServer, KeptPersonal<TClient>>
    where TClient : class
{
    public TServer Init(Problem problem) => inner.Init(problem);

    public KeptPersonal<TClient> InitClient(Problem problem, int client) =>
        new(inner.InitClient(problem, client), problem.Parts!.FirstPersonal);

    public TDown Broadcast(TServer server, RoundContext ctx) => inner.Broadcast(server, ctx);

    public (KeptPersonal<TClient> State, TUp Message) Local(KeptPersonal<TClient> state, TDown down, IObjective f, LocalContext ctx)
    {
        var (next, message) = inner.Local(state.State, down, f, ctx);
        return (new(next, ctx.Personal!.Result()), message);
    }

    public TPart Contribute(Upload<TUp> upload, RoundContext ctx) => inner.Contribute(upload, ctx);

    public TServer Finish(TServer server, TPart sum, RoundContext ctx) => inner.Finish(server, sum, ctx);

    public TServer FinishEmpty(TServer server, RoundContext ctx) => inner.FinishEmpty(server, ctx);

    public Vector Model(TServer server) => inner.Model(server);

    public string? Remedy(int round) => inner.Remedy(round);

    public string? Remark(TServer server) => inner.Remark(server);

    public IEnumerable<StateValue> Report(TServer server, RoundContext ctx) =>
        (inner as IStateReport<TServer, TClient>)?.Report(server, ctx) ?? [];

    public IEnumerable<StateValue> Report(TServer server, KeptPersonal<TClient> client, IObjective f, LocalContext ctx) =>
    [
        StateValue.Of("personal", Vector.Of(client.Personal)),
        .. (inner as IStateReport<TServer, TClient>)?.Report(server, client.State, f, ctx) ?? [],
    ];
}

/// <summary>A decentralised algorithm whose nodes keep the personal part of the model.</summary>
internal sealed class KeepingPersonal<TNode, TMessage>(IGossipAlgorithm<TNode, TMessage> inner)
    : IGossipAlgorithm<KeptPersonal<TNode>, TMessage>
    where TNode : class
{
    public int Phases => inner.Phases;

    public KeptPersonal<TNode> Init(Problem problem, int node) => new(inner.Init(problem, node), problem.Parts!.FirstPersonal);

    public (KeptPersonal<TNode> State, TMessage Message) Send(KeptPersonal<TNode> node, IObjective f, LocalContext ctx)
    {
        var (next, message) = inner.Send(node.State, f, ctx);
        return (new(next, ctx.Personal!.Result()), message);
    }

    public KeptPersonal<TNode> Mix(KeptPersonal<TNode> node, IReadOnlyList<Inbound<TMessage>> inbox, IObjective f, LocalContext ctx) =>
        new(inner.Mix(node.State, inbox, f, ctx), ctx.Personal!.Result());

    public Vector Model(KeptPersonal<TNode> node) => inner.Model(node.State);
}

/// <summary>A state with the personal part, for whoever does not know the algorithm's types.</summary>
internal interface IKeptPersonal
{
    /// <summary>v_i, shape (p); never changed.</summary>
    float[] Personal { get; }
}

/// <summary>The state of a client or node, and its personal part: numbers, since the vectors of a state are as long as x.</summary>
internal sealed record KeptPersonal<TState>(TState State, float[] Personal) : IKeptPersonal
    where TState : class;

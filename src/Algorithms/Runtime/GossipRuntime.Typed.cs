namespace Starling.Algorithms.Runtime;

/// <summary>The bridge between a decentralised algorithm's records and bytes.</summary>
/// <param name="algorithm">The algorithm.</param>
/// <param name="settings">Problem, seed and local solver.</param>
/// <param name="compressor">What packs the algorithm's packets, or null where it sends none.</param>
internal sealed class GossipRuntime<TNode, TMessage>(
    IGossipAlgorithm<TNode, TMessage> algorithm, RuntimeSettings settings, ICompressor? compressor)
    : GossipRuntime(settings)
    where TNode : class
    where TMessage : class
{
    private readonly StateCodec<TNode> _nodes = new(settings.Problem.X0);
    private readonly Codec<TMessage> _messages = new();

    public override StateCodec Rows => _nodes;

    public override string Layout => StateLayout.Of(typeof(TNode));

    internal override (IReadOnlyList<MessageField> Up, IReadOnlyList<MessageField> Down) MessageFields =>
        (_messages.Fields(X0.Length), _messages.Fields(X0.Length));

    internal override LeastSize[] LeastSizes =>
        [new("the state of a node", _nodes.LeastSize(X0.Length)), new("a message between nodes", _messages.LeastSize(X0.Length))];

    public override int Phases => algorithm.Phases;

    private Vector X0 => Settings.Problem.X0;

    public override AlgorithmRuntime With(RuntimeSettings other) =>
        new GossipRuntime<TNode, TMessage>(algorithm, other, compressor);

    public override Vector Model(object row) => Joined(algorithm.Model((TNode)row), (row as IKeptPersonal)?.Personal);

    public override object InitRow(int owner)
    {
        using var scope = new VectorScope();

        // A row may hold x₀ itself, and is recycled when it is replaced.
        return _nodes.Keep(algorithm.Init(Settings.Problem with { X0 = X0.Clone() }, owner), scope);
    }

    public override SendReply Send(object? row, IObjective f, NodeTask task)
    {
        var before = (TNode)(row ?? InitRow(task.Node));
        return Guard(task, (ctx, scope) =>
        {
            var (state, message) = algorithm.Send(before, PartedObjective.Of(f, before, ctx), ctx);
            _messages.Replace(message, leaf => RequireFinite(leaf, "message", ctx));
            var next = _nodes.Keep(state, scope);
            return new SendReply(next, _messages.Encode(message, scope), ctx.Steps);
        });
    }

    public override double Inspect(WireBuffer message, NodeTask task)
    {
        using var scope = new VectorScope();
        var vectors = new VectorInspection();
        _messages.Replace(_messages.Decode(message, X0), leaf =>
        {
            vectors.Take(leaf as Vector ?? compressor!.Open((Packet)leaf, X0, KeyOf(task)));
            return leaf;
        });
        return vectors.LargestNorm;
    }

    public override MixReply Mix(object row, IReadOnlyList<Inbound<WireBuffer>> inbox, IObjective f, NodeTask task) =>
        Guard(task, (ctx, scope) =>
    {
        var decoded = new Inbound<TMessage>[inbox.Count];
        for (var i = 0; i < decoded.Length; i++)
            decoded[i] = new(inbox[i].From, inbox[i].Weight, _messages.Decode(inbox[i].Message, X0));
        var state = algorithm.Mix((TNode)row, decoded, PartedObjective.Of(f, row, ctx), ctx);
        if (ctx.Steps > 0)
            RequireFinite(algorithm.Model(state), "model", ctx);
        var next = _nodes.Keep(state, scope);
        return new MixReply(next, task.Phase == Phases - 1 && !task.IsEvent ? _nodes.Digest(next) : []);
    });

    private static object RequireFinite(object leaf, string what, LocalContext ctx)
    {
        var vector = leaf as Vector ?? ((Packet)leaf).Value;
        return vector.IsFinite() ? leaf : throw new DivergedException(what, ctx.Client, ctx.Round, ctx.Steps);
    }

    private RandomKey KeyOf(NodeTask task) => new(Settings.Seed, task.Round, task.Phase, task.Node);

    private TResult Guard<TResult>(NodeTask task, Func<LocalContext, VectorScope, TResult> work)
    {
        using var scope = new VectorScope();
        var ctx = new LocalContext(task.Round, Settings.Problem, KeyOf(task), Settings.Local, task.Cancellation)
        {
            Time = task.Time,
        };
        try
        {
            return work(ctx, scope);
        }
        catch (NotFiniteNumberException)
        {
            throw new DivergedException("loss", task.Node, task.Round, ctx.Steps);
        }
    }
}

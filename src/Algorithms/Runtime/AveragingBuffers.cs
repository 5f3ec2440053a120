namespace Starling.Algorithms.Runtime;

/// <summary>
/// A federated algorithm whose messages also carry the module's averaged buffers. The server takes their weighted mean, which no server
/// optimiser, compressor or staleness factor touches, so that variances stay positive.
/// </summary>
internal sealed class AveragingBuffers<TServer, TClient, TDown, TUp, TPart>(
    IFederatedAlgorithm<TServer, TClient, TDown, TUp, TPart> inner, ModelBuffers buffers)
    : IFederatedAlgorithm<WithBuffers<TServer>, TClient, WithBuffers<TDown>, WithBuffers<TUp>, BufferSum<TPart>>,
        IStateReport<WithBuffers<TServer>, TClient>
    where TServer : class
    where TDown : class
    where TUp : class
    where TPart : class
{
    string? IFederatedAlgorithm<WithBuffers<TServer>, TClient, WithBuffers<TDown>, WithBuffers<TUp>, BufferSum<TPart>>.StateNames =>
        inner.StateNames is { } names ? $"buffers, {names}" : null;

    long IFederatedAlgorithm<WithBuffers<TServer>, TClient, WithBuffers<TDown>, WithBuffers<TUp>, BufferSum<TPart>>.DeclaredClientBytes =>
        inner.DeclaredClientBytes;

    long? IFederatedAlgorithm<WithBuffers<TServer>, TClient, WithBuffers<TDown>, WithBuffers<TUp>, BufferSum<TPart>>.OwnMessageBytes =>
        inner.OwnMessageBytes + buffers.Averaged.MessageBytes;

    public WithBuffers<TServer> Init(Problem problem) =>
        new(inner.Init(problem), buffers.Averaged.Extract(buffers.Read(problem.Parts!.Start)));

    public TClient InitClient(Problem problem, int client) => inner.InitClient(problem, client);

    public WithBuffers<TDown> Broadcast(WithBuffers<TServer> server, RoundContext ctx) =>
        new(inner.Broadcast(server.Value, ctx), server.Buffers);

    // The runtime has already given the received buffers to ctx, because a curriculum and personal steps need them earlier.
    public (TClient State, WithBuffers<TUp> Message) Local(TClient state, WithBuffers<TDown> down, IObjective f, LocalContext ctx)
    {
        var (next, up) = inner.Local(state, down.Value, f, ctx);
        return (next, new(up, ctx.Buffers!.Result(buffers.Averaged, ctx)));
    }

    public BufferSum<TPart> Contribute(Upload<WithBuffers<TUp>> upload, RoundContext ctx)
    {
        buffers.Averaged.Check(upload.Message.Buffers);
        var own = new Upload<TUp>(upload.Client, upload.Samples, upload.Probability, upload.SentRound, upload.Message.Value)
        {
            Staleness = upload.Staleness,
            Damping = upload.Damping,
        };
        double w = buffers.WeighsBySamples ? upload.Samples : 1;
        return new(inner.Contribute(own, ctx), Array.ConvertAll(upload.Message.Buffers, s => w * s), w, Uploads: 1);
    }

    public WithBuffers<TServer> Finish(WithBuffers<TServer> server, BufferSum<TPart> sum, RoundContext ctx)
    {
        var (s, a) = (server.Buffers, Math.Min(1, (double)sum.Uploads / buffers.Concurrency));
        var next = buffers.AreFrozenIn(ctx.Round) || sum.Weight == 0
            ? s
            : buffers.Averaged.Round(i => ((1 - a) * s[i]) + (a * (sum.Buffers[i] / sum.Weight)));    // s ← (1 − a) s + a Σ w_i s_i / Σ w_i
        return new(inner.Finish(server.Value, sum.Part, ctx with { Buffers = next }), next);
    }

    public WithBuffers<TServer> FinishEmpty(WithBuffers<TServer> server, RoundContext ctx) =>
        inner.FinishEmpty(server.Value, ctx) is var next && ReferenceEquals(next, server.Value) ? server : server with { Value = next };

    public Vector Model(WithBuffers<TServer> server) => inner.Model(server.Value);

    Vector? IFederatedAlgorithm<WithBuffers<TServer>, TClient, WithBuffers<TDown>, WithBuffers<TUp>, BufferSum<TPart>>.ComputePersonalModel(
        WithBuffers<TServer> server, Func<TClient> readClient, Func<(IObjective, LocalContext)>? open) =>
        inner.ComputePersonalModel(server.Value, readClient, open);

    WithBuffers<TDown>[] IFederatedAlgorithm<WithBuffers<TServer>, TClient, WithBuffers<TDown>, WithBuffers<TUp>, BufferSum<TPart>>
        .BroadcastToEach(WithBuffers<TServer> server, RoundContext ctx) =>
        Array.ConvertAll(inner.BroadcastToEach(server.Value, ctx), message => new WithBuffers<TDown>(message, server.Buffers));

    public string? Remedy(int round) => inner.Remedy(round);

    public string? Remark(WithBuffers<TServer> server) => inner.Remark(server.Value);

    public IEnumerable<StateValue> Report(WithBuffers<TServer> server, RoundContext ctx) =>
        (inner as IStateReport<TServer, TClient>)?.Report(server.Value, ctx) ?? [];

    public IEnumerable<StateValue> Report(WithBuffers<TServer> server, TClient client, IObjective f, LocalContext ctx) =>
        (inner as IStateReport<TServer, TClient>)?.Report(server.Value, client, f, ctx) ?? [];
}

/// <summary>Selects a client's own message, and leaves the buffers with it.</summary>
internal sealed class PerClientWithBuffers<TDown>(IPerClientBroadcast<TDown> inner) : IPerClientBroadcast<WithBuffers<TDown>>
    where TDown : class
{
    public WithBuffers<TDown> For(WithBuffers<TDown> all, int client) => all with { Value = inner.For(all.Value, client) };
}

/// <summary>A message or server state that ends with the averaged buffers.</summary>
internal interface IHasBuffers
{
    float[] Buffers { get; }
}

/// <inheritdoc cref="IHasBuffers"/>
internal sealed record WithBuffers<T>(T Value, float[] Buffers) : IHasBuffers
    where T : class;

/// <summary>The algorithm's contribution, with Σ w_i s_i, Σ w_i and the number of uploads.</summary>
internal sealed record BufferSum<TPart>(TPart Part, double[] Buffers, double Weight, int Uploads)
    where TPart : class;

namespace Starling.Joining;

/// <summary>The client's part of the algorithm: from an order and the state before it to the state after it and the reply.</summary>
/// <param name="client">Client or node, 0-based.</param>
internal sealed class ClientAlgorithm(ExternalSetup setup, int client)
{
    private readonly FederatedRuntime? _federated = setup.Runtime.Federated;
    private readonly GossipRuntime? _gossip = setup.Runtime.Gossip;

    /// <summary>Whether the client has a state between rounds.</summary>
    public bool KeepsState => setup.Runtime.HasClientState;

    /// <summary>The last phase of a round, 0-based.</summary>
    public uint LastPhase => (uint)((_gossip?.Phases ?? 1) - 1);

    /// <summary>The kind of a round's last order.</summary>
    public Order.Types.Kind LastKind => _gossip is null ? Order.Types.Kind.Local : Order.Types.Kind.Mix;

    /// <summary>Executes an order; the result has no fingerprint yet.</summary>
    /// <param name="state">The encoded state before it, or null for the initial one.</param>
    /// <param name="read">Reads a message that came with the order.</param>
    /// <param name="progress">Receives the number of gradient steps made so far.</param>
    /// <exception cref="CodecException">The order is not one of this algorithm, or a message is not.</exception>
    public KeptStep Do(Order order, byte[]? state, Func<Blob, WireBuffer> read, Action<int> progress, CancellationToken cancellation)
    {
        var objective = new CountedObjective(setup.Objective, progress);
        return (_federated, _gossip, order.Kind) switch
        {
            ({ } host, _, Order.Types.Kind.Local) => Local(host, order, state, read(order.Message), objective, cancellation),
            (_, { } host, Order.Types.Kind.Send) => Send(host, order, state, objective, cancellation),
            (_, { } host, Order.Types.Kind.Mix) => Mix(host, order, state, read, objective, cancellation),
            _ => throw new CodecException($"The server requested {order.Kind}, which is not part of this algorithm."),
        };
    }

    private KeptStep Local(
        FederatedRuntime runtime, Order order, byte[]? state, WireBuffer message, IObjective f, CancellationToken cancellation)
    {
        var broadcast = new Broadcast((int)order.Round, message, order.Stepwise ? message : null, order.Delta ? (int)order.Follows : 0);
        var before = Decoded(state);
        var reply = runtime.Local(before, broadcast, client, f, cancellation);
        var digest = runtime.SecureSum is null ? reply.Digest : runtime.HashOfDense(before, broadcast);
        return new([], reply.Row is { } row ? Bytes(runtime.Rows.Encode(row)) : [], Bytes(reply.Message), digest, reply.Steps);
    }

    private KeptStep Send(GossipRuntime runtime, Order order, byte[]? state, IObjective f, CancellationToken cancellation)
    {
        var reply = runtime.Send(Decoded(state), f, TaskOf(order, cancellation));
        return new([], Bytes(runtime.Rows.Encode(reply.Row)), Bytes(reply.Message), [], reply.Steps);
    }

    private KeptStep Mix(
        GossipRuntime runtime, Order order, byte[]? state, Func<Blob, WireBuffer> read, IObjective f, CancellationToken cancellation)
    {
        var inbox =
            order.Inbox.Select(inbound => new Inbound<WireBuffer>((int)inbound.From, inbound.Weight, read(inbound.Message))).ToArray();
        var (row, digest) = runtime.Mix(Decoded(state)!, inbox, f, TaskOf(order, cancellation));
        return new([], Bytes(runtime.Rows.Encode(row)), order.WantsModel ? Numbers(runtime.Model(row)) : [], digest, 0);
    }

    private NodeTask TaskOf(Order order, CancellationToken cancellation) => new((int)order.Round, (int)order.Phase, client, cancellation);

    // Null is the initial state.
    private object? Decoded(byte[]? state)
    {
        if (state is null)
            return null;
        var buffer = WireBuffer.Of(state);
        var row = setup.Runtime.Rows.Decode(buffer);
        buffer.Recycle();
        return row;
    }

    private static byte[] Bytes(WireBuffer buffer)
    {
        var bytes = buffer.Bytes.ToArray();
        buffer.Recycle();
        return bytes;
    }

    private static byte[] Numbers(Vector vector) => MemoryMarshal.AsBytes(vector.ToArray().AsSpan()).ToArray();
}

/// <summary>Counts the gradients that a client computes.</summary>
/// <param name="inner">The client's problem f_i.</param>
/// <param name="progress">Receives the count after each gradient.</param>
internal sealed class CountedObjective(IObjective inner, Action<int> progress) : IObjective, ILayers
{
    private int _count;

    public int Dim => inner.Dim;

    public int SampleCount => inner.SampleCount;

    public bool HasOwnTraining => inner.HasOwnTraining;

    public bool IsAugmented => ILayers.From(inner).IsAugmented;

    ILayers? IObjective.Layers => inner.Layers is null ? null : this;

    public float[][] Read(Vector x, Batch batch, Layer layer) => ILayers.From(inner).Read(x, batch, layer);

    public void Gradient(Vector x, Batch batch, LayerTerm term, Vector into)
    {
        ILayers.From(inner).Gradient(x, batch, term, into);
        progress(++_count);
    }

    public void Gradient(Vector x, Batch batch, Vector into)
    {
        inner.Gradient(x, batch, into);
        progress(++_count);
    }

    public void Descend(Vector y, Batch batch, in Step step)
    {
        inner.Descend(y, batch, step);
        progress(++_count);
    }

    public void Fit(Vector y, LocalFit fit) => inner.Fit(y, fit);

    public double Loss(Vector x, Batch batch) => inner.Loss(x, batch);

    void IObjective.Gradient(Vector x, Batch batch, Perturbation how, RandomStream random, Vector into)
    {
        inner.Gradient(x, batch, how, random, into);
        progress(++_count);
    }

    SampleArrays? IObjective.SamplesOf(Batch batch) => inner.SamplesOf(batch);

    int[] IObjective.CountLabels(Batch batch) => inner.CountLabels(batch);
}

namespace Starling.Algorithms.Runtime;

/// <summary>Encodes the server's message, selects a client's own message from it, and decodes what a client receives.</summary>
internal sealed class BroadcastCodec<TDown>(RuntimeSettings settings, RuntimeOptions options)
    where TDown : class
{
    // An external client receives a message that the server has already selected.
    private readonly IPerClientBroadcast<TDown>? _perClient = settings.IsExternal ? null : options.PerClient as IPerClientBroadcast<TDown>;

    private readonly DeviceCopies _deviceCopies = new();

    public Codec<TDown> Messages { get; } = new() { BufferBytes = settings.Problem.BufferBytes };

    /// <summary>Encodes a message. Its values are checked once here, so that no client has to check them.</summary>
    public WireBuffer Encode(TDown down)
    {
        var finite = true;
        Messages.Replace(down, leaf =>
        {
            finite &= (leaf as Vector ?? ((Packet)leaf).Value).IsFinite();
            return leaf;
        });
        var message = Messages.Encode(down);
        message.IsKnownFinite = finite;
        return message;
    }

    /// <summary>Encodes the equally long broadcasts of all edge servers, one after another.</summary>
    public WireBuffer Concatenate(TDown[] broadcasts)
    {
        var length = Messages.Size(broadcasts[0]);
        var all = new WireBuffer(checked(length * broadcasts.Length)) { IsKnownFinite = true };
        for (var edge = 0; edge < broadcasts.Length; edge++)
        {
            var message = Encode(broadcasts[edge]);
            message.Bytes.CopyTo(all.Bytes.Slice(edge * length, length));
            all.IsKnownFinite &= message.IsKnownFinite;
            message.Recycle();
        }

        return all;
    }

    /// <inheritdoc cref="FederatedRuntime.MessageFor"/>
    public WireBuffer? MessageFor(Broadcast broadcast, int client)
    {
        if (settings.Problem.Hierarchy is { } hierarchy)
        {
            var length = broadcast.Dense.Length / hierarchy.EdgeServers;
            var own = WireBuffer.Of(broadcast.Dense.Bytes.Slice(hierarchy.EdgeOf(client) * length, length));
            own.IsKnownFinite = broadcast.Dense.IsKnownFinite;
            return own;
        }

        if (_perClient is null)
            return null;
        using var scope = new VectorScope();
        return Encode(_perClient.For(Decode(broadcast.Dense, held: null, broadcast.Round).Message, client));
    }

    /// <summary>Decodes a message and its packets.</summary>
    /// <param name="buffer">The message. It must outlive the result.</param>
    /// <param name="held">The model x̂ that the client holds if the message is a difference to it; otherwise null.</param>
    /// <param name="round">Round, 1-based.</param>
    /// <returns>The message, and the model in its packet, which is null if there is none or the algorithm decodes it itself.</returns>
    public (TDown Message, Vector? Model) Decode(WireBuffer buffer, Vector? held, int round)
    {
        var x0 = settings.Problem.X0;
        if (x0.Storage.Device is not null)
        {
            _deviceCopies.BeginRound(round);
            buffer.DeviceCopies = _deviceCopies;
        }

        var message = Messages.Decode(buffer, x0);
        if (options.OpensOwnPackets)
            return (message, null);
        Vector? model = null;
        message = Messages.Replace(message, leaf =>
        {
            if (leaf is not Packet packet)
                return leaf;
            var opened = held is null
                ? packet.Open(DenseEncoding.Instance, x0)
                : Packet.Dense(held + Uplink.Open(settings.Down, packet, x0, settings.KeyOf(round, -1)).Value);
            model = opened.Value;
            return opened;
        });
        return (message, model);
    }
}

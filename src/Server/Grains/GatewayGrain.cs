namespace Starling.Server.Grains;

[SiloPlacement]
[Reentrant]
internal sealed class GatewayGrain(Gateway gateway, ReplyFiles replyFiles, Parcels parcels) : Grain, IGatewayGrain
{
    public Task<bool> Deliver(long session, RemoteOrder order) => Task.Run(async () =>
    {
        if (gateway.Find(session) is not { } found)
            return false;

        // An order is repeated as long as it has no answer.
        if (!found.Orders.Knows(order))
            await parcels.Open(order.Payloads);
        await found.Orders.Deliver(order);
        return true;
    });

    public Task Exclude(long session, RemoteOrder order, string reason)
    {
        gateway.Find(session)?.Orders.Exclude(order, reason);
        return Task.CompletedTask;
    }

    public Task Replace(long session)
    {
        gateway.Find(session)?.Replace();
        return Task.CompletedTask;
    }

    public Task<Payload> Read(StoredReply message) => Task.Run(() => new Payload(replyFiles.Read(message)));
}

/// <summary>Gives access to the external clients connected to a silo and to their replies. The grain key is the silo's address.</summary>
[Alias("starling.IGatewayGrain")]
internal interface IGatewayGrain : IGrainWithStringKey
{
    /// <summary>Sends a request to a client. Returns false if its stream has closed.</summary>
    [Alias("Deliver")]
    [ResponseTimeout(Parcel.Timeout)]
    Task<bool> Deliver(long session, RemoteOrder order);

    /// <summary>Tells a client that a request has expired.</summary>
    [Alias("Exclude")]
    Task Exclude(long session, RemoteOrder order, string reason);

    /// <summary>Closes a stream that a newer stream from the same client has replaced.</summary>
    [Alias("Replace")]
    Task Replace(long session);

    /// <summary>Reads a validated reply from its file.</summary>
    /// <exception cref="CodecException">The file no longer exists.</exception>
    [Alias("Read")]
    Task<Payload> Read(StoredReply message);
}

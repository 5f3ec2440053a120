namespace Starling.Server.Messaging;

/// <summary>Receives a round's broadcast once per silo and forwards it to the silo's blocks. The grain key is the silo's address.</summary>
[Alias("starling.IWorkerGrain")]
internal interface ISiloGrain : IGrainWithStringKey
{
    [Alias("Begin")]
    [ResponseTimeout(Transfer.Timeout)]
    Task Begin(SiloRequest order);

    /// <summary>Starts the work of clients in rounds that are driven by simulated time.</summary>
    [Alias("Dispatch")]
    [ResponseTimeout(Transfer.Timeout)]
    Task Dispatch(SiloDispatch dispatch);

    /// <summary>Returns which of the given clients of this silo are working on their dispatch.</summary>
    [Alias("AtWork")]
    Task<int[]> AtWork(ClientAddress[] clients);
}

/// <summary>
/// Runs a block, which is a group of clients with consecutive IDs. Blocks are the unit of placement on silos, of failover and of
/// aggregation. The grain key is made by <see cref="GrainKeys"/>.
/// </summary>
[Alias("starling.IBlockGrain")]
internal interface IBlockGrain : IGrainWithStringKey
{
    /// <summary>Starts the block's work for a round. A second request for the same round restarts the work.</summary>
    [Alias("Begin")]
    [ResponseTimeout(Transfer.Timeout)]
    Task Begin(BlockRequest order);

    [Alias("Finished")]
    [OneWay]
    Task Finished(ClientResult result);

    /// <summary>Returns whether the block is working on a round or has reported it. Also resends requests to lost participants.</summary>
    [Alias("IsAt")]
    Task<bool> IsAt(RoundAddress round);

    /// <summary>Returns the external clients that have not replied, in ascending order.</summary>
    [Alias("Awaited")]
    Task<AwaitedClient[]> Awaited();
}

/// <summary>
/// A client or node. Its block sends it requests, and the stream of an external client delivers replies to it. The grain key is
/// made by <see cref="GrainKeys"/>.
/// </summary>
[Alias("starling.IParticipantGrain")]
internal interface IParticipantGrain : IGrainWithStringKey
{
    /// <summary>Starts the work of a round, and calls the block's Finished method when it is done.</summary>
    [Alias("Begin")]
    [ResponseTimeout(Transfer.Timeout)]
    Task Begin(ClientRequest order);

    /// <summary>Tells the participant that the result of a dispatch is no longer needed.</summary>
    [Alias("Drop")]
    [OneWay]
    Task Drop(RoundAddress at);

    /// <summary>Returns whether the participant is working on a round, or has finished it and the result may still arrive.</summary>
    [Alias("IsAt")]
    Task<bool> IsAt(RoundAddress round);

    /// <summary>Returns the client and its deadline if it is external and has not replied; otherwise null.</summary>
    [Alias("Awaited")]
    Task<AwaitedClient?> Awaited();

    /// <summary>Attaches the client's stream and sends any pending request over it. Called periodically.</summary>
    [Alias("Attach")]
    Task Attach(StreamAddress stream);

    /// <summary>Returns whether an external client has a stream.</summary>
    [Alias("IsConnected")]
    Task<bool> IsConnected();

    [Alias("Detach")]
    Task Detach(StreamAddress stream);

    [Alias("Return")]
    Task Return(RemoteReply reply);

    /// <summary>
    /// Requests an evaluation or a phase of secure aggregation, unless it is already pending, and waits up to two seconds for the reply.
    /// </summary>
    [Alias("Exchange")]
    Task<PhaseProgress> Exchange(int client, RemoteRequest order);

    /// <inheritdoc cref="RemoteEnd.Heard"/>
    [Alias("Heard")]
    [OneWay]
    Task Heard(RoundAddress at, double mostSeconds);
}

/// <summary>
/// One client of a federated (not decentralised) experiment. It is either simulated or an external client on a gRPC stream.
/// </summary>
[Alias("starling.IClientGrain")]
internal interface IClientGrain : IParticipantGrain;

/// <summary>One node of a decentralised experiment, with its mailbox.</summary>
[Alias("starling.INodeGrain")]
internal interface INodeGrain : IParticipantGrain
{
    [Alias("Receive")]
    [OneWay]
    Task Receive(NeighbourMessage message);

    /// <summary>Resends a phase's message to a node that has lost it. If the message is no longer available, the round restarts.</summary>
    [Alias("Repeat")]
    [OneWay]
    Task Repeat(RoundAddress round, int phase, int to);
}

/// <summary>Lets a node's message cross the network once per silo. The grain key is the silo's address.</summary>
[Alias("starling.IRelayGrain")]
internal interface IRelayGrain : IGrainWithStringKey
{
    /// <summary>Passes a message on to its receivers on this silo.</summary>
    [Alias("Relay")]
    [OneWay]
    Task Relay(NeighbourMessage message, int[] receivers);

    /// <summary>Tells the holder of a message that one of its readers has used a copy, and will not fetch it.</summary>
    [Alias("SkipReader")]
    [OneWay]
    Task SkipReader(NeighbourMessage message);
}

/// <summary>Gives access to the external clients connected to a silo and to their replies. The grain key is the silo's address.</summary>
[Alias("starling.IGatewayGrain")]
internal interface IGatewayGrain : IGrainWithStringKey
{
    /// <summary>Sends a request to a client. Returns false if its stream has closed.</summary>
    [Alias("Deliver")]
    [ResponseTimeout(Transfer.Timeout)]
    Task<bool> Deliver(long session, RemoteRequest order);

    /// <summary>Tells a client that a request has expired.</summary>
    [Alias("Exclude")]
    Task Exclude(long session, RemoteRequest order, string reason);

    /// <summary>Closes a stream that a newer stream from the same client has replaced.</summary>
    [Alias("Replace")]
    Task Replace(long session);

    /// <summary>Reads a validated reply from its file.</summary>
    /// <exception cref="CodecException">The file no longer exists.</exception>
    [Alias("Read")]
    Task<Payload> Read(StoredReply message);
}

namespace Starling.Server.Messaging;

/// <summary>Gives access to the states and gossip messages that exist only on one silo. The grain key is the silo's address.</summary>
/// <remarks>Each method throws <see cref="OrleansException"/> if the silo no longer has what is asked for.</remarks>
[Alias("starling.IHolderGrain")]
internal interface IHolderGrain : IGrainWithStringKey
{
    /// <summary>Returns the encoded state from which a participant starts.</summary>
    [Alias("ReadState")]
    Task<Payload> ReadState(string experiment, Participant who);

    /// <summary>Returns the content of a message.</summary>
    [Alias("ReadMessage")]
    Task<Payload> ReadMessage(NeighbourMessage message);

    /// <summary>Writes states to storage, in preparation for a commit. A repeated call writes nothing twice.</summary>
    [Alias("StoreStates")]
    [ResponseTimeout("00:02:00")]
    Task StoreStates(string experiment, Participant[] states);
}

/// <summary>The aggregator grain, on silos that can defer commits. The grain key is the experiment ID.</summary>
[Alias("starling.IDeferringAggregator")]
internal interface IDeferringAggregator : IGrainWithStringKey
{
    /// <summary>
    /// If the experiment defers commits, abandons its current round, commits the finished ones, and pauses briefly. Call it before silos
    /// release the experiment's states.
    /// </summary>
    [Alias("CommitFinishedRounds")]
    [ResponseTimeout("00:05:00")]
    Task CommitFinishedRounds();
}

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

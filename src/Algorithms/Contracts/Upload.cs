namespace Starling.Algorithms.Contracts;

/// <summary>A participant's message, together with what the server knows about the sender.</summary>
/// <param name="Client">Index of the client, 0-based.</param>
/// <param name="Samples">The client's number of samples n_i.</param>
/// <param name="Probability">The client's participation probability π_i, or NaN if it is unknown.</param>
/// <param name="SentRound">
/// The round (1-based) whose broadcast the client trained on. It is also part of the random key with which the message was compressed.
/// </param>
/// <param name="Message">The decoded message.</param>
public sealed record Upload<TUp>(int Client, int Samples, double Probability, int SentRound, TUp Message)
{
    /// <summary>
    /// Number of rounds between the broadcast that the client trained on and the round that aggregates its upload. It is 0 in synchronous
    /// training.
    /// </summary>
    public int Staleness { get; init; }

    /// <summary>
    /// The damping factor D(staleness) of a stale update, from 0 to 1. Starling multiplies the vectors of the contribution by it, but not
    /// the scalars, so a stale update has less effect but still counts as a whole client. The default is 1.
    /// </summary>
    public double Damping { get; init; } = 1;
}

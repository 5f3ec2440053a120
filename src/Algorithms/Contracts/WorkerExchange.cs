namespace Starling.Algorithms.Contracts;

/// <summary>Returns the receiver and the size in bytes of the message that a worker sends in one step of an exchange.</summary>
internal delegate (int To, long Bytes) ExchangeStep(int worker);

/// <summary>
/// The messages that the workers of an algorithm send each other in every round, in place of messages to and from a server. In each step,
/// every worker sends one message and receives one.
/// </summary>
/// <param name="Workers">Number of workers N.</param>
/// <param name="NodeSize">Number of consecutive workers in a node.</param>
internal sealed record WorkerExchange(int Workers, int NodeSize, IReadOnlyList<ExchangeStep> Steps)
{
    /// <summary>Bytes that leave a node in a round, summed over all nodes.</summary>
    public long BetweenNodes { get; } = Steps.Sum(step =>
        Enumerable.Range(0, Workers).Where(from => from / NodeSize != step(from).To / NodeSize).Sum(from => step(from).Bytes));
}

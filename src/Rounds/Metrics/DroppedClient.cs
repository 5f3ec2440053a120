namespace Starling.Rounds.Metrics;

/// <summary>A selected client that did not reply in a round.</summary>
/// <param name="Client">Client, 0-based.</param>
/// <param name="Reason">The cause, as a sentence.</param>
internal sealed record DroppedClient(int Client, string Reason);

namespace Starling.Algorithms.Secure.Protocol;

/// <summary>A client does not answer an order of a secure sum. The message holds nothing that the server does not know.</summary>
/// <param name="why">What is wrong with the order, as part of a sentence.</param>
/// <param name="unopened">The neighbours whose shares did not open, ascending.</param>
internal sealed class RequestRejectedException(string why, params int[] unopened)
    : StarlingException($"The client withdraws from this secure aggregation: {why}.")
{
    public IReadOnlyList<int> Unopened { get; } = unopened;
}

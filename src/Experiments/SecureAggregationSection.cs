namespace Starling.Experiments;

/// <summary>The <c>secure_aggregation</c> section. With it, the server learns only the sum of a round's updates.</summary>
/// <param name="Range">Clipping bound for each element of an update, 10⁻²⁰ to 10²⁰, rounded up to a power of two. The default is 8.</param>
/// <param name="Bits">Bits per element of the sum, 16 or 32. The default is 32.</param>
/// <param name="MaxSamples">
/// Maximum samples per client when updates are weighted by samples, 1 to 2²⁴, or null for the size of the largest simulated client.
/// </param>
/// <param name="PhaseSeconds">Timeout of each protocol phase after local training, in seconds. The default is 60.</param>
/// <param name="DropOut">Probability that a simulated client drops out in each phase, at least 0 and below 1. The default is 0.</param>
public sealed record SecureAggregationSection(double Range, int Bits, int? MaxSamples, double PhaseSeconds, double DropOut)
{
    /// <summary>The least <c>federation.min_clients</c>, and its default: a sum of one or two hides nobody.</summary>
    internal const int LeastClients = 3;

    /// <summary>The error for a number of clients below <c>federation.min_clients</c>.</summary>
    internal static string TooFew(long clients, long least) =>
        $"secure aggregation needs at least {least} clients (federation.min_clients), but there are {clients}; use at least {least}";
}

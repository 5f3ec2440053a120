namespace Starling.Experiments;

/// <summary><c>secure_aggregation:</c>, by which the server learns the sum of a round's updates and no single one.</summary>
/// <param name="Range">Largest element of an update, 10⁻²⁰ to 10²⁰; it counts as the next power of two. The default is 8.</param>
/// <param name="Bits">Width of an element of the sum, 16 or 32. The default is 32.</param>
/// <param name="MaxSamples">Most samples of a client where updates are weighted by them, 1 to 2²⁴; null: those of the largest simulated
/// client.</param>
/// <param name="PhaseSeconds">How long each exchange after the local work waits for a silent client, seconds. The default is 60.</param>
/// <param name="DropOut">Probability that a simulated client falls silent in each of them, 0 to below 1. The default is 0.</param>
public sealed record SecureAggregationSection(double Range, int Bits, int? MaxSamples, double PhaseSeconds, double DropOut)
{
    /// <summary>The least <c>federation.min_clients</c>, and its default: a sum of one or two hides nobody.</summary>
    internal const int LeastClients = 3;

    internal static SectionSpec Keys { get; } = new(
    [
        Option.Positive("range", 8, "Largest element of an update, rounded up to a power of two; larger ones are cut.") with
        {
            Min = 1e-20, MinExclusive = false, Max = 1e20,
        },
        new("bits", OptionKind.Integer, "Width of an element of the sum: 16 or 32.") { Default = 32 },
        Option.Count("max_samples", null, "Most samples of a client, where they weigh its update; needed with external clients.") with
        {
            Required = false, Max = 1 << 24, DefaultText = "those of the largest simulated client",
        },
        Option.Positive("phase_seconds", 60, "How long each exchange after the local work waits for a silent client, seconds.") with
        {
            Max = 1e6,
        },
        Option.Decay("drop_out", 0, "Probability that a simulated client falls silent in each of these three exchanges."),
    ]);
}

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

    internal static SectionSpec Keys { get; } = new(
    [
        Option.Positive("range", 8, "Clipping bound for each element of an update, rounded up to a power of two.") with
        {
            Min = 1e-20, MinExclusive = false, Max = 1e20,
        },
        new("bits", OptionKind.Integer, "Quantization width: bits per element of the sum, 16 or 32.") { Default = 32 },
        Option.Count(
            "max_samples", null, "Maximum samples per client when updates are weighted by samples; required with external clients.") with
        {
            Required = false, Max = 1 << 24, DefaultText = "the size of the largest simulated client",
        },
        Option.Positive("phase_seconds", 60, "Timeout of each protocol phase after local training, in seconds.") with
        {
            Max = 1e6,
        },
        Option.Decay(
            "drop_out", 0,
            "Probability that a simulated client drops out in each of the three protocol phases that follow local training: sharing "
                + "secrets, sending the masked update and unmasking."),
    ]);
}

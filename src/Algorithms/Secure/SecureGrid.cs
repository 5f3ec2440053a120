namespace Starling.Algorithms.Secure;

/// <summary>
/// The whole numbers of a secure sum: multiples of one step 2ᵉ, up to ±(2ᵇ − 1) of them, so that the sum over all participants
/// fits its width.
/// </summary>
/// <param name="Bits">Width of an element of the sum, 16 or 32.</param>
/// <param name="Participants">P, the most participants that a round can have: 1 to <see cref="MostParticipants"/>.</param>
/// <param name="Range">Largest element of an update, above 0; it counts as the next power of two.</param>
/// <param name="MaxSamples">Largest weight of an update, 1 to 2²⁴; null where updates are not weighted by samples.</param>
internal sealed record SecureGrid(int Bits, int Participants, double Range, int? MaxSamples)
{
    /// <summary>Beyond so many, 150 neighbours do not hide a client as well as is promised.</summary>
    public const int MostParticipants = 4096;

    // With no more, every whole number is a float32.
    private const int ExactBits = 24;

    /// <summary>b, the bits of one client's element without its sign.</summary>
    public int ClientBits => Math.Min(ExactBits, Bits - 1 - CeilingLog(Participants));

    /// <summary>2ᵇ − 1, to which an element is cut.</summary>
    public int Most => (1 << ClientBits) - 1;

    /// <summary>e: a step is 2ᵉ.</summary>
    public int Exponent => CeilingLog(Range) + CeilingLog(MaxSamples ?? 1) - ClientBits;

    /// <summary>2ᵉ.</summary>
    public double Step => Math.ScaleB(1, Exponent);

    /// <summary>Returns the error for a client that has more than <see cref="MaxSamples"/> samples.</summary>
    public InputException TooManySamples(int client, int samples) => new(
        $"secure_aggregation.max_samples: the limit is {MaxSamples}, but client {client} has {samples} samples; use at least {samples}.");

    private static int CeilingLog(double value) => Math.ILogB(value) + (double.IsPow2(value) ? 0 : 1);
}

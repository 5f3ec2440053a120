namespace Starling.Algorithms.Runtime;

/// <summary>The last upload stage under secure aggregation. It replaces the message by the client's quantized contribution.</summary>
/// <param name="runtime">The algorithm.</param>
/// <param name="sum">The server's sum.</param>
/// <param name="key">The random key of the client in this round.</param>
/// <param name="samples">The client's number of samples n_i.</param>
/// <exception cref="InputException">The client has more samples than the grid allows.</exception>
internal sealed class SecureRounding(FederatedRuntime runtime, SecureSum sum, RandomKey key, int samples) : IUploadStage
{
    private readonly GridRounding _rounding =
        samples > sum.Grid.MaxSamples ? throw sum.Grid.TooManySamples(key.Client, samples) : new(sum.Grid, key);

    // A stateful client must remember the update that the server adds. With sample weights, the weighted update is rounded instead.
    public Packet Apply(Packet update) =>
        runtime.KeepsClientState && sum.Grid.MaxSamples is null or 1 ? Packet.Dense(_rounding.OnGrid(update.Value)) : update;

    public WireBuffer Finish(WireBuffer message)
    {
        using var scope = new VectorScope();
        var (numbers, vectors) = (new List<double>(), new List<Vector>());
        sum.Shape.Split(runtime.PartOf(new(key.Client, samples, double.NaN, key.Round, message), key.Round), numbers, vectors);
        if (!vectors.TrueForAll(vector => vector.IsFinite()) || !numbers.TrueForAll(double.IsFinite))
            throw new DivergedException("message", key.Client, key.Round, null, runtime.Remedy(key.Round));
        if (numbers.Exists(number => Math.Abs(number) > SecureSum.LargestNumber))
        {
            throw new StarlingException(
                $"Client {key.Client} contributes a value beyond 2³¹ in round {key.Round}, which secure aggregation cannot represent; use "
                    + "weighting: uniform.");
        }

        var (layout, head, packed) = (sum.Integers, 0, _rounding.Packed);
        var integers = new WireBuffer((int)layout.Length);
        foreach (var number in numbers)
            layout.NumbersOf(integers.Bytes)[head++] = (long)Math.Round(number * SecureSum.NumberSteps, MidpointRounding.ToEven);

        // Reusing the random words that rounded a packet would bias vectors derived from it. Values on the grid round to themselves.
        for (var i = 0; i < vectors.Count; i++)
            _rounding.Write(vectors[i], i < packed ? Math.Max(packed, vectors.Count) + i : i, layout.VectorOf(integers.Bytes, i));
        layout.NumbersOf(integers.Bytes)[head] = _rounding.Cut;
        message.Recycle();
        return integers;
    }
}

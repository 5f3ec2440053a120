namespace Starling.Training.Partitioning;

/// <summary>What clients hold without some samples, which nobody trains on.</summary>
internal sealed class WithoutHoldings : IHoldings
{
    private readonly IHoldings _whole;
    private readonly bool[] _left;
    private readonly int[] _counts;

    private WithoutHoldings(IHoldings whole, bool[] left)
    {
        (_whole, _left) = (whole, left);
        _counts = [.. Enumerable.Range(0, whole.Clients).Select(client => Kept(client).Length)];
        TotalSamples = _counts.Sum(count => (long)count);
    }

    public int Clients => _whole.Clients;

    public long TotalSamples { get; }

    public bool IsShared => _whole.IsShared;

    /// <summary>Leaves a share of all samples out, at random; whoever would have none keeps one.</summary>
    /// <param name="whole">What clients hold.</param>
    /// <param name="samples">Number of samples.</param>
    /// <param name="share">The share, above 0 and below 1.</param>
    /// <param name="key">Where the randomness comes from.</param>
    /// <returns>What clients keep, and the samples that are left out, ascending.</returns>
    public static (WithoutHoldings Kept, int[] Left) Split(IHoldings whole, int samples, double share, RandomKey key)
    {
        var isDealt = new bool[samples];
        for (var client = 0; client < whole.Clients; client++)
        {
            foreach (var sample in whole.Samples(client).Span)
                isDealt[sample] = true;
        }

        var most = (int)(share * isDealt.Count(dealt => dealt));
        var isLeft = new bool[samples];
        foreach (var sample in key.Stream(Purpose.Validation).NextPermutation(samples).Where(sample => isDealt[sample]).Take(most))
            isLeft[sample] = true;
        for (var client = 0; client < whole.Clients; client++)
        {
            var held = whole.Samples(client).ToArray();
            if (held.Length > 0 && Array.TrueForAll(held, sample => isLeft[sample]))
                isLeft[held[0]] = false;
        }

        return (new(whole, isLeft), [.. Enumerable.Range(0, samples).Where(sample => isLeft[sample])]);
    }

    public int Count(int client) => _counts[client];

    public ReadOnlyMemory<int> Samples(int client) => Kept(client);

    public void AddTo(IncrementalHash hash)
    {
        _whole.AddTo(hash);
        hash.AppendData(MemoryMarshal.AsBytes<bool>(_left));
    }

    private int[] Kept(int client) => Array.FindAll(_whole.Samples(client).ToArray(), sample => !_left[sample]);
}

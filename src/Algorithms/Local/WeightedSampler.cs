namespace Starling.Algorithms.Local;

/// <summary>Draws sample indices with replacement, each with a probability in proportion to its weight.</summary>
internal sealed class WeightedSampler
{
    private readonly List<double> _sums = [];
    private readonly List<int> _samples = [];

    /// <param name="weights">Shape (n_i), at least 0, and with a sum above 0.</param>
    public WeightedSampler(double[] weights)
    {
        var sum = 0.0;
        for (var i = 0; i < weights.Length; i++)
        {
            if (sum + weights[i] == sum)
                continue;
            sum += weights[i];
            _sums.Add(sum);
            _samples.Add(i);
        }
    }

    public void DrawInto(Span<int> batch, RandomStream random)
    {
        for (var i = 0; i < batch.Length; i++)
        {
            var position = _sums.BinarySearch(random.NextDouble() * _sums[^1]);
            batch[i] = _samples[position < 0 ? ~position : position];
        }
    }
}

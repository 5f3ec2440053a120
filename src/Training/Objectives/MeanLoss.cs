namespace Starling.Training.Objectives;

/// <summary>The mean loss of some samples, seen through a network.</summary>
/// <param name="network">The network.</param>
/// <param name="data">The data set that holds the samples.</param>
/// <param name="rows">Their indices; at least one.</param>
internal readonly ref struct MeanLoss(INetwork network, Dataset data, ReadOnlySpan<int> rows)
{
    private readonly ReadOnlySpan<int> _rows = rows;

    /// <summary>into ← the gradient at x, both of shape (d).</summary>
    /// <param name="x">Parameters.</param>
    /// <param name="into">Receives the gradient.</param>
    /// <param name="how">How the samples are moved against the model first; null: not at all.</param>
    /// <param name="random">Where moved samples start; null: where they are.</param>
    /// <param name="term">What is added to the loss of each sample; null: nothing.</param>
    /// <exception cref="NotFiniteNumberException">The loss is infinite or NaN.</exception>
    public void Gradient(Vector x, Vector into, Perturbation? how = null, RandomStream? random = null, LayerTerm? term = null)
    {
        for (var start = 0; start < _rows.Length; start += network.BatchCapacity)
        {
            network.Load(data, _rows[start..Math.Min(_rows.Length, start + network.BatchCapacity)]);
            if (how is not null)
                network.Perturb(x, how, random);
            if (term is null)
                network.Gradient(x, 1f / _rows.Length, accumulate: start > 0, into);
            else
                network.Gradient(x, 1f / _rows.Length, accumulate: start > 0, term with { First = start }, into);
        }
    }

    /// <summary>The values of a layer at x, shape (d), for each sample: shape (samples, width).</summary>
    public float[][] Read(Vector x, Layer layer)
    {
        var values = new List<float[]>(_rows.Length);
        for (var start = 0; start < _rows.Length; start += network.Capacity)
        {
            var piece = _rows[start..Math.Min(_rows.Length, start + network.Capacity)];
            network.Load(data, piece);
            var read = network.Read(x, layer);
            for (var width = read.Length / piece.Length; !read.IsEmpty; read = read[width..])
                values.Add(read[..width].ToArray());
        }

        return [.. values];
    }

    /// <summary>The loss at x, shape (d).</summary>
    public double Value(Vector x) => Results(x, isLossOnly: true).MeanLoss;

    /// <summary>What the network says of each sample at x, shape (d).</summary>
    public SampleResults Results(Vector x, bool isLossOnly = false)
    {
        var results = SampleResults.For(_rows.Length) with { IsLossOnly = isLossOnly };
        for (var start = 0; start < _rows.Length; start += network.Capacity)
            network.Evaluate(x, data, _rows[start..Math.Min(_rows.Length, start + network.Capacity)], results, start);
        return results;
    }
}

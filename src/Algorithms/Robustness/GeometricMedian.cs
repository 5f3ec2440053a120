namespace Starling.Algorithms.Robustness;

/// <summary>
/// The point with the least sum of distances, by Weiszfeld's iterations from the mean: Pillutla, Kakade, Harchaoui, "Robust aggregation for
/// federated learning", IEEE Transactions on Signal Processing 2022, Algorithm 2.
/// </summary>
/// <param name="iterations">Iterations, at least 1.</param>
/// <param name="epsilon">Distance ε below which vectors count as equally near.</param>
internal sealed class GeometricMedian(int iterations, double epsilon) : IAggregator
{
    public static Kind<IAggregator, Problem> Kind { get; } = new(
        "geometric_median",
        "The geometric median, which minimises the sum of distances to the updates (Pillutla et al., TSP 2022).",
        [
            Option.Count("iterations", 10, "Number of iterations of Weiszfeld's algorithm."),
            Option.Positive("epsilon", 1e-6, "Smoothing constant: smaller distances are rounded up to this value."),
        ],
        (o, _) => new GeometricMedian(o.Integer("iterations"), o.Number("epsilon")));

    int? IAggregator.LeastToFilter => 3;

    public Vector Of(IReadOnlyList<Vector> vectors, Vector last)
    {
        var z = Coordinates.Mean(vectors);
        for (var iteration = 0; iteration < iterations; iteration++)
        {
            var weights = vectors.Select(vector => 1 / Math.Max(epsilon, Vector.Distance(vector, z))).ToArray();
            var sum = weights.Sum();
            z.Scale(0);
            for (var i = 0; i < weights.Length; i++)
                z.Add(weights[i] / sum, vectors[i]);                                            // z ← Σ w_i Δ_i / Σ w_i
        }

        return z;
    }
}

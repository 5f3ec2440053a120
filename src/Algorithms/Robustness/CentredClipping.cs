namespace Starling.Algorithms.Robustness;

/// <summary>
/// Centred clipping: Karimireddy, He, Jaggi, "Learning from history for Byzantine robust optimization", ICML 2021, Algorithm 2: from the
/// last round's result, a mean of steps of bounded length towards each vector.
/// </summary>
/// <param name="radius">Longest step τ.</param>
/// <param name="iterations">Iterations, at least 1.</param>
internal sealed class CentredClipping(double radius, int iterations) : IAggregator
{
    public static Kind<IAggregator, Problem> Kind { get; } = new(
        "centred_clipping",
        "Centred clipping: averages the updates after clipping their distance from the previous round's aggregate (Karimireddy et al., "
            + "ICML 2021).",
        [Option.Positive("radius", null, "Clipping radius around the centre."), Option.Count(
            "iterations", 3, "Number of clipping iterations.")],
        (o, _) => new CentredClipping(o.Number("radius"), o.Integer("iterations")));

    public bool KeepsResult => true;

    public Vector Of(IReadOnlyList<Vector> vectors, Vector last)
    {
        var v = last.Clone();
        for (var iteration = 0; iteration < iterations; iteration++)
        {
            var steps = v.ZerosLike();
            foreach (var vector in vectors)
            {
                using var scope = new VectorScope();
                var step = vector - v;
                steps.Add(Clipping.Factor(step, radius) / vectors.Count, step);
            }

            v.Add(steps);                                               // v ← v + mean_i (Δ_i − v) min(1, τ/‖Δ_i − v‖)
        }

        return v;
    }
}

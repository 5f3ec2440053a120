namespace Starling.Algorithms.Distributed;

/// <summary>The most recent pairs (θ_τ, g_τ) of <see cref="OptEx"/>, oldest first.</summary>
/// <param name="Points">The points θ_τ, shape (d) each.</param>
/// <param name="Gradients">The gradients g_τ, shape (d) each.</param>
/// <param name="Distances">‖θ_τ − θ_υ‖ for υ &lt; τ, row by row. They are kept because each costs a pass over the parameters.</param>
internal sealed record GradientHistory(Gathered Points, Gathered Gradients, double[] Distances)
{
    public static GradientHistory Empty() => new(new([], []), new([], []), []);

    /// <summary>Appends pairs, and drops the oldest so that at most <paramref name="limit"/> remain.</summary>
    public GradientHistory With(Gathered points, Gathered gradients, int limit)
    {
        var (kept, old) = (Last(Points, points, limit), Points.Vectors.Length);
        var (theta, dropped) = (kept.Vectors, old + points.Vectors.Length - kept.Vectors.Length);
        var distances =
            from i in Enumerable.Range(0, theta.Length)
            from j in Enumerable.Range(0, i)
            select i + dropped < old ? Between(i + dropped, j + dropped) : Vector.Distance(theta[i], theta[j]);
        return new(kept, Last(Gradients, gradients, limit), [.. distances]);
    }

    /// <summary>Returns the posterior mean μ(θ) = k(θ)ᵀ (K + σ²I)⁻¹ G of a Gaussian process with a Matérn 5/2 kernel.</summary>
    /// <param name="lengthScale">Length scale ℓ, relative to u = mean_τ √‖θ_τ‖.</param>
    /// <param name="noise">Variance σ² of the observations, greater than 0.</param>
    public Func<Vector, Vector> Predictor(double lengthScale, double noise)
    {
        var points = Points.Vectors;
        var u = points.Length == 0 ? 0 : points.Average(theta => Math.Sqrt(Math.Sqrt(theta.Dot(theta))));
        var length = lengthScale * (u == 0 ? 1 : u);
        var system = new Cholesky([.. points.Select((_, i) =>
            Enumerable.Range(0, i + 1).Select(j => i == j ? 1 + noise : Kernel(Between(i, j))).ToArray())]);
        return theta =>
        {
            var weights = system.Solve(Array.ConvertAll(points, point => Kernel(Vector.Distance(theta, point))));
            var mu = theta.ZerosLike();
            for (var i = 0; i < weights.Length; i++)
                mu.Add(weights[i], Gradients.Vectors[i]);
            return mu;
        };

        double Kernel(double distance)
        {
            var r = Math.Sqrt(5) * distance / length;
            return (1 + r + (r * r / 3)) * PortableMath.Exp(-r);
        }
    }

    private static Gathered Last(Gathered first, Gathered second, int count) =>
        new([.. first.Clients.Concat(second.Clients).TakeLast(count)], [.. first.Vectors.Concat(second.Vectors).TakeLast(count)]);

    private double Between(int i, int j) => Distances[(i * (i - 1) / 2) + j];
}

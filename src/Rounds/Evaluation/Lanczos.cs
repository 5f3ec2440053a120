namespace Starling.Rounds.Evaluation;

/// <summary>The Lanczos iteration. It keeps three vectors, because lost orthogonality only repeats eigenvalues.</summary>
internal static class Lanczos
{
    private const int MinSteps = 20, MaxSteps = 100, StableSteps = 5;
    private const double Tolerance = 1e-3, RoundingError = 1e-6;

    /// <summary>Returns the largest signed eigenvalue of a symmetric operator, or null if the iteration does not converge.</summary>
    /// <param name="multiply">Returns the product as a new vector, shape (d).</param>
    /// <param name="start">A random vector, shape (d).</param>
    public static double? FindLargestEigenvalue(Func<Vector, Vector> multiply, Vector start)
    {
        using var scope = new VectorScope();
        var current = start / start.Norm();
        var previous = start.ZerosLike();
        List<double> diagonal = [], offDiagonal = [], estimates = [];
        while (estimates.Count < MaxSteps)
        {
            using var step = new VectorScope();
            var next = multiply(current);
            var productNorm = next.Norm();
            if (!float.IsFinite(productNorm))
                return null;
            next.Add(-offDiagonal.LastOrDefault(), previous);
            diagonal.Add(next.Dot(current));
            next.Add(-diagonal[^1], current);
            estimates.Add(Tridiagonal.Largest(diagonal, offDiagonal));
            offDiagonal.Add(next.Norm());
            if (offDiagonal[^1] <= RoundingError * productNorm || HasConverged(estimates))
                return estimates[^1];
            previous.Set(current);
            current.Set(next / offDiagonal[^1]);
        }

        return null;
    }

    private static bool HasConverged(List<double> estimates) =>
        estimates.Count >= MinSteps && estimates[^1] - estimates[^(1 + StableSteps)] <= Tolerance * Math.Abs(estimates[^1]);
}

namespace Starling.Algorithms.Numerics;

/// <summary>
/// Rows in double as A = L·Q, with orthonormal rows in Q and a lower triangular L with a positive diagonal: the transposed QR
/// factorisation, which this makes unique. Gram–Schmidt, each row twice, so that also rows that are nearly dependent become orthogonal.
/// </summary>
internal static class Qr
{
    /// <summary>A ← Q.</summary>
    /// <param name="rows">m independent rows of n ≥ m numbers, changed in place. A row of zeros stays one.</param>
    /// <returns>L, row by row: entry r has r + 1 numbers.</returns>
    public static double[][] Orthonormalise(double[][] rows)
    {
        var l = new double[rows.Length][];
        for (var r = 0; r < rows.Length; r++)
        {
            l[r] = new double[r + 1];
            for (var pass = 0; pass < 2; pass++)
            {
                for (var before = 0; before < r; before++)
                {
                    var part = Dot(rows[r], rows[before]);
                    l[r][before] += part;
                    Add(rows[r], -part, rows[before]);
                }
            }

            var norm = l[r][r] = Math.Sqrt(Dot(rows[r], rows[r]));
            for (var j = 0; j < rows[r].Length && norm > 0; j++)
                rows[r][j] /= norm;
        }

        return l;
    }

    /// <summary>The x with the smallest ‖Σ_r x_r A_r − b‖.</summary>
    /// <param name="rows">A: m independent rows of n ≥ m numbers; left as they are.</param>
    /// <param name="b">n numbers.</param>
    public static double[] LeastSquares(IReadOnlyList<double[]> rows, double[] b)
    {
        double[][] q = [.. rows.Select(row => (double[])row.Clone())];
        var l = Orthonormalise(q);
        var x = Array.ConvertAll(q, row => Dot(row, b));                // xL = b Qᵀ, from the last one back
        for (var r = x.Length - 1; r >= 0; r--)
        {
            x[r] /= l[r][r];
            for (var before = 0; before < r; before++)
                x[before] -= l[r][before] * x[r];
        }

        return x;
    }

    /// <summary>Σ_j x_j y_j, from the first one on.</summary>
    public static double Dot(double[] x, double[] y)
    {
        var sum = 0.0;
        for (var j = 0; j < x.Length; j++)
            sum += x[j] * y[j];
        return sum;
    }

    /// <summary>into ← into + factor·row.</summary>
    public static void Add(double[] into, double factor, double[] row)
    {
        for (var j = 0; j < into.Length; j++)
            into[j] += factor * row[j];
    }
}

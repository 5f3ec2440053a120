namespace Starling.Algorithms.Numerics;

/// <summary>exp(A) of small matrices in double, by scaling, a Taylor sum and squaring.</summary>
internal static class MatrixExponential
{
    private const int Terms = 18;

    /// <summary>exp(A t).</summary>
    /// <param name="a">A, shape (n, n).</param>
    /// <param name="t">A factor.</param>
    public static double[,] Compute(double[,] a, double t)
    {
        var (n, norm, squarings) = (a.GetLength(0), 0.0, 0);
        foreach (var value in a)
            norm = Math.Max(norm, n * Math.Abs(value * t));
        for (; norm > 0.5; norm /= 2)
            squarings++;
        var (scale, exponential, term) = (t / (1L << Math.Min(squarings, 62)), Diagonal(n), Diagonal(n));
        for (var k = 1; k <= Terms; k++)
        {
            term = Product(term, a, scale / k);
            for (var i = 0; i < n; i++)
            {
                for (var j = 0; j < n; j++)
                    exponential[i, j] += term[i, j];
            }
        }

        for (; squarings > 0; squarings--)
            exponential = Product(exponential, exponential, 1);
        return exponential;
    }

    private static double[,] Diagonal(int n)
    {
        var one = new double[n, n];
        for (var i = 0; i < n; i++)
            one[i, i] = 1;
        return one;
    }

    private static double[,] Product(double[,] a, double[,] b, double factor)
    {
        var n = a.GetLength(0);
        var product = new double[n, n];
        for (var i = 0; i < n; i++)
        {
            for (var j = 0; j < n; j++)
            {
                var sum = 0.0;
                for (var k = 0; k < n; k++)
                    sum += a[i, k] * b[k, j];
                product[i, j] = factor * sum;
            }
        }

        return product;
    }
}

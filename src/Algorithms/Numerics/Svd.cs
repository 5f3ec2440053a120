namespace Starling.Algorithms.Numerics;

/// <summary>
/// The largest terms of M = Σ_k s_k u_k v_kᵀ, in double. One-sided Jacobi: pairs of rows, or of columns where these are fewer, are rotated
/// in a fixed order until all are orthogonal.
/// </summary>
internal static class Svd
{
    private const int MostSweeps = 60;
    private const double Precision = 1e-13;

    /// <summary>The terms by falling s_k, without those that are 0 but for rounding.</summary>
    /// <param name="m">M, row by row; left as it is.</param>
    /// <param name="most">How many at most.</param>
    public static SvdTerm[] Largest(double[][] m, int most)
    {
        double[][] columns = [.. Enumerable.Range(0, m[0].Length).Select(j => Array.ConvertAll(m, row => row[j]))];
        var isWide = m.Length < columns.Length;
        var few = isWide ? m : columns;
        var noise = Precision * Precision * few.Sum(Square);
        var terms = Orthogonal(few, noise).Where(line => Square(line) > noise).OrderByDescending(Square).Take(most).Select(line =>
        {
            var (s, along) = (Math.Sqrt(Square(line)), Unit(line));
            var across = Unit(Times(few, along));
            return isWide ? new SvdTerm(s, across, along) : new SvdTerm(s, along, across);
        }).ToArray();
        return Oriented(terms, isWide ? Times(m, m[0]) : columns[0], x => Times(m, Times(columns, x)));
    }

    /// <summary>As <see cref="Largest"/>, for M = Σ_k left_k right_kᵀ, which is never formed.</summary>
    /// <param name="left">K vectors with a number for each row of M.</param>
    /// <param name="right">K vectors with a number for each column.</param>
    /// <param name="most">The largest number of terms to return.</param>
    public static SvdTerm[] LargestOfProduct(double[][] left, double[][] right, int most)
    {
        var (p, q) = (Basis(left), Basis(right));
        if (p.Length == 0 || q.Length == 0)
            return [];
        var inQ = Array.ConvertAll(right, vector => Times(q, vector));
        var core = Array.ConvertAll(p, axis => Combination(inQ, Times(left, axis)));        // M = Pᵀ·core·Q
        return Array.ConvertAll(Largest(core, most), term => new SvdTerm(term.S, Combination(p, term.U), Combination(q, term.V)));
    }

    // Orthonormal rows that span the vectors, which may be dependent: Gram–Schmidt with two passes.
    private static double[][] Basis(double[][] vectors)
    {
        var basis = new List<double[]>();
        foreach (var vector in vectors)
        {
            var rest = (double[])vector.Clone();
            foreach (var axis in basis.Concat(basis))
                Qr.Add(rest, -Qr.Dot(rest, axis), axis);
            if (Square(rest) > Precision * Precision * Square(vector))
                basis.Add(Unit(rest));
        }

        return [.. basis];
    }

    private static double[] Combination(double[][] rows, double[] weights)
    {
        var sum = new double[rows[0].Length];
        for (var k = 0; k < rows.Length; k++)
            Qr.Add(sum, weights[k], rows[k]);
        return sum;
    }

    private static double[][] Orthogonal(double[][] given, double noise)
    {
        var lines = Array.ConvertAll(given, line => (double[])line.Clone());
        for (var (sweep, moved) = (0, true); moved && sweep < MostSweeps; sweep++)
        {
            moved = false;
            for (var p = 0; p < lines.Length; p++)
            {
                for (var q = p + 1; q < lines.Length; q++)
                    moved |= Rotate(lines[p], lines[q], noise);
            }
        }

        return lines;
    }

    private static bool Rotate(double[] x, double[] y, double noise)
    {
        var (xx, yy, xy) = (0.0, 0.0, 0.0);
        for (var j = 0; j < x.Length; j++)
            (xx, yy, xy) = (xx + (x[j] * x[j]), yy + (y[j] * y[j]), xy + (x[j] * y[j]));
        if (Math.Min(xx, yy) <= noise || Math.Abs(xy) <= Precision * Math.Sqrt(xx) * Math.Sqrt(yy))
            return false;
        var zeta = (yy - xx) / (2 * xy);
        var tangent = Math.CopySign(1, zeta) / (Math.Abs(zeta) + Math.Sqrt(1 + (zeta * zeta)));
        var cosine = 1 / Math.Sqrt(1 + (tangent * tangent));
        for (var j = 0; j < x.Length; j++)
            (x[j], y[j]) = (cosine * (x[j] - (tangent * y[j])), cosine * (y[j] + (tangent * x[j])));
        return true;
    }

    // Signs are free. So that factors can be laid beside those of other programs, they are the ones that Householder's bidiagonalisation
    // from b, followed by QR sweeps, usually ends with: ⟨u_k, b⟩ has the sign of (−1)^k R_kk, where QR = (b, MMᵀb, (MMᵀ)²b, …).
    private static SvdTerm[] Oriented(SvdTerm[] terms, double[] b, Func<double[], double[]> timesGram)
    {
        var (power, mirrors) = (Unit(b), new List<double[]>());
        for (var k = 0; k < terms.Length; k++, power = Unit(timesGram(power)))
        {
            var x = (double[])power.Clone();
            foreach (var mirror in mirrors)
                Qr.Add(x, -2 * Qr.Dot(x, mirror), mirror);
            Array.Clear(x, 0, k);
            var diagonal = -Math.CopySign(Math.Sqrt(Square(x)), x[k]);
            x[k] -= diagonal;
            mirrors.Add(Unit(x));
            if (Qr.Dot(terms[k].U, b) * (k % 2 == 0 ? diagonal : -diagonal) < 0)
                terms[k] = new(terms[k].S, Array.ConvertAll(terms[k].U, u => -u), Array.ConvertAll(terms[k].V, v => -v));
        }

        return terms;
    }

    private static double Square(double[] x) => Qr.Dot(x, x);

    private static double[] Unit(double[] x) => Math.Sqrt(Square(x)) is > 0 and var norm ? Array.ConvertAll(x, value => value / norm) : x;

    private static double[] Times(double[][] rows, double[] x) => Array.ConvertAll(rows, row => Qr.Dot(row, x));
}

/// <summary>s·u·vᵀ.</summary>
/// <param name="S">The singular value, above 0.</param>
/// <param name="U">Of length 1, a number for each row.</param>
/// <param name="V">Of length 1, a number for each column.</param>
internal sealed record SvdTerm(double S, double[] U, double[] V);

namespace Starling.Algorithms.Distributed;

/// <summary>
/// Worker w combines the s + 1 chunks from w on, in a ring. Its factors are orthogonal to an H of s rows, any s columns of which are
/// independent: then the factors of any N − s workers span all that is orthogonal to H, and so (1, …, 1).
/// </summary>
/// <remarks>
/// The paper draws H at random, which loses 3 to 6 digits. These rows are cosines and sines at N points of the circle, and draw nothing.
/// </remarks>
internal sealed class CyclicCode : GradientCode
{
    private const int MostWorkers = 1000;
    private const double LargestResidual = 1e-8, MostLoss = 1e5;

    private readonly double[][] _b;

    /// <param name="workers">Number of workers N.</param>
    /// <param name="tolerated">How many may be missing, s, below N.</param>
    /// <param name="key">The key that decides it, for the message.</param>
    /// <param name="remedy">What to use instead.</param>
    /// <exception cref="InputException">The code would lose more digits than float32 can spare, or take minutes to decode.</exception>
    public CyclicCode(int workers, int tolerated, string key = "algorithm.tolerated", string remedy = "fractional")
    {
        (Workers, Tolerated) = (workers, tolerated);
        if (workers > MostWorkers)
            throw new InputException(
                $"{key}: a cyclic code supports at most {MostWorkers} workers, but there are {workers}; use {remedy}.");
        _b = [.. Enumerable.Range(0, workers).Select(Row)];
        if (Loss() is var loss && !(loss <= MostLoss))
        {
            var digits = double.IsFinite(loss) ? Math.Min(7, Math.Round(PortableMath.Log10(loss))) : 7;
            throw new InputException(
                $"{key}: a cyclic code for {workers} workers and {tolerated} stragglers loses {digits} digits of precision; use {remedy}.");
        }
    }

    public override IEnumerable<(int Chunk, double Factor)> Parts(int worker) =>
        Enumerable.Range(worker, Tolerated + 1).Select(chunk => (chunk % Workers, _b[worker][chunk % Workers]));

    public override double[]? Decode(int[] replies)
    {
        if (replies.Length < Workers - Tolerated)
            return null;
        double[][] rows = [.. replies.Take(Workers - Tolerated).Select(worker => _b[worker])];
        var a = Qr.LeastSquares(rows, [.. Enumerable.Repeat(1.0, Workers)]);
        var residual = Enumerable.Range(0, Workers).Max(c => Math.Abs(rows.Zip(a, (row, factor) => factor * row[c]).Sum() - 1));
        Array.Resize(ref a, replies.Length);                            // the others are not needed
        return residual <= LargestResidual ? a : null;
    }

    // B[i, i] = 1 ;  (B[i, i+1], …, B[i, i+s]) = −(H[:, i+1 … i+s])⁻¹ H[:, i]
    private double[] Row(int i)
    {
        var row = new double[Workers];
        row[i] = 1;
        var others = Enumerable.Range(i + 1, Tolerated).Select(chunk => chunk % Workers).ToArray();
        var factors = Qr.LeastSquares([.. others.Select(Column)], Array.ConvertAll(Column(i), h => -h));
        foreach (var (chunk, factor) in others.Zip(factors))
            row[chunk] = factor;
        return row;
    }

    // H[k, i] = (−1)^i d_i φ_k(2πi/N) ;  φ: cos jθ and sin jθ for j = 1, 2, … and also 1 (s odd), for j = ½, 1½, … (s even)
    private double[] Column(int i)
    {
        var d = (Workers - Tolerated) % 2 == 1 ? 1 : PortableMath.SinCos(Math.PI * (i - ((Workers - 1) / 2.0)) / Workers).Cos;
        var h = new double[Tolerated];
        var odd = Tolerated % 2;
        if (odd == 1)
            h[0] = 1;
        for (var k = odd; k < Tolerated; k += 2)
            (h[k + 1], h[k]) = PortableMath.SinCos((k + 1) / 2.0 * 2 * Math.PI * i / Workers);
        return Array.ConvertAll(h, phi => (i % 2 == 0 ? d : -d) * phi);
    }

    // The largest Σ_w |a_w B[w, c]|: rounding errors of the replies count so much more than in the gradient. No s workers are missed more
    // than those beside the middle.
    private double Loss()
    {
        var replies = Enumerable.Range(0, Workers).Where(w => (w - (Workers / 2) + Tolerated + Workers) % Workers >= Tolerated).ToArray();
        return Decode(replies) is not { } a ? double.PositiveInfinity
            : Enumerable.Range(0, Workers).Max(c => replies.Zip(a, (worker, factor) => Math.Abs(factor * _b[worker][c])).Sum());
    }
}

namespace Starling.Algorithms.Federated;

/// <summary>
/// Random features φ(y) = √(2/M) cos(Ωy + b), of which φ(y)·φ(z) is the Gaussian kernel in the mean: functions of this kernel become M
/// numbers, which can be added up. Numbers are float32, and computed with in double.
/// </summary>
internal sealed class RandomFeatures
{
    private readonly float[][] _omega;
    private readonly float[] _b;

    /// <summary>Draws Ω and b.</summary>
    /// <param name="key">The run's address.</param>
    /// <param name="count">Number of features M.</param>
    /// <param name="dim">Number of parameters d.</param>
    /// <param name="length">Distance ℓ of the kernel.</param>
    public RandomFeatures(RandomKey key, int count, int dim, double length)
    {
        var random = key.Stream(Purpose.Features);
        _omega = new float[count][];
        for (var m = 0; m < count; m++)
        {
            _omega[m] = new float[dim];
            for (var j = 0; j < dim; j++)
                _omega[m][j] = (float)(random.NextNormal() / length);
        }

        _b = new float[count];
        for (var m = 0; m < count; m++)
            _b[m] = (float)(2 * Math.PI * random.NextDouble());
    }

    /// <summary>Number of features M.</summary>
    public int Count => _b.Length;

    private double Scale => Math.Sqrt(2.0 / Count);

    /// <summary>The weights w of a function w·φ with the values that were asked for, shape (M), rounded to float32.</summary>
    public float[] Fit(GaussianProcess asked)
    {
        var w = new double[Count];
        if (asked.Points.Count == 0)
            return new float[Count];
        double[][] phi = [.. asked.Points.Select(point => Compute(point.Span))];
        var a = phi.Select((row, j) => phi[..(j + 1)].Select(other => Qr.Dot(row, other)).ToArray()).ToArray();
        foreach (var (factor, row) in asked.Fit(a).Zip(phi))            // w = Φᵀ s (ΦΦᵀ + σ²I)⁻¹ (v − a)/s
        {
            for (var m = 0; m < Count; m++)
                w[m] += factor * row[m];
        }

        return Array.ConvertAll(w, weight => (float)weight);
    }

    /// <summary>into ← into + factor·∇φ(y)ᵀ v.</summary>
    /// <param name="y">Shape (d).</param>
    /// <param name="v">Shape (M).</param>
    /// <param name="factor">Factor.</param>
    /// <param name="into">Shape (d).</param>
    public void AddGradient(float[] y, double[] v, double factor, double[] into)
    {
        for (var m = 0; m < Count; m++)
            WideSums.Add(into, -factor * Scale * PortableMath.Sin(Reductions.Dot(_omega[m], y) + _b[m]) * v[m], _omega[m]);
    }

    private double[] Compute(ReadOnlySpan<float> y)
    {
        var phi = new double[Count];
        for (var m = 0; m < Count; m++)
            phi[m] = Scale * PortableMath.Cos(Reductions.Dot(_omega[m], y) + _b[m]);
        return phi;
    }
}

namespace Starling.Algorithms.Federated;

/// <summary>
/// A Gaussian process through the last values of a function, with the kernel k(y, z) = exp(−‖y − z‖²/(2ℓ²)): it gives a gradient anywhere.
/// Computed in double.
/// </summary>
internal sealed class GaussianProcess : IDisposable
{
    private readonly Options _options;
    private readonly List<FloatBlock> _points = [];
    private readonly List<double> _values = [];

    // Row j up to its diagonal: what is asked for later changes nothing in it.
    private readonly List<List<double>> _kernel = [];
    private double[]? _alpha;

    /// <summary>Starts from values that are known, oldest first.</summary>
    /// <param name="options">Kernel, noise and size.</param>
    /// <param name="points">Points, each of shape (d).</param>
    /// <param name="values">The values at these points.</param>
    public GaussianProcess(Options options, IEnumerable<Vector> points, IEnumerable<double> values)
    {
        _options = options;
        foreach (var (point, value) in points.Zip(values))
            Add(point, value);
    }

    /// <summary>The points X_j, each of shape (d), oldest first.</summary>
    public IReadOnlyList<FloatBlock> Points => _points;

    /// <summary>The values v_j at these points.</summary>
    public IReadOnlyList<double> Values => _values;

    /// <summary>Adds a value; of more than H the oldest goes.</summary>
    public void Add(Vector at, double value)
    {
        if (_points.Count == _options.Most)
        {
            FloatPool.Return(_points[0]);
            _points.RemoveAt(0);
            _values.RemoveAt(0);
            _kernel.RemoveAt(0);
            _kernel.ForEach(row => row.RemoveAt(0));
        }

        var point = FloatPool.Rent(at.Length);
        at.Storage.CopyToHost(point.Span);
        _kernel.Add([.. _points.Select(other => Kernel(point.Span, other.Span)), 1]);
        _points.Add(point);
        _values.Add(value);
        _alpha = null;
    }

    /// <summary>The gradient at y, shape (d).</summary>
    public double[] Gradient(float[] y)
    {
        _alpha ??= Fit([.. _kernel.Select(row => row.ToArray())]);
        var (gradient, sum) = (new double[y.Length], 0.0);
        for (var j = 0; j < _points.Count; j++)
        {
            var factor = _alpha[j] * Kernel(y, _points[j].Span) / (_options.Length * _options.Length);
            WideSums.Add(gradient, factor, _points[j].Span);
            sum += factor;
        }

        WideSums.Add(gradient, -sum, y);                                // Σ_j α_j k(y, X_j)(X_j − y)/ℓ²
        return gradient;
    }

    /// <summary>s (A + σ²I)⁻¹ (v − a)/s, shape (number of points), where a is the least value and s the range of all.</summary>
    /// <param name="a">A, row by row up to the diagonal; changed.</param>
    public double[] Fit(double[][] a)
    {
        var least = _values.Min();
        var range = _values.Max() - least is > 0 and var s ? s : 1;
        for (var j = 0; j < a.Length; j++)
            a[j][j] += _options.Noise;
        return Array.ConvertAll(new Cholesky(a).Solve([.. _values.Select(value => (value - least) / range)]), value => range * value);
    }

    /// <summary>Gives the memory of the points back.</summary>
    public void Dispose()
    {
        _points.ForEach(FloatPool.Return);
        _points.Clear();
    }

    private double Kernel(ReadOnlySpan<float> y, ReadOnlySpan<float> z) =>
        PortableMath.Exp(-Reductions.SquaredDistance(y, z) / (2 * _options.Length * _options.Length));

    /// <summary>What a process is made of.</summary>
    /// <param name="Length">Distance ℓ over which the function changes, above 0.</param>
    /// <param name="Noise">Variance σ² of values that are scaled to a range of 1, above 0.</param>
    /// <param name="Most">Values H that are kept, at least 2.</param>
    public sealed record Options(double Length, double Noise, int Most);
}

namespace Starling.Algorithms.Local;

/// <summary>A client's round for a model that runs its own training loop.</summary>
/// <param name="ctx">The call.</param>
/// <param name="samples">Number of local samples n_i.</param>
/// <param name="rates">The learning rate of each local step, shape (K).</param>
internal sealed class LocalFit(LocalContext ctx, int samples, double[] rates) : IDisposable
{
    private BatchSequence? _batches;
    private int _next;

    public LocalContext Context => ctx;

    public IReadOnlyList<double> Rates => rates;

    /// <summary>
    /// Returns the batch that local step k (0-based) would get. The sequence continues beyond K. The previous batch becomes invalid.
    /// </summary>
    public Batch GetBatch(int k)
    {
        if (_batches is null || k < _next)
        {
            _batches?.Dispose();
            _batches = new(ctx, samples, ctx.Cancellation);
            _next = 0;
        }

        while (_next++ < k)
            _batches.Another();
        return _batches.Another();
    }

    /// <summary>Returns the error for a result that is not finite.</summary>
    public DivergedException CreateDivergence() =>
        new("result of fit", ctx.Client, ctx.Round, null, "Check fit, or lower its learning rate.");

    public void Dispose() => _batches?.Dispose();
}

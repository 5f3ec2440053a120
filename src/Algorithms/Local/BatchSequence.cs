namespace Starling.Algorithms.Local;

/// <summary>
/// The mini-batches of one client in one round: its samples in a fresh random order, cut into batches, a short last one
/// kept by default, a new order when one is used up. Each batch opens a scope for the step's temporaries.
/// </summary>
internal sealed class BatchSequence(LocalContext ctx, int samples, CancellationToken cancellation) : IEnumerable<Batch>, IEnumerator<Batch>
{
    // Images of personal steps are changed by the second half of the round's random numbers.
    private const long PersonalDraws = 1L << 31;

    private readonly VectorScope _step = new();
    private readonly WeightedSampler? _sampler = ctx.Options.SampleWeights?.Invoke(ctx.Client) is { } weights ? new(weights) : null;
    private RandomStream? _random;
    private int[] _order = [];
    private int _position;
    private long _batches;

    private bool IsPoisson => ctx.Options.Privacy?.Text("sampling") == "poisson";

    // Most samples that a batch can have.
    private int Largest => ctx.Options.BatchSize is { } size && !IsPoisson ? Math.Min(size, samples) : samples;

    public Batch Current { get; private set; }

    object IEnumerator.Current => Current;

    public bool MoveNext()
    {
        ctx.Personal?.EndStep();
        _step.Recycle();
        if (samples == 0 || ctx.Steps >= ctx.Options.StepsFor(samples))
            return false;
        cancellation.ThrowIfCancellationRequested();
        ctx.Steps++;
        ctx.Personal?.BeginStep();
        ctx.Buffers?.MovesNext = true;
        Current = Another();
        return true;
    }

    /// <summary>The next batch, without a new step.</summary>
    public Batch Another()
    {
        while (_batches < ctx.SkippedBatches)
            DrawBatch();
        return DrawBatch();
    }

    public void Dispose()
    {
        ctx.Personal?.EndStep();
        _step.Dispose();
        if (_order.Length > 0)
            OrderPool.Return(_order);
    }

    public IEnumerator<Batch> GetEnumerator() => this;

    IEnumerator IEnumerable.GetEnumerator() => this;

    public void Reset() => throw new NotSupportedException();

    private Batch DrawBatch()
    {
        var batch = ctx.Options.BatchSize switch
        {
            null => Batch.Full(samples),
            { } size when IsPoisson => Sample(size),
            { } size => Next(size),
        };
        return batch with { Draws = new(ctx.Key, (ctx.IsOfPersonalSteps ? PersonalDraws : 0) + (_batches++ * Largest), ctx.Steps) };
    }

    private Batch Next(int size)
    {
        if (_order.Length == 0)
            StartOrder(ctx.Options.FindFirstBatch(samples) * size);
        else if (_position == ctx.Options.EpochLength(samples))
            StartOrder(position: 0);
        // Drawn batch by batch: of many samples and in few steps, only those that are seen ask for random numbers.
        var batch = new Batch(_order, _position, Math.Min(size, samples - _position));
        if (_sampler is not null)
            _sampler.DrawInto(_order.AsSpan(_position, batch.Count), _random!);
        else if (ctx.Options.Shuffle)
            _random!.Draw(_order.AsSpan(_position, samples - _position), batch.Count);
        _position += batch.Count;
        return batch;
    }

    // Every sample with the probability q, independently of the others.
    private Batch Sample(int size)
    {
        Begin();
        var q = Math.Min(1, (double)size / samples);
        var secret = ctx.Options.Noise.IsSecret ? SecretNoise.CreateFromSystem() : null;
        var count = 0;
        for (var i = 0; i < samples; i++)
        {
            if (secret?.DrawBernoulli(size, samples) ?? _random!.NextDouble() < q)
                _order[count++] = i;
        }

        return new(_order, 0, count);
    }

    private void Begin()
    {
        _random ??= ctx.Key.Stream(ctx.IsOfPersonalSteps ? Purpose.PersonalSteps : Purpose.Batches);
        _order = _order.Length > 0 ? _order : OrderPool.Rent(samples);
    }

    private void StartOrder(int position)
    {
        Begin();
        for (var i = 0; i < samples; i++)
            _order[i] = i;
        _position = position;
    }
}

/// <summary>One reusable array of sample indices per thread.</summary>
internal static class OrderPool
{
    [ThreadStatic]
    private static int[]? _spare;

    public static int[] Rent(int length)
    {
        var order = _spare is { } spare && spare.Length >= length ? spare : new int[length];
        _spare = null;
        return order;
    }

    public static void Return(int[] order) => _spare = order;
}

namespace Starling.Python.Networks;

/// <summary>The copies of a run's layer graph on its GPU. There is one for each thread that computes at the same time.</summary>
internal sealed class LanePool : ILanePool
{
    private readonly Lock _lock = new();
    private readonly Stack<GraphLane> _idle = [];
    private readonly PythonProgram _program;
    private readonly PythonModel _model;
    private readonly LaneSizes _sizes;
    private readonly string _limitKey;
    private int _borrowed;
    private int _mostBorrowed;

    /// <param name="program">Lends the worker.</param>
    /// <param name="model">The graph.</param>
    /// <param name="sizes">The sizes of its batches and lanes.</param>
    /// <param name="gpuBytes">The run's share of the GPU's memory.</param>
    public LanePool(PythonProgram program, PythonModel model, LaneSizes sizes, long gpuBytes)
    {
        _program = program;
        _model = model;
        _sizes = sizes;
        _limitKey = $"{model.GetHashCode()} {sizes.BytesPerLane}";
        var limit = program.Pool.Limited.LaneLimits.GetValueOrDefault(_limitKey, model.HasPythonAlgorithm ? 1 : IGpuLanes.Most);
        Limit = (int)Math.Clamp(gpuBytes / 2 / sizes.BytesPerLane, 1, limit);
        Guard = new(note => program.ShowNote(model, note));
    }

    public int Limit { get; }

    public LaneGuard Guard { get; }

    /// <summary>Runs a function that has a lane to itself. All operations of the thread go to that lane meanwhile.</summary>
    /// <param name="like">A vector of the run.</param>
    /// <param name="work">The function.</param>
    public T Use<T>(WorkerStorage like, Func<GraphLane, T> work)
    {
        T result;
        try
        {
            result = RunInLane(like, work);
        }
        catch (StarlingException) when (IsTooFull(like))
        {
            throw AbandonWorker(like);
        }

        if (IsTooFull(like))
            throw AbandonWorker(like);
        if (like.Vectors.Failures.HasFailedAllocation)
            _program.ShowNote(_model, PythonProgram.NearlyFull);
        return result;
    }

    public bool TryHalve()
    {
        var half = Volatile.Read(ref _mostBorrowed) / 2;
        if (half > 0)
            _program.Pool.Limited.LaneLimits[_limitKey] = half;
        return half > 0;
    }

    public void Release()
    {
        lock (_lock)
        {
            while (_idle.TryPop(out var lane))
                lane.Dispose();
        }
    }

    private T RunInLane<T>(WorkerStorage like, Func<GraphLane, T> work)
    {
        GraphLane? lane = null;
        try
        {
            lane = TakeIdle() ?? Open(like);
            lane.IsAlone = Guard.IsAlone;
            return WorkerVectors.RunInLane(lane.Origin.Lane, () => work(lane));
        }
        finally
        {
            Return(lane, like.Cancellation);
        }
    }

    private GraphLane? TakeIdle()
    {
        lock (_lock)
        {
            _mostBorrowed = Math.Max(_mostBorrowed, ++_borrowed);
            return _idle.TryPop(out var lane) ? lane : null;
        }
    }

    private GraphLane Open(WorkerStorage like)
    {
        // The previous run has left its states to the garbage collector.
        if (like.Vectors.Lanes.Activate(this, like.Cancellation))
            like.Vectors.CollectGarbage();
        return new(like.Vectors, _model, _sizes, like.Cancellation);
    }

    private void Return(GraphLane? lane, CancellationToken experiment)
    {
        lock (_lock)
        {
            _borrowed--;
            if (lane is { IsIdle: true } && !experiment.IsCancellationRequested)
                _idle.Push(lane);
            else
                lane?.Dispose();
        }
    }

    // Even if PyTorch has got over the failed allocation, it may have done so with other convolution algorithms.
    private bool IsTooFull(WorkerStorage like) =>
        like.Vectors.Failures.HasFailedAllocation && Math.Min(Limit, Volatile.Read(ref _mostBorrowed)) > 1;

    private static Exception AbandonWorker(WorkerStorage like)
    {
        using var lease = like.Vectors.Link.Lease(like.Cancellation);
        return like.Vectors.Failures.RecordEnd(new TooManyLanesException(), like.Cancellation);
    }
}

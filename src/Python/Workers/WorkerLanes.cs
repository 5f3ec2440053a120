namespace Starling.Python.Workers;

/// <summary>Shares out the lanes of one worker among the layer graphs of its experiments. Thread-safe.</summary>
internal sealed class WorkerLanes
{
    private readonly Lock _lock = new();
    private readonly int[] _users = new int[GpuQueue.Lanes];
    private readonly Dictionary<CancellationToken, ILanePool> _pools = [];

    /// <summary>Returns a lane other than the main one that has the fewest graphs, and counts one more.</summary>
    public int Claim()
    {
        lock (_lock)
        {
            var lane = Enumerable.Range(1, GpuQueue.Lanes - 1).MinBy(number => _users[number]);
            _users[lane]++;
            return lane;
        }
    }

    public void Release(int lane)
    {
        lock (_lock)
            _users[lane]--;
    }

    /// <summary>Returns the pool with which an experiment has trained last, or null.</summary>
    public ILanePool? FindPool(CancellationToken experiment)
    {
        lock (_lock)
            return _pools.GetValueOrDefault(experiment);
    }

    /// <summary>
    /// Makes a pool that of its experiment, and frees the lanes of the previous one. The runs of a command share one token, and use
    /// a worker one after another.
    /// </summary>
    /// <returns>Whether it has replaced another pool.</returns>
    public bool Activate(ILanePool pool, CancellationToken experiment)
    {
        ILanePool? previous;
        lock (_lock)
        {
            previous = _pools.GetValueOrDefault(experiment);
            _pools[experiment] = pool;
        }

        if (previous is null)
            experiment.Register(() => Forget(experiment));
        if (previous is null || previous == pool)
            return false;
        previous.Release();
        return true;
    }

    private void Forget(CancellationToken experiment)
    {
        ILanePool? pool;
        lock (_lock)
            _pools.Remove(experiment, out pool);
        pool?.Release();
    }
}

/// <summary>The lanes of one run, as their worker sees them.</summary>
internal interface ILanePool : IGpuLanes
{
    /// <summary>Gives later loads of the model half of the lanes that it has used, or returns false if that was only one.</summary>
    bool TryHalve();
}

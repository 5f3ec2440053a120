namespace Starling.Python.Protocol;

/// <summary>
/// The operations that a GPU's worker has not been sent yet. Each runs in a lane, which is a CUDA stream. The queue makes a lane wait
/// wherever it uses a tensor that another lane may still be using, so results do not depend on the lanes. Thread-safe.
/// </summary>
internal sealed class GpuQueue
{
    /// <summary>The lane of the server's arithmetic, and of every call that is not queued.</summary>
    public const int MainLane = 0;

    /// <summary>The number of lanes, including the main one.</summary>
    public const int Lanes = 1 + IGpuLanes.Most;

    private readonly Lock _lock = new();
    private readonly OperationWriter _writer = new();

    // Operations are numbered in the order of the queue. Each entry is such a number.
    private readonly long[] _lastOfLane = new long[Lanes];
    private readonly long[] _finished = new long[Lanes];
    private readonly long[] _awaited = new long[Lanes * Lanes];
    private long _last;
    private long _lastCall;
    private GpuOrigin _origin;

    private int Lane => _origin.Lane;

    /// <summary>Adds an operation that writes at most one vector, and reads the others among its arguments.</summary>
    public void Add(GpuOrigin origin, string name, TensorUses? written, params ReadOnlySpan<object?> arguments)
    {
        lock (_lock)
        {
            Begin(origin);
            foreach (var argument in arguments)
            {
                if (argument is IQueuedVector read)
                    OrderRead(read.Uses);
            }

            if (written is not null)
                OrderWrite(written);
            _writer.Append(name, arguments);
        }
    }

    /// <summary>Asks the worker to report when a lane has finished what it has now.</summary>
    public GpuSignal AddSignal(GpuOrigin origin)
    {
        lock (_lock)
        {
            Begin(origin);
            _writer.Append("signal", _last);
            return new(origin.Lane, _last);
        }
    }

    public bool HasFinished(GpuSignal signal) => Volatile.Read(ref _finished[signal.Lane]) >= signal.Number;

    public void RecordFinished(GpuSignal signal)
    {
        lock (_lock)
            _finished[signal.Lane] = Math.Max(_finished[signal.Lane], signal.Number);
    }

    /// <summary>Returns the operations as JSON, or null if there are none. The caller holds the worker, and must send them.</summary>
    /// <param name="precedesCall">Whether code follows in the main lane that may use any vector.</param>
    public string? Take(bool precedesCall)
    {
        lock (_lock)
        {
            Select(_origin with { Lane = MainLane });
            if (precedesCall)
            {
                for (var lane = 0; lane < Lanes; lane++)
                    Follow(lane, _lastOfLane[lane]);
                _lastCall = ++_last;
                _lastOfLane[MainLane] = _lastCall;
            }

            return _writer.Take();
        }
    }

    private void Begin(GpuOrigin origin)
    {
        Select(origin);
        _lastOfLane[Lane] = ++_last;
        Follow(MainLane, _lastCall);
    }

    private void Select(GpuOrigin origin)
    {
        if (origin != _origin)
            _writer.Append("lane", origin.Lane, origin.Experiment);
        _origin = origin;
    }

    private void OrderRead(TensorUses uses)
    {
        Follow(uses.Writer, uses.Written);
        uses.Read[Lane] = _last;
    }

    private void OrderWrite(TensorUses uses)
    {
        Follow(uses.Writer, uses.Written);
        for (var lane = 0; lane < Lanes; lane++)
            Follow(lane, uses.Read[lane]);
        uses.Writer = Lane;
        uses.Written = _last;
    }

    // Makes the current lane wait for an operation of another.
    private void Follow(int lane, long operation)
    {
        ref var awaited = ref _awaited[(Lane * Lanes) + lane];
        if (lane == Lane || operation <= _finished[lane] || operation <= awaited)
            return;
        _writer.Append("wait", lane);
        awaited = _lastOfLane[lane];
    }
}

/// <summary>The lane of an operation, and a number for its experiment, which the worker reports if the operation fails.</summary>
internal readonly record struct GpuOrigin(int Lane, int Experiment)
{
    /// <param name="experiment">The experiment's token.</param>
    public GpuOrigin(int lane, CancellationToken experiment)
        : this(lane, experiment.GetHashCode())
    {
    }
}

/// <summary>A place in a lane. Everything before it has finished once the worker reports it.</summary>
internal readonly record struct GpuSignal(int Lane, long Number);

/// <summary>A part of a tensor, as an argument of an operation.</summary>
internal interface IQueuedVector
{
    /// <summary>How the worker finds the numbers: the ID of the tensor, the offset and the length.</summary>
    long[] Name { get; }

    TensorUses Uses { get; }
}

/// <summary>The last operations on a tensor, by their numbers in the <see cref="GpuQueue"/>.</summary>
internal sealed class TensorUses
{
    /// <summary>The lane of the last write.</summary>
    public int Writer { get; set; }

    public long Written { get; set; }

    /// <summary>For each lane, its last read.</summary>
    public long[] Read { get; } = new long[GpuQueue.Lanes];
}

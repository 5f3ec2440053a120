using System.Collections.Concurrent;
using System.Diagnostics;

namespace Starling.Python.Workers;

/// <summary>
/// The processes that hold a task or use a GPU. Each has a copy of a large model, so callers wait for a process instead of starting more.
/// A GPU has one process.
/// </summary>
/// <param name="start">Provides another process, for a GPU or (given null) for the CPU.</param>
internal sealed class ModelWorkers(Func<int?, PythonProcess> start)
{
    private static readonly TimeSpan _recheck = TimeSpan.FromMilliseconds(50);

    // After this time in one call, a CPU worker no longer makes other experiments wait. It may never return.
    private static readonly TimeSpan _longCall = TimeSpan.FromSeconds(10);

    private readonly object _gate = new();
    private readonly List<PythonProcess> _all = [], _idle = [];
    private readonly Dictionary<PythonProcess, (long Since, CancellationToken Borrower)> _loans = [];
    private int _gpuWaiters;

    /// <summary>The most lanes of each model that has run out of memory. This outlasts the worker, which ends then.</summary>
    public ConcurrentDictionary<string, int> LaneLimits { get; } = [];

    /// <inheritdoc cref="IPlugInWorkers.HasFailedGpuAllocation"/>
    public bool HasFailedGpuAllocation
    {
        get
        {
            lock (_gate)
                return _all.Exists(process => process.GpuVectors is { Failures.HasFailedAllocation: true });
        }
    }

    /// <summary>Waits for a process on one of the model's devices. It has the model if any idle one does.</summary>
    /// <param name="model">The model.</param>
    /// <param name="cancellation">The token of the experiment. It ends the wait, and tells experiments apart.</param>
    public PythonProcess Take(PythonModel model, CancellationToken cancellation)
    {
        int?[] places = model.Gpus.Count > 0 ? [.. model.Gpus.Select(gpu => (int?)gpu)] : [null];
        var limit = model.Gpus.Count > 0 ? 1 : model.Workers;
        lock (_gate)
        {
            for (; ; Wait(isForGpu: model.Gpus.Count > 0))
            {
                cancellation.ThrowIfCancellationRequested();
                var vacant = Array.FindIndex(places, place => CountWorkers(place, cancellation) < limit);

                // The last one is probably the caller's previous process, whose loaders have its next batch.
                var process = _idle.FindLast(idle => places.Contains(idle.Gpu) && idle.Model == model)
                    ?? (vacant >= 0 ? null : _idle.Find(idle => places.Contains(idle.Gpu) && idle.MayChangeModel));
                if (process is not null && _idle.Remove(process))
                    return RecordLoan(process, cancellation);
                if (vacant >= 0)
                    return RecordLoan(Start(places[vacant]), cancellation);
            }
        }
    }

    /// <summary>Waits for the process of a GPU, whatever model it has.</summary>
    public PythonProcess Take(int gpu, CancellationToken cancellation)
    {
        lock (_gate)
        {
            for (; ; Wait(isForGpu: true))
            {
                cancellation.ThrowIfCancellationRequested();
                if (_all.Find(process => process.Gpu == gpu) is not { } process)
                    return Start(gpu);
                if (_idle.Remove(process))
                    return process;
            }
        }
    }

    /// <summary>Waits for a particular process, and returns false if it has ended. An idle one is taken despite a cancellation.</summary>
    /// <param name="isPoll">Whether waiting threads go first. Otherwise, a thread that polls would keep taking the process.</param>
    public bool TryTake(PythonProcess process, bool isPoll, CancellationToken cancellation)
    {
        lock (_gate)
        {
            if (isPoll && _gpuWaiters > 0)
                Monitor.Wait(_gate, millisecondsTimeout: 1);
            while (!_idle.Remove(process))
            {
                cancellation.ThrowIfCancellationRequested();
                if (!_all.Contains(process))
                    return false;
                Wait(isForGpu: true);
            }

            return true;
        }
    }

    /// <summary>Takes a process back, or ends it if it is in the middle of a call.</summary>
    public void Return(PythonProcess process)
    {
        lock (_gate)
        {
            _loans.Remove(process);
            if (process.IsReusable)
            {
                _idle.Add(process);
            }
            else
            {
                _all.Remove(process);
                process.Dispose();
            }

            Monitor.PulseAll(_gate);
        }
    }

    /// <summary>Ends the idle processes that match a condition, and returns whether no matching one is left.</summary>
    public bool EndIdle(Predicate<PythonProcess> condition)
    {
        lock (_gate)
        {
            foreach (var process in _idle.FindAll(condition))
            {
                _idle.Remove(process);
                _all.Remove(process);
                process.Dispose();
            }

            return !_all.Exists(condition);
        }
    }

    private void Wait(bool isForGpu)
    {
        var count = isForGpu ? 1 : 0;
        _gpuWaiters += count;
        Monitor.Wait(_gate, _recheck);
        _gpuWaiters -= count;
    }

    private int CountWorkers(int? gpu, CancellationToken borrower) =>
        _all.Count(process => process.Gpu == gpu && !IsHeldUpByAnother(process, borrower));

    // A worker that is still creating its model is worth waiting for, because the seeds of a study share a large model.
    private bool IsHeldUpByAnother(PythonProcess process, CancellationToken borrower) =>
        process is { Gpu: null, Model: not null }
        && _loans.TryGetValue(process, out var loan)
        && loan.Borrower != borrower
        && Stopwatch.GetElapsedTime(Math.Max(loan.Since, process.LastAnswer)) > _longCall;

    private PythonProcess RecordLoan(PythonProcess process, CancellationToken borrower)
    {
        _loans[process] = (Stopwatch.GetTimestamp(), borrower);
        return process;
    }

    private PythonProcess Start(int? gpu)
    {
        _all.Add(start(gpu));
        return _all[^1];
    }
}

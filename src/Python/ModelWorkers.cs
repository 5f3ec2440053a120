namespace Starling.Python;

/// <summary>
/// The processes that hold a task or use a GPU. Each has a copy of a large model, so callers wait for a process instead of starting more.
/// A GPU has one process.
/// </summary>
/// <param name="start">Provides another process, for a GPU or (given null) for the CPU.</param>
internal sealed class ModelWorkers(Func<int?, PythonProcess> start) : IDisposable
{
    private static readonly TimeSpan _recheck = TimeSpan.FromMilliseconds(50);

    private readonly object _gate = new();
    private readonly List<PythonProcess> _all = [], _idle = [];

    /// <summary>Waits for a process on one of the model's devices. It has the model if any idle one does.</summary>
    public PythonProcess Take(PythonModel model)
    {
        int?[] places = model.Gpus.Count > 0 ? [.. model.Gpus.Select(gpu => (int?)gpu)] : [null];
        var limit = model.Gpus.Count > 0 ? 1 : model.Workers;
        lock (_gate)
        {
            for (; ; Monitor.Wait(_gate, _recheck))
            {
                var vacant = Array.FindIndex(places, place => _all.Count(process => process.Gpu == place) < limit);
                var process = _idle.Find(idle => places.Contains(idle.Gpu) && idle.Model == model)
                    ?? (vacant >= 0 ? null : _idle.Find(idle => places.Contains(idle.Gpu) && idle.MayChangeModel));
                if (process is not null && _idle.Remove(process))
                    return process;
                if (vacant >= 0)
                    return Start(places[vacant]);
            }
        }
    }

    /// <summary>Waits for the process of a GPU, whatever model it has.</summary>
    public PythonProcess Take(int gpu)
    {
        lock (_gate)
        {
            for (; ; Monitor.Wait(_gate))
            {
                if (_all.Find(process => process.Gpu == gpu) is not { } process)
                    return Start(gpu);
                if (_idle.Remove(process))
                    return process;
            }
        }
    }

    /// <summary>Takes a process back, or ends it if it is in the middle of a call.</summary>
    public void Return(PythonProcess process)
    {
        lock (_gate)
        {
            if (process.IsIdle)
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

    public void Dispose() => _idle.ForEach(process => process.Dispose());

    private PythonProcess Start(int? gpu)
    {
        _all.Add(start(gpu));
        return _all[^1];
    }
}

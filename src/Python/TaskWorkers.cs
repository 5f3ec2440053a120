namespace Starling.Python;

/// <summary>
/// The processes that hold a task's model. Each has a copy of its frozen tensors, so callers wait for a process instead of starting more.
/// </summary>
/// <param name="start">Provides another process.</param>
internal sealed class TaskWorkers(Func<PythonProcess> start) : IDisposable
{
    private readonly object _gate = new();
    private readonly List<PythonProcess> _idle = [];
    private int _count;

    /// <summary>Waits for a process. It has the model if any idle one does.</summary>
    public PythonProcess Take(PythonModel model)
    {
        lock (_gate)
        {
            for (; ; Monitor.Wait(_gate, TimeSpan.FromMilliseconds(50)))
            {
                var process = _idle.Find(idle => idle.Model == model)
                    ?? (_count < model.Workers ? null : _idle.Find(idle => idle.MayChangeModel));
                if (process is not null && _idle.Remove(process))
                    return process;
                if (_count >= model.Workers)
                    continue;
                process = start();
                _count++;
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
                _count--;
                process.Dispose();
            }

            Monitor.PulseAll(_gate);
        }
    }

    public void Dispose() => _idle.ForEach(process => process.Dispose());
}

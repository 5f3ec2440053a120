namespace Starling.Python.Workers;

/// <summary>
/// The worker that creates the initial values of translated modules. It runs PyTorch without vector instructions, because seeded
/// initialisers give other bits with them. Thread-safe.
/// </summary>
/// <param name="start">Starts its process.</param>
internal sealed class PortableWorker(Func<PythonProcess> start)
{
    private readonly Lock _lock = new();
    private PythonProcess? _process;

    /// <summary>Waits for the worker, and does something with it.</summary>
    /// <exception cref="StarlingException">The user's code failed, or the process ended.</exception>
    public void Use(Action<PythonProcess> work)
    {
        lock (_lock)
        {
            try
            {
                work(_process ??= start());
            }
            finally
            {
                if (_process is { IsReusable: false })
                    End();
            }
        }
    }

    /// <summary>Ends the process, unless it is at work. The next use starts another one.</summary>
    public void EndIfIdle()
    {
        if (!_lock.TryEnter())
            return;
        try
        {
            End();
        }
        finally
        {
            _lock.Exit();
        }
    }

    private void End()
    {
        _process?.Dispose();
        _process = null;
    }
}

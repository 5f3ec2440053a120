namespace Starling.Python.Workers;

/// <summary>
/// Lets the engine call the worker whose request it is serving. That may be the only worker with the model, so waiting for another one
/// would never end.
/// </summary>
internal static class NestedCalls
{
    [ThreadStatic]
    private static PythonProcess? _waiting;

    /// <summary>Runs code that holds a worker, and offers that worker to this thread meanwhile.</summary>
    public static void Allow(PythonProcess process, Action serve)
    {
        var outer = _waiting;
        _waiting = process;
        try
        {
            serve();
        }
        finally
        {
            _waiting = outer;
        }
    }

    /// <summary>Returns the worker that is waiting for this thread, if it has the model or none is needed.</summary>
    public static PythonProcess? FindWorker(PythonModel? model) => model is null || _waiting?.Model == model ? _waiting : null;
}

using System.Globalization;
using System.Text.Json;

namespace Starling.Python.Workers;

/// <summary>
/// Decides what each experiment is told when the worker that has its vectors ends. The experiment that caused it fails, or it would be
/// repeated without end, unless it can continue with fewer lanes. A server reloads the others. Thread-safe.
/// </summary>
/// <param name="process">The worker.</param>
/// <param name="lanes">Its lanes.</param>
internal sealed class GpuFailures(PythonProcess process, WorkerLanes lanes)
{
    private const string Ended =
        "The Python worker that kept this run's vectors on its GPU has ended. Resume the run to continue from its last checkpoint.";

    private volatile StarlingException? _cause;
    private int? _culprit;

    /// <summary>Whether the GPU has ever been too full for an allocation. That may affect all later results of the worker.</summary>
    public bool HasFailedAllocation { get; private set; }

    /// <summary>Whether it is known why the worker has ended.</summary>
    public bool HasCause => _cause is not null;

    /// <summary>Reads the findings of an answer.</summary>
    public void Notice(JsonElement findings)
    {
        foreach (var finding in findings.EnumerateArray())
        {
            if (finding[0].ValueEquals("failed_allocation"))
                HasFailedAllocation = true;
            else if (finding[0].ValueEquals("operations_failed"))
                _culprit = int.Parse(finding[1].GetString()!, CultureInfo.InvariantCulture);
        }
    }

    /// <summary>Returns what to throw for the error of a call. Its message may have operations of another experiment.</summary>
    public Exception Explain(StarlingException failure) => _culprit is null ? failure : RecordEnd(failure, process.LastBorrower);

    /// <summary>Retires the worker, because it has not executed its whole queue, and returns what the caller must throw.</summary>
    /// <param name="cause">The error.</param>
    /// <param name="experiment">The token of the experiment that holds the worker.</param>
    public Exception RecordEnd(StarlingException cause, CancellationToken experiment)
    {
        _culprit ??= NumberOf(experiment);
        _cause ??= cause;
        process.Retire();
        return ReportLoss(experiment);
    }

    /// <summary>Kills the worker, because a kernel of a cancelled experiment does not end.</summary>
    public void KillOverdue(CancellationToken experiment)
    {
        _culprit ??= NumberOf(experiment);
        process.OnOverdue?.Invoke();
        process.Kill();
    }

    /// <summary>Returns what an experiment must throw when it finds that the worker has ended.</summary>
    public Exception ReportLoss(CancellationToken experiment)
    {
        if (experiment.IsCancellationRequested)
            return new OperationCanceledException(experiment);
        var isCulprit = NumberOf(experiment) == (_culprit ?? NumberOf(process.LastBorrower));
        var hasFewerLanes = HasFailedAllocation && lanes.FindPool(experiment)?.TryHalve() == true;
        if ((hasFewerLanes || !isCulprit) && process.OnVectorsLost?.Invoke(experiment) == true)
            return new OperationCanceledException("The Python worker of the GPU has ended; the round will be repeated.");
        if (hasFewerLanes)
            return new TooManyLanesException();

        // Every thread reports the cause, whichever of them was sending.
        return new StarlingException(_cause?.Message ?? Ended) { PythonType = _cause?.PythonType };
    }

    private static int NumberOf(CancellationToken experiment) => new GpuOrigin(GpuQueue.MainLane, experiment).Experiment;
}

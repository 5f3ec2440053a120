namespace Starling.Runs.Studies.Execution;

/// <summary>Executes the runs of a study on a server.</summary>
internal interface IRemoteRuns
{
    /// <summary>How many runs the server trains at a time, or null if it does not say.</summary>
    int? Places { get; }

    /// <summary>Finds out what <see cref="Run"/> would do, without submitting anything.</summary>
    RunNeed Assess(Experiment experiment, KnownRuns known, CancellationToken cancellation);

    /// <summary>Runs an experiment to its end, unless the study's directory has it already.</summary>
    /// <returns>The run directory, or null if it must run in this process.</returns>
    string? Run(Experiment experiment, KnownRuns known, IRemoteRunObserver observer, CancellationToken cancellation);

    /// <summary>Cancels an unfinished run that was submitted for an experiment, if its settings or inputs have changed since.</summary>
    void CancelIfOutdated(Experiment experiment, string id, CancellationToken cancellation);

    /// <summary>Says what limits the runs that were kept or received so far, one sentence each.</summary>
    IReadOnlyList<string> ListWarnings();
}

/// <summary>Follows a run of a study that a server trains.</summary>
internal interface IRemoteRunObserver : IRunObserver
{
    /// <summary>Receives the server's id of the run.</summary>
    void ReportId(string id);

    /// <summary>Receives a few words on where the run is, such as "queued" or "on gpu-2", or none.</summary>
    void ReportLocation(string location);

    /// <summary>Receives the server's explanation for a run whose directory will say that it has diverged.</summary>
    void ReportDivergence(string message);
}

/// <summary>A run has failed on the server, and its reason has been reported. The server can still train the other arms.</summary>
internal sealed class RemoteRunFailedException(string id, string reason) : StarlingException($"Experiment {id} has failed on the server.")
{
    /// <summary>The server's message.</summary>
    public string Reason => reason;
}

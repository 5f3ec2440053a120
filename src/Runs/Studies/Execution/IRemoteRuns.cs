namespace Starling.Runs.Studies.Execution;

/// <summary>Executes the runs of a study on a server.</summary>
internal interface IRemoteRuns
{
    /// <summary>Finds out what <see cref="Run"/> would do, without submitting anything.</summary>
    RunNeed Assess(Experiment experiment, KnownRuns known, CancellationToken cancellation);

    /// <summary>Runs an experiment to its end, unless the study's directory has it already.</summary>
    /// <returns>The run directory, or null if it must run in this process. A server sends no directory for a diverged run.</returns>
    string? Run(Experiment experiment, KnownRuns known, IRunObserver observer, CancellationToken cancellation);

    /// <summary>Says what limits the runs that were kept or received so far, one sentence each.</summary>
    IReadOnlyList<string> ListWarnings();
}

namespace Starling.Server.Grains;

/// <summary>
/// What an <see cref="AggregatorGrain"/> is doing, as drawn in docs/concepts/architecture.md. Each transition creates a new object,
/// so work that resumes after an await can tell by comparing references whether a call has interrupted it.
/// </summary>
internal abstract class AggregatorState
{
    /// <summary>No run is in memory. The next step loads it if the experiment is active.</summary>
    public sealed class Unloaded : AggregatorState;

    /// <summary>The run is being read from storage, and rolled back if it is damaged.</summary>
    public sealed class Loading : AggregatorState;

    /// <summary>Rounds are being run, committed or published.</summary>
    public sealed class Running(CommittedRun run, RunCommits commits) : AggregatorState
    {
        public CommittedRun Run => run;

        public RunCommits Commits => commits;

        /// <summary>Cancels the round in progress. Null between rounds.</summary>
        public Action? CancelRound { get; set; }

        /// <summary>The timestamp at which the experiment was last known to be active.</summary>
        public long LastPoll { get; set; }
    }

    /// <summary>Finished rounds are being committed for a cancellation or a silo's stop, and no further round may start.</summary>
    public sealed class Pausing(Task committing, TimeProvider time) : AggregatorState
    {
        // Whoever has asked for a commit is about to cancel the experiment, or to stop a silo.
        private static readonly TimeSpan _pauseAfterCommit = TimeSpan.FromSeconds(3);

        private readonly Task _end = PauseAfter(committing, time);

        public bool IsOver => _end.IsCompleted;

        private static async Task PauseAfter(Task committing, TimeProvider time)
        {
            await committing;
            await Task.Delay(_pauseAfterCommit, time);
        }
    }

    /// <summary>The experiment was cancelled or has failed, and the dashboard still needs the views of its last round.</summary>
    public sealed class Abandoned(LoadedExperiment experiment) : AggregatorState
    {
        public LoadedExperiment Experiment => experiment;
    }

    /// <summary>Orleans has ended this activation. No state follows.</summary>
    public sealed class Deactivated : AggregatorState;
}

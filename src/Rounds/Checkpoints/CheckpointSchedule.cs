using Starling.Experiments.Schema;

namespace Starling.Rounds.Checkpoints;

/// <summary>
/// Decides when a run in one process writes a checkpoint. With the default <c>checkpoint_seconds</c>, the interval grows with the size of
/// the states, as that of a server's commits does. Any other value is the interval itself.
/// </summary>
internal sealed class CheckpointSchedule(RunSetup setup, TimeProvider time)
{
    private readonly CommitPolicy _policy = new();
    private readonly double _leastSeconds = setup.Experiment.Output.CheckpointSeconds;
    private readonly long _serverState = MemoryEstimate.Of(setup).ServerState;
    private readonly CommitInterval _interval = new(time);

    /// <summary>Whether a checkpoint follows round 1, which reveals at once if the disk cannot store one.</summary>
    public bool SavesFirstRound => !FollowsCost || !_policy.HasLargeRounds(setup);

    private bool FollowsCost => _leastSeconds == ExperimentSchema.DefaultCheckpointSeconds;

    /// <summary>Returns the time between checkpoints of so many bytes if rounds are short, in seconds.</summary>
    public double EstimateInterval(long bytes) =>
        FollowsCost ? Math.Max(_leastSeconds, CommitPolicy.ChooseInterval(bytes, records: 1).TotalSeconds) : _leastSeconds;

    /// <summary>Returns whether a checkpoint must follow a round. Call it once for each round.</summary>
    /// <param name="changedBytes">The size of the client or node states that have changed since the last checkpoint.</param>
    public bool IsDueAfter(RoundRecord record, long changedBytes)
    {
        _interval.AddRound(record);
        if (record.Round == 1 && SavesFirstRound)
            return true;
        var unsaved = _interval.Elapsed;
        if (unsaved.TotalSeconds < _leastSeconds)
            return false;
        return !FollowsCost || _policy.IsDue(unsaved, _interval.LongestRound, _serverState + changedBytes, records: 1);
    }

    public void RestartInterval() => _interval.StartNext();
}

namespace Starling.Rounds.Checkpoints;

/// <summary>Tracks the work since the last checkpoint or commit. Not thread-safe.</summary>
internal sealed class CommitInterval(TimeProvider time)
{
    private long _start = time.GetTimestamp();
    private double _longestSeconds;
    private double _previousLongestSeconds;

    public TimeSpan Elapsed => time.GetElapsedTime(_start);

    /// <summary>The longest round of this interval and the previous one. Older rounds may have included a suspension.</summary>
    public TimeSpan LongestRound => TimeSpan.FromSeconds(Math.Max(_longestSeconds, _previousLongestSeconds));

    public void AddRound(RoundRecord record) => _longestSeconds = Math.Max(_longestSeconds, record.WallSeconds + record.EvaluationSeconds);

    public void StartNext()
    {
        _start = time.GetTimestamp();
        _previousLongestSeconds = _longestSeconds;
        _longestSeconds = 0;
    }
}

namespace Starling.Experiments.Setup;

/// <summary>Decides how often a server stores the states of an experiment.</summary>
internal static class CommitPolicy
{
    private const long LargeRoundBytes = 16_000_000;

    // On a disk of this speed, commits take about 3 % of the time.
    private const double BytesPerSecond = 100e6;
    private const double SecondsPerRecord = 1e-3;
    private const int WorkPerWrite = 30;

    // A crash costs at most five minutes, of which one is left for the commit itself.
    private static readonly TimeSpan _longestInterval = TimeSpan.FromMinutes(4);

    /// <summary>Whether rounds are committed in groups, because their states are large and a lost round can be recomputed.</summary>
    public static bool DefersCommits(RunSetup setup) =>
        !setup.HasExternalClients && MemoryEstimate.Of(setup).ChangedPerRound >= LargeRoundBytes;

    /// <summary>Whether to commit the finished rounds before the next one starts.</summary>
    /// <param name="uncommitted">The time since the last commit.</param>
    /// <param name="longestRound">The duration of the longest round so far.</param>
    /// <param name="bytes">The size of the states to write.</param>
    /// <param name="records">Their number.</param>
    public static bool IsDue(TimeSpan uncommitted, TimeSpan longestRound, long bytes, int records)
    {
        var writeSeconds = (bytes / BytesPerSecond) + (records * SecondsPerRecord);
        return uncommitted.TotalSeconds >= WorkPerWrite * writeSeconds || uncommitted + longestRound >= _longestInterval;
    }
}

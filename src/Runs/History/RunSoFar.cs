namespace Starling.Runs.History;

/// <summary>The rounds of a run so far and what came of them, from which its files and pictures are made.</summary>
/// <param name="Setup">The experiment.</param>
/// <param name="Models">The parameters after the last round.</param>
/// <param name="Records">The rounds, at least one where pictures are made.</param>
/// <param name="Totals">What each client has done.</param>
/// <param name="Participants">Who took part in a round, 1-based.</param>
/// <param name="Schedule">What clients did in simulated or real time; null where there is none.</param>
internal sealed record RunSoFar(
    RunSetup Setup, IModels Models, IReadOnlyList<RoundRecord> Records, ClientTotals Totals, Func<int, int[]> Participants,
    ClientSchedule? Schedule)
{
    /// <summary>The times of external clients, or null if they were not measured.</summary>
    internal RealTimes? RealTimes { get; init; }

    /// <inheritdoc cref="RoundEngine.NodeClocks"/>
    internal Func<int, long>? NodeClocks { get; init; }

    /// <summary>Returns the real or simulated timeline of the first rounds, or null if the run has none.</summary>
    internal Timeline? CreateTimeline(int rounds) => RealTimes?.CreateTimeline() ?? Timeline.Create(Setup, rounds, ListDispatched);

    /// <summary>Returns the clients that a selection by loss chose in a round, including those whose updates did not arrive.</summary>
    internal int[] ListDispatched(int round) => Schedule?.Dispatched?[round - 1] ?? Participants(round);
}

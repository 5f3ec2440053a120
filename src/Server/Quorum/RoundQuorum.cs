namespace Starling.Server.Quorum;

/// <summary>
/// Decides whether a sampled round with too few replies is committed without participants, so that absent clients do not stall the
/// others. The sample is never drawn again, because selection must depend on the seed alone. Use it only within the aggregator's turns.
/// </summary>
internal sealed class RoundQuorum(LoadedExperiment experiment, IGrainFactory grains, TimeProvider time)
{
    // These were connected but did not reply. If they counted as available, a bug at all sites would skip every round.
    private readonly HashSet<int> _failing = [];
    private long _roundBegun;
    private long? _lastShortage;

    /// <summary>Returns how many of the selected clients must reply.</summary>
    public int CountNeeded(int selected) =>
        experiment.Setup.NeedsFullParticipation ? selected : Math.Min(experiment.Setup.Experiment.Federation.MinClients, selected);

    public void BeginRound() => _roundBegun = time.GetTimestamp();

    public void NoteReplies(IEnumerable<BlockResult> blocks) =>
        _failing.ExceptWith(blocks.SelectMany(block => block.Results).Select(result => result.Client));

    /// <param name="selected">The number of clients that the round selected.</param>
    /// <param name="needed">The number of replies that it needs.</param>
    public async Task<bool> MaySkipRound(int selected, int needed, DroppedClient[] dropped)
    {
        var setup = experiment.Setup;
        if (setup.NeedsFullParticipation || selected == setup.Clients)
            return false;
        var connected = await grains.FindConnected(experiment.Id, await Task.Run(experiment.Sites.ListJoined), setup.IsGossip);
        int[] failed = [.. dropped.Select(one => one.Client).Where(connected.Contains)];

        // A client that has just connected, or failed early, can try again until the deadline.
        if (failed.Length > 0 && !HasDeadlinePassed(_roundBegun))
            return false;
        _failing.IntersectWith(connected);
        _failing.UnionWith(failed);
        var simulated = setup.Experiment.SecureAggregation is null ? setup.SimulatedClients : 0;
        if (simulated + connected.Count - _failing.Count < Math.Max(needed, setup.Experiment.Federation.MinClients))
        {
            _lastShortage = time.GetTimestamp();
            return false;
        }

        // Clients return one by one after an outage, and the first must not use up the rounds of the others.
        return _lastShortage is not { } shortage || HasDeadlinePassed(shortage);
    }

    private bool HasDeadlinePassed(long since) =>
        time.GetElapsedTime(since).TotalSeconds >= experiment.Setup.Experiment.Federation.RoundDeadlineSeconds;
}

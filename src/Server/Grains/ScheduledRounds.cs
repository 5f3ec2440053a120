namespace Starling.Server.Grains;

/// <summary>Runs rounds whose clients are dispatched individually. Use it only within the aggregator's turns.</summary>
internal sealed class ScheduledRounds(Dispatcher dispatcher, IGrainFactory grains, Parcels parcels, Waiting waiting)
{
    private readonly List<ClientResult> _finished = [];

    /// <summary>Whether to check for lost dispatches during the next wait for a result.</summary>
    public bool IsCheckDue { get; set; } = true;

    /// <summary>Whether there are results that the schedule has not processed yet.</summary>
    public bool HasResults => _finished.Count > 0;

    /// <returns>Whether the result belongs to the client's latest dispatch.</returns>
    public async Task<bool> Receive(ClientResult result)
    {
        if (!await dispatcher.Receive(result, parcels))
            return false;
        if (result.Failure?.Kind == FailureKind.Interrupted)
            dispatcher.Forget(result.Client);
        else
            _finished.Add(result);
        return true;
    }

    /// <summary>Advances to the next aggregation, stopping early if a client's result is missing or is a failure.</summary>
    /// <param name="isCurrent">Returns whether this run is still the current one.</param>
    /// <returns>The sums of the aggregation, or null.</returns>
    public async Task<BlockResult[]?> Advance(CommittedRun run, ScheduledState scheduled, Func<bool> isCurrent)
    {
        _finished.ForEach(scheduled.Add);
        _finished.Clear();
        var (aggregation, setup) = (await Task.Run(scheduled.Next), run.Experiment.Setup);
        if (!isCurrent() || scheduled.Failure is not null)
            return null;
        await dispatcher.Drop(scheduled.TakeAbandoned());
        await dispatcher.Send(setup, scheduled.TakeBegun());
        if (aggregation is not null && await scheduled.Sum(aggregation, reply => reply.Read(grains, parcels)) is { } sums)
            return sums;
        if (!HasResults && IsCheckDue)
        {
            IsCheckDue = false;
            await dispatcher.Send(setup, await dispatcher.Lost(setup, [.. scheduled.AtWork]));
            if (setup.HasExternalClients)
                waiting.For(run.NextRound, await dispatcher.Awaited(scheduled.AtWork), needed: 1);
        }

        return null;
    }
}

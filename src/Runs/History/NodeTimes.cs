using Starling.Timing.Clients;

namespace Starling.Runs.History;

/// <summary>How the nodes of a decentralised run have spent their simulated time, in nanoseconds.</summary>
/// <param name="Compute">The time of each node's local training, shape (N).</param>
/// <param name="Clock">Each node's own clock at the end, shape (N).</param>
internal sealed record NodeTimes(long[] Compute, long[] Clock)
{
    /// <summary>Returns the totals, or null if time is not simulated. They are recomputed, because no checkpoint has them.</summary>
    public static NodeTimes? Collect(RunSoFar run)
    {
        if (run is not { RealTimes: null, Setup: { IsGossip: true, Time: { IsReal: false, Times: { } times } } })
            return null;
        var totals = new NodeTimes(new long[run.Setup.Clients], new long[run.Setup.Clients]);
        if (run.Setup.NewExchanges is { } createSchedule)
            totals.AddEvents(createSchedule(), run.Records.Count, times);
        else if (run.NodeClocks is { } readClock)
            totals.AddRounds(run, readClock, times);
        else
            return null;
        return totals;
    }

    private void AddRounds(RunSoFar run, Func<int, long> readClock, ClientTimes times)
    {
        for (var round = 1; round <= run.Records.Count; round++)
        {
            foreach (var node in run.Participants(round))
                Compute[node] += times.OfWork(node, round - 1);
        }

        for (var node = 0; node < Clock.Length; node++)
            Clock[node] = readClock(node);
    }

    // An asynchronous node's clock is at the end of its last step.
    private void AddEvents(ExchangeSchedule schedule, int rounds, ClientTimes times)
    {
        foreach (var step in Enumerable.Range(1, rounds).SelectMany(schedule.EventsOf))
        {
            Compute[step.Node] += times.OfWork(step.Node, step.Step - 1);
            Clock[step.Node] = step.Time;
        }
    }
}

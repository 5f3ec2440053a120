namespace Starling.Server.Assignments;

/// <summary>
/// The local work of an experiment whose clients are all simulated: each silo gets one <see cref="Assignment"/> in a round, and this
/// one does that of a silo that fails to. One round at a time, outside the turns of grains.
/// </summary>
internal sealed class AssignedRounds(RunSetup setup, SiloResources silo, IGrainFactory grains, ILogger log)
{
    // A silo is asked so often whether it is still at work. At the first "no" its answer may be under way.
    private static readonly TimeSpan _interval = TimeSpan.FromSeconds(1);
    private const int MostMissed = 2;

    private readonly Placement _placement = new(silo.Cluster.Here, keepsRanges: setup.Federated.KeepsClientState);
    private readonly int _blocks = new Blocks(setup.Clients).Count;

    /// <summary>Whether an experiment's next round may be done this way.</summary>
    public static bool CanDo(RunSetup setup, ClusterView cluster) =>
        setup is { IsGossip: false, HasExternalClients: false } && cluster.AllKnow(typeof(IAssignmentGrain));

    /// <summary>Has the participants of a round work.</summary>
    /// <param name="message">The broadcast; recycled.</param>
    /// <param name="orders">One per block that has participants, ascending.</param>
    /// <returns>One result per <see cref="Branch"/>.</returns>
    public async Task<BlockResult[]> Do(BroadcastMessage message, BlockOrder[] orders, CancellationToken cancellation)
    {
        Payload.Join(message.Payloads, isDirect: true);
        var work = new Work[_blocks];
        foreach (var order in orders)
            work[order.Block] = WorkOf(order.Participants);

        // The other silos first: their orders leave before this one's threads take its cores.
        var assignments = await Task.WhenAll(_placement.Divide(work, silo.Cluster.Silos).GroupBy(branch => branch.Silo)
            .OrderBy(branches => branches.Key == silo.Cluster.Here)
            .Select(branches => Do(branches.Key, new(message, [.. branches.Select(branch => OrderOf(branch, orders))]), cancellation)));
        Array.ForEach(assignments, Learn);

        // An order that got no answer may still wait to be sent.
        if (!Array.Exists(assignments, assignment => assignment.HasFailed))
            message.ToBroadcast().Recycle();
        return [.. assignments.SelectMany(assignment => assignment.Result.Branches)];
    }

    private static BlockOrder OrderOf(Branch branch, BlockOrder[] orders)
    {
        var blocks = Array.FindAll(orders, order => order.Block >= branch.First && order.Block < branch.First + branch.Count);
        return blocks[0] with { Participants = [.. blocks.SelectMany(block => block.Participants)] };
    }

    // With a number of steps, all clients have the same work. One without samples has some, too.
    private Work WorkOf(IEnumerable<Participant> participants) => participants
        .Select(who => setup.Experiment.Local.Epochs is null ? 1L : setup.Data.Partition.Count(who.Client) + 1L)
        .Aggregate(default(Work), (sum, samples) => sum + new Work(samples, samples));

    private void Learn(Done assignment)
    {
        var (pace, result) = (_placement.Pace(assignment.Silo), assignment.Result);
        var work = WorkOf(assignment.Order.Blocks.SelectMany(branch => branch.Participants));
        if (assignment.HasFailed)
            pace.Failed();
        else
            pace.Measured(work, result.Threads, result.WorkSeconds, assignment.MessageSeconds / (1 + result.Branches.Length));
    }

    private async Task<Done> Do(string at, SiloOrder order, CancellationToken cancellation)
    {
        var isHere = at == silo.Cluster.Here;
        try
        {
            var begin = silo.Time.GetTimestamp();
            if (!isHere && await Decoded(await Ask(grains.GetGrain<IAssignmentGrain>(at), order, cancellation)) is var result)
                return new(at, order, result, Math.Max(0, silo.Time.GetElapsedTime(begin).TotalSeconds - result.Seconds), false);
        }
        catch (Exception e) when (!cancellation.IsCancellationRequested)
        {
            log.AssignmentTakenOver(order.Blocks[0].At.Experiment, order.Message!.Round, at, e.Message);
        }

        return new(at, order, await Assignment.Do(order, silo, cancellation), 0, HasFailed: !isHere);
    }

    // A connection that breaks may take the order or the answer along, while both silos live.
    private async Task<AssignmentResult> Ask(IAssignmentGrain grain, SiloOrder order, CancellationToken cancellation)
    {
        var answer = grain.Do(order);
        answer.Ignore();
        for (var missed = 0; missed < MostMissed; missed = await grain.IsAt(order.Blocks[0].At) ? 0 : missed + 1)
        {
            await ((Task)answer).WaitAsync(_interval, silo.Time, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (answer.IsCompleted)
                return await answer;
            cancellation.ThrowIfCancellationRequested();
        }

        return answer.IsCompleted ? await answer : throw new OrleansException("Its order or its answer was lost.");
    }

    private async Task<AssignmentResult> Decoded(AssignmentResult result)
    {
        var (codec, branches) = (setup.Federated.Sums, result.Branches.ToArray());
        foreach (var (number, sum) in result.Sums!.Index())
        {
            if (sum is null)
                continue;
            await silo.Parcels.Open(sum);
            branches[number] = branches[number] with { Sum = new(codec, codec.Decode(sum.Buffer)) };
            sum.Buffer.Recycle();
        }

        return result with { Branches = branches };
    }

    /// <param name="MessageSeconds">What the order and the answer took.</param>
    /// <param name="HasFailed">Whether this silo did it in place of the other.</param>
    private sealed record Done(string Silo, SiloOrder Order, AssignmentResult Result, double MessageSeconds, bool HasFailed);
}

namespace Starling.Server.Assignments;

[SiloPlacement]
[Reentrant]
internal sealed class AssignmentGrain(SiloResources silo) : Grain, IAssignmentGrain
{
    // Null while the broadcast or the experiment is not here.
    private readonly Dictionary<RoundAddress, Backlog?> _atWork = [];

    // The sums of the round that was answered last. They are recycled at its experiment's next round, which shows that they have arrived.
    private (RoundAddress At, Payload?[] Sums)? _sent;

    public async Task<AssignmentResult> Do(SiloRequest order)
    {
        var at = order.Blocks[0].At;
        if (_sent is var (last, sums) && last.Experiment == at.Experiment && last.Round < at.Round)
            Array.ForEach(sums, sum => sum?.Buffer.Recycle());
        _sent = _sent?.At == at ? _sent : null;
        _atWork[at] = null;
        try
        {
            await silo.Transfers.Open(order.Message!.Payloads);
            var (begin, experiment) = (silo.Time.GetTimestamp(), await silo.LoadAsync(at.Experiment));
            var assignment = new Assignment(order, experiment, silo);
            _atWork[at] = assignment.Backlog;
            var result = await Task.Run(() => Encoded(assignment, order.Message, experiment));

            // Those of a large model are held until they have been fetched, and no longer.
            _sent = experiment.IsLarge ? null : (at, [.. _sent?.At == at ? _sent.Value.Sums : [], .. result.Sums!]);
            return result with { Seconds = silo.Time.GetElapsedTime(begin).TotalSeconds };
        }
        finally
        {
            _atWork.Remove(at);
        }
    }

    public Task<bool> IsAt(RoundAddress round) => Task.FromResult(_atWork.ContainsKey(round));

    public Task<int[]> HandOver(RoundAddress round, Speed to) => Task.FromResult(_atWork.GetValueOrDefault(round)?.HandOver(to) ?? []);

    private static async Task<AssignmentResult> Encoded(Assignment assignment, BroadcastMessage message, LoadedExperiment experiment)
    {
        var codec = experiment.Setup.Federated.Sums;
        var result = await assignment.Do(isShared: true, experiment.Unloaded);

        // This silo stops, or does not reach the database: the aggregator's then does the assignment itself.
        var failures = result.Branches.SelectMany(branch => branch.Failures).Select(client => client.Failure!);
        if (failures.FirstOrDefault(failure => failure.Kind == FailureKind.Interrupted) is { } interruption)
            throw new OrleansException(interruption.Reason);
        message.ToBroadcast().Recycle();
        var sums = Array.ConvertAll(result.Branches, branch => branch.Sum is { } sum ? Encoded(sum.Take(codec), codec) : null);
        Payload.Join(sums);
        return result with { Branches = Array.ConvertAll(result.Branches, branch => branch with { Sum = null }), Sums = sums };
    }

    private static Payload Encoded(object sum, StateCodec codec)
    {
        var encoded = codec.Encode(sum);
        codec.Recycle(sum);
        return new(encoded);
    }
}

/// <summary>Does the assignments that aggregators of other silos give to this one. Key: the silo's address.</summary>
[Alias("starling.IAssignmentGrain")]
internal interface IAssignmentGrain : IGrainWithStringKey
{
    /// <summary>Does an <see cref="Assignment"/>, however long it takes: who waits asks <see cref="IsAt"/> meanwhile.</summary>
    [Alias("Do")]
    [ResponseTimeout("20.00:00:00")]
    Task<AssignmentResult> Do(SiloRequest order);

    /// <summary>Whether it is working on its assignment in a round.</summary>
    [Alias("IsAt")]
    Task<bool> IsAt(RoundAddress round);

    /// <summary>Gives up blocks of its assignment in a round, as <see cref="Backlog.HandOver"/> does; none if it has not begun.</summary>
    /// <param name="to">What the silo that is done can do.</param>
    [Alias("HandOver")]
    Task<int[]> HandOver(RoundAddress round, Speed to);
}

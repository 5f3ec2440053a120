namespace Starling.Server.Assignments;

[SiloPlacement]
[Reentrant]
internal sealed class AssignmentGrain(SiloResources silo, IHostApplicationLifetime lifetime) : Grain, IAssignmentGrain
{
    private readonly HashSet<RoundAddress> _atWork = [];

    // The sums that were sent last. They are recycled at their experiment's next order, which shows that they have arrived.
    private (RoundAddress At, Payload?[] Sums)? _sent;

    public async Task<AssignmentResult> Do(SiloOrder order)
    {
        var at = order.Blocks[0].At;
        if (_sent is var (last, sums) && last.Experiment == at.Experiment && last.Round < at.Round)
            Array.ForEach(sums, sum => sum?.Buffer.Recycle());
        _sent = null;
        _atWork.Add(at);
        try
        {
            var result = await Task.Run(() => Encoded(order, at.Experiment));

            // A parcel is held until it has been fetched, and no longer.
            _sent = silo.Parcels.IsTooMuch(Payload.LengthOf(result.Sums)) ? null : (at, result.Sums!);
            return result;
        }
        finally
        {
            _atWork.Remove(at);
        }
    }

    public Task<bool> IsAt(RoundAddress round) => Task.FromResult(_atWork.Contains(round));

    private async Task<AssignmentResult> Encoded(SiloOrder order, string id)
    {
        await silo.Parcels.Open(order.Message!.Payloads);
        var begin = silo.Time.GetTimestamp();
        var result = await Assignment.Do(order, silo, lifetime.ApplicationStopping);

        // This silo stops, or does not reach the database: the aggregator's then does the assignment itself.
        var failures = result.Branches.SelectMany(branch => branch.Failures).Select(client => client.Failure!);
        if (failures.FirstOrDefault(failure => failure.Kind == FailureKind.Interrupted) is { } interruption)
            throw new OrleansException(interruption.Reason);
        order.Message.ToBroadcast().Recycle();
        var codec = (await silo.LoadAsync(id)).Setup.Federated.Sums;
        var sums = Array.ConvertAll(result.Branches, branch => branch.Sum is { } sum ? Encoded(sum.Take(codec), codec) : null);
        Payload.Join(sums, isDirect: true);
        return result with
        {
            Branches = Array.ConvertAll(result.Branches, branch => branch with { Sum = null }),
            Seconds = silo.Time.GetElapsedTime(begin).TotalSeconds,
            Sums = sums,
        };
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
    Task<AssignmentResult> Do(SiloOrder order);

    /// <summary>Whether it is working on its assignment in a round.</summary>
    [Alias("IsAt")]
    Task<bool> IsAt(RoundAddress round);
}

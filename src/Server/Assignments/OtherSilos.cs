namespace Starling.Server.Assignments;

/// <summary>What an aggregator asks of other silos in a round. A silo that fails is logged, and has no result.</summary>
/// <param name="codec">Of the experiment's sums.</param>
internal sealed class OtherSilos(StateCodec codec, SiloResources silo, IGrainFactory grains, ILogger log)
{
    /// <summary>Has a silo do an assignment.</summary>
    /// <returns>Its answer, whose sums may not be here yet; null if it fails.</returns>
    public Task<AssignmentResult?> Do(string at, SiloRequest order, CancellationToken cancellation) =>
        OrNull(Ask(grains.GetGrain<IAssignmentGrain>(at), order, cancellation), at, order, cancellation);

    /// <summary>The answer with its sums; null if they cannot be fetched.</summary>
    public Task<AssignmentResult?> WithSums(string at, SiloRequest order, AssignmentResult answer, CancellationToken cancellation) =>
        OrNull(Decoded(answer), at, order, cancellation);

    /// <summary>The blocks that a silo gives up; none if it fails, or if its assignment ends before it says which.</summary>
    /// <param name="to">What the silo that is done can do.</param>
    public async Task<int[]> HandOver(string at, RoundAddress round, Speed to, Task assignment)
    {
        var blocks = grains.GetGrain<IAssignmentGrain>(at).HandOver(round, to);
        blocks.Ignore();
        await Task.WhenAny(blocks, assignment);
        return blocks.IsCompletedSuccessfully ? await blocks : [];
    }

    private async Task<AssignmentResult?> OrNull(
        Task<AssignmentResult> result, string at, SiloRequest order, CancellationToken cancellation)
    {
        try
        {
            return await result;
        }
        catch (Exception e) when (!cancellation.IsCancellationRequested)
        {
            log.AssignmentTakenOver(order.Blocks[0].At.Experiment, order.Message!.Round, at, e.Message);
            return null;
        }
    }

    private async Task<AssignmentResult> Ask(IAssignmentGrain grain, SiloRequest order, CancellationToken cancellation) =>
        await LongCall.WaitAsync(grain.Do(order), () => grain.IsAt(order.Blocks[0].At), silo.Time, cancellation);

    private async Task<AssignmentResult> Decoded(AssignmentResult result)
    {
        var branches = result.Branches.ToArray();
        foreach (var (number, sum) in result.Sums!.Index())
        {
            if (sum is null)
                continue;
            await silo.Transfers.Open(sum);
            branches[number] = branches[number] with { Sum = new(codec, codec.Decode(sum.Buffer)) };
            sum.Buffer.Recycle();
        }

        return result with { Branches = branches };
    }
}

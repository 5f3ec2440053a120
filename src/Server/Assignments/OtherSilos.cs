namespace Starling.Server.Assignments;

/// <summary>What an aggregator asks of other silos in a round. A silo that fails is logged, and has no result.</summary>
/// <param name="codec">Of the experiment's sums.</param>
internal sealed class OtherSilos(StateCodec codec, SiloResources silo, IGrainFactory grains, ILogger log)
{
    // A silo is asked so often whether it is still at work. At the first "no" its answer may be under way.
    private static readonly TimeSpan _interval = TimeSpan.FromSeconds(1);
    private const int MostMissed = 2;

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
        var blocks = grains.GetGrain<IHandoverGrain>(at).HandOver(round, to);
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

    // A connection that breaks may take the order or the answer along, while both silos live.
    private async Task<AssignmentResult> Ask(IAssignmentGrain grain, SiloRequest order, CancellationToken cancellation)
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

        return answer.IsCompleted ? await answer : throw new OrleansException("The request to the silo, or its response, was lost.");
    }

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

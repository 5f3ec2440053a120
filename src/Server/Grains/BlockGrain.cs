namespace Starling.Server.Grains;

[PreferLocalPlacement]
[Reentrant]
internal sealed class BlockGrain(SiloResources silo) : Grain, IBlockGrain
{
    private readonly SortedDictionary<int, ClientResult> _results = [];

    // Participants whose results are being fetched from another silo.
    private readonly HashSet<int> _coming = [];
    private BlockRequest? _order;
    private BlockResult? _report;
    private bool _isReporting;

    public async Task Begin(BlockRequest order)
    {
        await silo.Transfers.Open(order.Message?.Payloads ?? []);
        (_order, _report, _isReporting) = (order, null, false);
        _results.Clear();
        await Task.WhenAll(order.Participants.Select(who => Ask(order, who)));
    }

    public async Task Finished(ClientResult result)
    {
        if (!IsExpected(result) || !_coming.Add(result.Client))
            return;
        try
        {
            await silo.Transfers.Open(result.Message);
        }
        finally
        {
            _coming.Remove(result.Client);
        }

        if (!IsExpected(result) || _order is not { } order)
            return;
        _results.Add(result.Client, result);

        // Neighbours would wait forever for a failed node, so report at once.
        _isReporting = _results.Count == order.Participants.Length || (order.Message is null && result.Failure is not null);
        if (_isReporting)
            await Report(order);
    }

    public async Task<bool> IsAt(RoundAddress round)
    {
        if (_order is not { } order || order.At != round)
            return false;
        if (_report is not null)
            await Aggregator.Completed(_report);
        foreach (var who in order.Participants.Where(who => !_results.ContainsKey(who.Client) && !_coming.Contains(who.Client)))
        {
            if (!await GrainOf(order, who).IsAt(order.At) && _order == order)
                await Ask(order, who);
        }

        return true;
    }

    public async Task<AwaitedClient[]> Awaited()
    {
        if (_order is not { } order)
            return [];
        var awaited = await Task.WhenAll(
            order.Participants.Where(who => !_results.ContainsKey(who.Client)).Select(who => GrainOf(order, who).Awaited()));
        return [.. awaited.OfType<AwaitedClient>()];
    }

    private bool IsExpected(ClientResult result) => result.At == _order?.At && !_isReporting && !_results.ContainsKey(result.Client);

    private IAggregatorGrain Aggregator => GrainFactory.GetGrain<IAggregatorGrain>(_order!.At.Experiment);

    private IParticipantGrain GrainOf(BlockRequest order, Participant who) =>
        GrainFactory.Participant(order.At, who.Client, isNode: order.Message is null);

    private Task Ask(BlockRequest order, Participant who) => silo.Delivery.UntilOverdue(
        GrainOf(order, who).Begin(new(order.At, order.Block, who, order.Message, order.WantsModels, order.DeadlineSeconds, order.Absent)),
        order.At, $"client {who.Client}", order.Message?.Payloads);

    private async Task Report(BlockRequest order)
    {
        ClientResult[] done = [.. _results.Values.Where(result => result.Failure is null)];
        ClientResult[] failed = [.. _results.Values.Where(result => result.Failure is not null)];
        var report = new BlockResult(order.At, order.Block, null, done, failed);
        Payload.Join(done.Select(result => result.Message));
        if (order.Message is not null)
        {
            try
            {
                report = await new BlockSums(await silo.LoadAsync(order.At.Experiment), silo, GrainFactory).Add(report);
            }
            catch (Exception e)
            {
                var failure = new ClientResult(order.At, done[0].Client, 0, null, 0, 0, [], silo.DescribeFailure(e));
                report = report with { Results = [], Failures = [failure] };
            }
        }

        if (_order != order)
            return;

        // The block is done: release the broadcast.
        (_order, _report) = (order with { Message = null }, report);
        await Aggregator.Completed(report);
    }
}

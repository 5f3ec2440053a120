namespace Starling.Server.Secure;

/// <summary>Gives the orders of a phase to the clients' grains, and collects the answers. Used within the aggregator's turns.</summary>
/// <param name="seconds"><c>secure_aggregation.phase_seconds</c>.</param>
internal sealed class PhaseCalls(IGrainFactory grains, TimeProvider time, Waiting waiting, double seconds)
{
    private static readonly TimeSpan _report = TimeSpan.FromSeconds(1);

    /// <summary>Asks clients, and notes bytes and silences in their seats.</summary>
    /// <param name="order">By client: the bytes of its order, and the length of its reply.</param>
    /// <param name="needed">Replies without which the sum is void, for the message.</param>
    /// <returns>By client: its answer, which may be a failure.</returns>
    public async Task<Dictionary<int, RemoteReply>> Ask(
        RoundAddress at, RemoteWork phase, SecureMember[] seats, Func<int, (byte[] Bytes, int Reply)> order, int needed,
        CancellationToken cancellation)
    {
        var orders = await Task.Run(() => Array.ConvertAll(seats, seat => OrderOf(at, phase, order(seat.Client))), cancellation);
        var (name, awaited) = ($"{phase}".ToUpperInvariant(), new SortedDictionary<int, AwaitedClient>());
        var all = Task.WhenAll(seats.Select((seat, i) => Ask(seat.Client, orders[i], awaited, cancellation)));
        using var timer = new PeriodicTimer(_report, time);
        while (await Task.WhenAny(all, timer.WaitForNextTickAsync(CancellationToken.None).AsTask()) != all)
        {
            if (!cancellation.IsCancellationRequested)
                waiting.For(at.Round, [.. awaited.Values], needed, name);
        }

        var replies = await all;
        waiting.Over();
        foreach (var (i, seat) in seats.Index())
        {
            seat.BytesDown += orders[i].Message?.Content.Length ?? 0;
            seat.BytesUp += replies[i].Message?.Length ?? replies[i].Secure?.Content.Length ?? 0;
            seat.Silence = replies[i].Failure is { } failure ? $"Dropped out in {name}. {failure}" : null;
        }

        return seats.Index().ToDictionary(seat => seat.Item.Client, seat => replies[seat.Index]);
    }

    private RemoteRequest OrderOf(RoundAddress at, RemoteWork phase, (byte[] Bytes, int Reply) order) => new(
        at, phase, 0, 0, order.Bytes.Length == 0 ? null : new(new(WireBuffer.Of(order.Bytes)), false, false, 0), [], seconds, false,
        order.Reply);

    // Each call brings the order, so that a grain that was lost meanwhile goes on with it.
    private async Task<RemoteReply> Ask(
        int client, RemoteRequest order, SortedDictionary<int, AwaitedClient> awaited, CancellationToken cancellation)
    {
        var grain = grains.Participant(order.At.Experiment, client, isNode: false);
        while (true)
        {
            cancellation.ThrowIfCancellationRequested();
            var progress = await grain.Exchange(client, order);
            awaited.Remove(client);
            if (progress.Reply is { } reply)
                return reply;
            if (progress.Awaited is { } missing)
                awaited[client] = missing;
        }
    }
}

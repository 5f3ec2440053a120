namespace Starling.Server.Grains;

/// <summary>
/// A grain's view of an external client: its stream, its current request and the deadline. Use it only within the grain's turns.
/// </summary>
internal sealed class RemoteEnd(IGrainFactory grains, Delivery delivery, TimeProvider time)
{
    private static readonly TimeSpan _shortCall = TimeSpan.FromSeconds(2);
    private readonly long _sender = time.GetUtcNow().Ticks;
    private long _requests;
    private StreamAddress? _stream;
    private long _absentSince = time.GetTimestamp();
    private Pending? _pending;
    private (RemoteRequest Order, Task<RemoteReply> Reply)? _polled;

    public bool IsConnected => _stream is not null;

    /// <summary>Attaches a stream, replacing any previous one, and sends the pending request over it.</summary>
    public async Task Attach(StreamAddress stream)
    {
        var old = _stream;
        _stream = stream;
        if (old is not null && old != stream)
            await Tell(old, gateway => gateway.Replace(old.Session));
        if (_pending is { } pending)
            await Deliver(pending);
    }

    public void Detach(StreamAddress stream)
    {
        if (_stream == stream)
            (_stream, _absentSince) = (null, time.GetTimestamp());
    }

    /// <summary>Returns the client and deadline of the pending request, or null if none is pending.</summary>
    public AwaitedClient? Awaited(int client) => _pending is { Answer.Task.IsCompleted: false } pending
        ? new(
            client,
            _stream is not null ? Presence.Working : Presence.Away,
            pending.SinceUtc + Patience(pending) - time.GetElapsedTime(Since(pending), pending.Since))
        : null;

    /// <summary>Completes the pending request with its reply. Replies to other requests are ignored.</summary>
    public void Return(RemoteReply reply)
    {
        if (_pending is { } pending && pending.Order.IsAnswer(reply.At, reply.Work, reply.Phase))
            pending.Answer.TrySetResult(reply);
    }

    /// <summary>Sends a request and waits for the reply.</summary>
    /// <returns>The reply, or a failure if none arrives in time. A newer request also ends this one.</returns>
    public async Task<RemoteReply> Do(RemoteRequest order)
    {
        _pending?.Answer.TrySetResult(RemoteReply.Failed(_pending.Order, RemoteReply.Replaced));
        order = order with { Sender = _sender, Number = ++_requests };
        var pending = _pending = new(order, time.GetTimestamp(), time.GetUtcNow());
        await Deliver(pending);
        while (!pending.Answer.Task.IsCompleted && Left(pending) is var left && left > TimeSpan.Zero)
            await pending.Answer.Task.EndsWithin(left, time);
        if (pending.Answer.TrySetResult(RemoteReply.Failed(order, Lateness(order))))
            await Exclude(pending);
        if (_pending == pending)
            _pending = null;
        return await pending.Answer.Task;
    }

    /// <summary>Sends a request, unless it is already pending, and waits for the reply no longer than a grain call may take.</summary>
    /// <returns>The same as <see cref="Do"/>, or null if there is no reply yet.</returns>
    public async Task<RemoteReply?> Poll(RemoteRequest order)
    {
        if (_polled?.Order.IsSame(order) != true)
            _polled = (order, Do(order));
        var reply = _polled!.Value.Reply;
        if (!await reply.EndsWithin(_shortCall, time))
            return null;
        _polled = _polled?.Reply == reply ? null : _polled;
        return await reply;
    }

    /// <summary>Reports that part of a masked update has arrived, which restarts the deadline.</summary>
    /// <param name="mostSeconds">
    /// The age of the request after which the deadline no longer restarts, so that a client cannot keep the round open forever.
    /// </param>
    public void Heard(RoundAddress at, double mostSeconds)
    {
        if (_pending is { Order.Work: RemoteWork.Mask } pending && pending.Order.At == at
            && time.GetElapsedTime(pending.Since).TotalSeconds < mostSeconds)
        {
            pending.Heard = time.GetTimestamp();
        }
    }

    private string Lateness(RemoteRequest order) => _stream is null
        ? $"It is not connected; the deadline is {order.DeadlineSeconds} seconds."
        : $"{RemoteReply.Late} {order.DeadlineSeconds} seconds.";

    // A client that was disconnected for a whole deadline gets no further deadline.
    private long Since(Pending pending) =>
        pending.Heard ?? (_stream is null && _absentSince < pending.Since ? _absentSince : pending.Since);

    private static TimeSpan Patience(Pending pending) => RemoteRequest.LimitDeadline(pending.Order.DeadlineSeconds);

    private TimeSpan Left(Pending pending) => Patience(pending) - time.GetElapsedTime(Since(pending));

    private async Task Deliver(Pending pending)
    {
        if (_stream is not { } stream)
            return;
        var isThere = true;
        var call = Tell(stream, async gateway => isThere = await gateway.Deliver(stream.Session, pending.Order));
        await delivery.UntilOverdue(call, pending.Order.At, $"silo {stream.Silo}", pending.Order.Payloads);
        if (!isThere)
            Detach(stream);
    }

    private Task Exclude(Pending pending) => _stream is { } stream
        ? Tell(stream, gateway => gateway.Exclude(stream.Session, pending.Order, Lateness(pending.Order)))
        : Task.CompletedTask;

    // The streams of a dead silo are gone; the client reconnects to another.
    private async Task Tell(StreamAddress stream, Func<IGatewayGrain, Task> message)
    {
        try
        {
            await message(grains.GetGrain<IGatewayGrain>(stream.Silo));
        }
        catch (Exception)
        {
            Detach(stream);
        }
    }

    private sealed record Pending(RemoteRequest Order, long Since, DateTimeOffset SinceUtc)
    {
        public long? Heard { get; set; }

        public TaskCompletionSource<RemoteReply> Answer { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}

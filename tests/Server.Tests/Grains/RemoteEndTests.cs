using System.Reflection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Starling.Server.Tests.Hostile;
using Xunit;

namespace Starling.Server.Tests.Grains;

public sealed class RemoteEndTests : IDisposable
{
    private static readonly RoundAddress _at = new("e", 1, 1);
    private static readonly StreamAddress _stream = new("silo", 7);
    private readonly FakeTimeProvider _time = new(new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));
    private readonly Gateway _gateway = new();
    private readonly RejectionLog _log = new();
    private readonly RemoteEnd _end;

    public RemoteEndTests() => _end = new(Grains.Of(_gateway), new(_time, new LoggerFactory([_log]).CreateLogger<Delivery>()), _time);

    public void Dispose() => _log.Dispose();

    [Fact]
    public async Task AnOrder_GoesOverTheStream_AndEndsWithItsReply()
    {
        await _end.Attach(_stream);
        var reply = _end.Do(Order());

        Assert.Equal([(7, Order() with { Sender = _time.GetUtcNow().Ticks, Number = 1 })], _gateway.Delivered);
        _end.Return(Reply(Order(phase: 1)));
        Assert.False(reply.IsCompleted);
        _end.Return(Reply(Order()));

        Assert.Null((await reply).Failure);
        Assert.Null(_end.Awaited(5));
    }

    [Fact]
    public async Task AnAbandonedAttemptOfANode_SendsNoRequest()
    {
        await _end.Attach(_stream);
        var experiment = ExperimentFile.Parse(
            External.SiteFixture.WriteExperiment($"{External.SiteFixture.Shape}, external_clients: 3", "algorithm: { name: dfedsam }\ntopology: { kind: ring }"),
            "a.yaml");
        var wave = new GossipPlans(ExperimentSetup.Load(experiment)).At(1, []).Waves[0];
        var node = new ExternalNode(null!, null!, _end, null!, null!, new(_at, 0, new(0, 0), null, false, 10, [])) { IsCurrent = () => false };

        Assert.True(node.Send(wave, 0).IsCanceled);
        Assert.Empty(_gateway.Delivered);
    }

    [Fact]
    public async Task AStreamThatComesLater_GetsTheOrder_AndReplacesTheOneBefore()
    {
        var reply = _end.Do(Order());
        await _end.Attach(_stream);
        await _end.Attach(new("silo", 8));

        Assert.Equal([7, 8], _gateway.Delivered.Select(one => one.Session));
        Assert.Equal([7], _gateway.Replaced);
        _end.Return(Reply(Order()));
        Assert.Null((await reply).Failure);
    }

    [Theory]
    [InlineData(false, "It is not connected; the deadline is 10 seconds.")]
    [InlineData(true, "It did not answer within 10 seconds.")]
    public async Task AfterTheDeadline_TheReplyIsAFailure(bool isConnected, string why)
    {
        if (isConnected)
            await _end.Attach(_stream);
        var reply = _end.Do(Order());
        _time.Advance(TimeSpan.FromSeconds(9.9));
        Assert.False(reply.IsCompleted);

        _time.Advance(TimeSpan.FromSeconds(0.2));

        Assert.Equal(why, (await reply).Failure);
        Assert.Equal(isConnected ? [7] : [], _gateway.Excluded);
    }

    [Fact]
    public async Task AClientThatWasAwayForAWholeDeadline_IsNotWaitedForAgain()
    {
        _time.Advance(TimeSpan.FromSeconds(11));
        Assert.NotNull((await _end.Do(Order())).Failure);
        await _end.Attach(_stream);
        var reply = _end.Do(Order(round: 2));

        Assert.False(reply.IsCompleted);
        _end.Return(Reply(Order(round: 2)));
        Assert.Null((await reply).Failure);
    }

    [Fact]
    public async Task ALaterOrder_EndsTheOneBefore()
    {
        var first = _end.Do(Order());
        var second = _end.Do(Order(round: 2));

        Assert.Equal("A newer request has replaced this one.", (await first).Failure);
        Assert.False(second.IsCompleted);
        _time.Advance(TimeSpan.FromSeconds(11));
        await second;
    }

    [Fact]
    public async Task AStreamOfASiloThatIsGone_IsDetached()
    {
        await _end.Attach(_stream);
        _gateway.IsGone = true;
        var reply = _end.Do(Order());

        Assert.Equal(Presence.Away, _end.Awaited(5)!.Presence);
        _time.Advance(TimeSpan.FromSeconds(11));
        Assert.StartsWith("It is not connected", (await reply).Failure);
    }

    [Fact]
    public async Task AnOrderThatIsLostOnItsWayToTheStream_DoesNotOutlastTheDeadline()
    {
        await _end.Attach(_stream);
        _gateway.IsSilent = true;
        var reply = _end.Do(Order());

        _time.Advance(TimeSpan.FromSeconds(11));

        Assert.Equal("It did not answer within 10 seconds.", (await reply.WaitAsync(TimeSpan.FromSeconds(30))).Failure);
        Assert.Equal(["Experiment e: a request of round 1 to silo silo has no response after 10 s; it will be resent if it was lost"], _log.Lines);
    }

    [Fact]
    public async Task WhoIsAwaited_IsKnownWithTheDeadline()
    {
        Assert.Null(_end.Awaited(5));
        _time.Advance(TimeSpan.FromSeconds(3));
        var began = _time.GetUtcNow();
        var reply = _end.Do(Order());

        // It has been away since before the order.
        Assert.Equal(new(5, Presence.Away, began.AddSeconds(7)), _end.Awaited(5));
        await _end.Attach(_stream);
        Assert.Equal(new(5, Presence.Working, began.AddSeconds(10)), _end.Awaited(5));
        _time.Advance(TimeSpan.FromSeconds(2));
        _end.Detach(new("silo", 6));
        Assert.Equal(Presence.Working, _end.Awaited(5)!.Presence);
        _end.Detach(_stream);
        Assert.Equal(new(5, Presence.Away, began.AddSeconds(10)), _end.Awaited(5));
        _end.Return(Reply(Order()));
        await reply;
    }

    [Fact]
    public async Task AMaskedUpdateThatKeepsComing_IsWaitedFor_ButNotForEver()
    {
        await _end.Attach(_stream);
        var began = _time.GetUtcNow();
        var reply = _end.Do(Order() with { Work = RemoteWork.Mask });

        foreach (var until in (int[])[18, 26, 26])
        {
            _time.Advance(TimeSpan.FromSeconds(8));
            _end.Heard(_at, mostSeconds: 20);
            Assert.Equal(began.AddSeconds(until), _end.Awaited(5)!.Until);
        }

        _end.Return(Reply(Order() with { Work = RemoteWork.Mask }));
        Assert.Null((await reply).Failure);
    }

    private static RemoteRequest Order(int round = 1, int phase = 0) => new(_at with { Round = round }, RemoteWork.Local, phase, 0, null, [], 10, false);

    private static RemoteReply Reply(RemoteRequest order) => new(order.At, order.Work, order.Phase, 3, null, [], false, null);

    private sealed class Gateway : IGatewayGrain
    {
        public bool IsGone { get; set; }

        public bool IsSilent { get; set; }

        public List<(long Session, RemoteRequest Order)> Delivered { get; } = [];

        public List<long> Excluded { get; } = [];

        public List<long> Replaced { get; } = [];

        public Task<bool> Deliver(long session, RemoteRequest order)
        {
            Delivered.Add((session, order));
            if (IsSilent)
                return new TaskCompletionSource<bool>().Task;
            return IsGone ? Task.FromException<bool>(new OrleansException("The silo is gone.")) : Task.FromResult(true);
        }

        public Task Exclude(long session, RemoteRequest order, string reason)
        {
            Excluded.Add(session);
            return Task.CompletedTask;
        }

        public Task Replace(long session)
        {
            Replaced.Add(session);
            return Task.CompletedTask;
        }

        public Task<Payload> Read(StoredReply message) => throw new NotSupportedException();
    }

    /// <summary>A factory that knows one grain.</summary>
    public class Grains : DispatchProxy
    {
        private object? _grain;

        public static IGrainFactory Of(object grain)
        {
            var factory = Create<IGrainFactory, Grains>();
            ((Grains)(object)factory)._grain = grain;
            return factory;
        }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => _grain;
    }
}

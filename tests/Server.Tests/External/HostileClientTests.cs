using System.Collections.Concurrent;
using Grpc.Core;
using Starling.Protos.V1;
using Xunit;

namespace Starling.Server.Tests.External;

[Slow]
public sealed class HostileClientTests : IAsyncLifetime
{
    private const int RandomStrings = 10_000;

    private readonly TempFolder _folder = new();
    private FederationHost _host = null!;

    public async Task InitializeAsync() => _host = await FederationHost.Start(_folder.Path);

    public async Task DisposeAsync()
    {
        await _host.DisposeAsync();
        _folder.Dispose();
    }

    [Long]
    [Theory(Timeout = 60_000)]
    [InlineData("hash", "SHA-256")]
    [InlineData("short", "bytes")]
    [InlineData("long", "the length must be")]
    [InlineData("empty", "the length must be")]
    [InlineData("4 GiB", "the length must be")]
    [InlineData("NaN", "infinite or NaN value")]
    [InlineData("norm", "max_update_norm")]
    [InlineData("failure", "The client reported")]
    public async Task Rubbish_DropsItsSenderFromTheRoundAlone(string kind, string reason)
    {
        var id = Submit(", max_update_norm: 10");
        using var honest = await FakeClient.Join(_host, 0);
        using var hostile = await FakeClient.Join(_host, 1);
        var finished = honest.TakePart();

        var order = await hostile.NextOrder();
        await Misbehave(hostile, order, kind);
        var excluded = await hostile.NextExcluded();
        Assert.Equal(order.Number, excluded.Order);
        Assert.Contains(reason, excluded.Reason, StringComparison.Ordinal);
        Assert.Equal("complete", (await hostile.TakePart()).State);

        Assert.Equal("complete", (await finished).State);
        var dropped = Assert.Single(_host.Store.Commit(id, 1)!.Dropped);
        Assert.Equal((1, excluded.Reason), (dropped.Client, dropped.Reason));
        Assert.Equal([0], _host.Store.Commit(id, 1)!.Participants);
        Assert.Equal([0, 1], _host.Store.Commit(id, 2)!.Participants);
        Assert.True(_host.Store.Commit(id, 2)!.MixedKernels);
    }

    [Long]
    [Theory(Timeout = 60_000)]
    [InlineData("gap")]
    [InlineData("beyond the end")]
    [InlineData("unwanted blob")]
    [InlineData("large chunk")]
    [InlineData("empty chunk")]
    [InlineData("order to come")]
    [InlineData("second hello")]
    [InlineData("nothing")]
    public async Task AMessageOutOfPlace_EndsTheStream_AndTheRoundGoesOn(string kind)
    {
        var id = Submit();
        using var honest = await FakeClient.Join(_host, 0);
        using var hostile = await FakeClient.Join(_host, 1);
        var finished = honest.TakePart();

        var order = await hostile.NextOrder();
        await Violate(hostile, order, kind);

        Assert.Equal(StatusCode.InvalidArgument, (await hostile.Refusal()).StatusCode);
        await Wait.Until(() => _host.Store.RoundsDone(id) >= 1, "a round is done");
        Assert.Equal(1, Assert.Single(_host.Store.Commit(id, 1)!.Dropped).Client);
        using var again = await FakeClient.Join(_host, 1);
        Assert.Equal("complete", (await again.TakePart()).State);
        Assert.Equal("complete", (await finished).State);
    }

    [Theory(Timeout = 60_000)]
    [InlineData("optimizer", "{ kind: adam }")]
    [InlineData("partial_work", "{ per_client: [1, 1] }")]
    public async Task AClientThatDoesNotKnowWhatChangesItsWork_IsToldToUpdate(string key, string value)
    {
        _host.Submit(Yaml().Replace("learning_rate: 0.1", $"learning_rate: 0.1, {key}: {value}", StringComparison.Ordinal));
        using (var older = await FakeClient.Join(_host, 0))
        {
            var refusal = await older.Refusal();
            Assert.Equal(StatusCode.FailedPrecondition, refusal.StatusCode);
            Assert.Contains($"requires local.{key}, which this client does not support", refusal.Status.Detail, StringComparison.Ordinal);
            Assert.EndsWith("update the client.", refusal.Status.Detail, StringComparison.Ordinal);
        }

        using var client = await FakeClient.Join(_host, 0, laterKeys: [$"local.{key}"]);
        using var other = await FakeClient.Join(_host, 1, laterKeys: [$"local.{key}"]);
        var finished = other.TakePart();
        Assert.Equal("complete", (await client.TakePart()).State);
        Assert.Equal("complete", (await finished).State);
    }

    [Fact(Timeout = 60_000)]
    public async Task AnAnswerToAnOldOrder_IsPassedOver()
    {
        var id = Submit();
        using var client = await FakeClient.Join(_host, 0);
        using var other = await FakeClient.Join(_host, 1);
        var finished = other.TakePart();
        var first = await client.NextOrder();
        await client.Answer(first, client.Update(0.01f));
        var second = await client.NextOrder();

        await client.Send(new() { Reply = new() { Order = first.Number, Message = FakeClient.Announce(client.Update(5)) } });
        await client.Answer(second, client.Update(0.01f));

        Assert.Equal("complete", (await client.TakePart()).State);
        Assert.Equal("complete", (await finished).State);
        Assert.Empty(_host.Store.Commit(id, 2)!.Dropped);
    }

    [Fact(Timeout = 60_000)]
    public async Task AStreamThatDrips_IsDroppedAtTheDeadline()
    {
        using var stopped = _host.Clock.Stop();
        var id = Submit(deadline: 3);
        using var honest = await FakeClient.Join(_host, 0);
        using var slow = await FakeClient.Join(_host, 1);
        var finished = honest.TakePart();
        var order = await slow.NextOrder();
        var update = slow.Update(0.01f);
        await slow.Send(new() { Reply = new() { Order = order.Number, Message = FakeClient.Announce(update) } });
        var want = await slow.NextWant();
        var excluded = slow.NextExcluded();

        await _host.Clock.WaitUntilOnlyAwaited(id, client: 1);
        for (var at = (int)want.Offset; at < (int)want.Offset + 4; at++)
        {
            await slow.SendChunk(update, at, at + 1);
            await Wait.Pause(100);
            _host.Clock.Advance(seconds: 0.25);
        }

        Assert.Contains("within 3 seconds", (await excluded).Reason, StringComparison.Ordinal);
        Assert.Equal("complete", (await slow.TakePart()).State);
        Assert.Equal("complete", (await finished).State);
        Assert.Equal(1, Assert.Single(_host.Store.Commit(id, 1)!.Dropped).Client);
    }

    [Theory(Timeout = 60_000)]
    [InlineData(2u, 1u, "", StatusCode.FailedPrecondition)]
    [InlineData(1u, 2u, "", StatusCode.FailedPrecondition)]
    [InlineData(1u, uint.MaxValue, "", StatusCode.PermissionDenied)]
    [InlineData(1u, 0u, "nobody", StatusCode.NotFound)]
    [InlineData(1u, 0u, "../../etc", StatusCode.NotFound)]
    public async Task AHello_ThatFitsNoSeat_IsRefused(uint protocol, uint client, string experiment, StatusCode expected)
    {
        Submit();
        using var fake = new FakeClient(_host);

        await fake.Send(new() { Hello = new() { Protocol = protocol, Client = client, Experiment = experiment } });

        Assert.Equal(expected, (await fake.Refusal()).StatusCode);
    }

    [Fact(Timeout = 60_000)]
    public async Task ATokenOfAnotherClient_AndNone_AreRefused()
    {
        Submit();
        var token = new Tokens(_folder.Path, TimeProvider.System).Create(Role.Client, 0, null);
        using var another = new FakeClient(_host, token);
        using var nobody = new FakeClient(_host, token: "");
        using var own = new FakeClient(_host, token);

        await another.Send(new() { Hello = new() { Protocol = 1, Client = 1 } });
        await own.Send(new() { Hello = new() { Protocol = 1, Client = 0 } });

        Assert.Equal(StatusCode.PermissionDenied, (await another.Refusal()).StatusCode);
        Assert.Equal(StatusCode.Unauthenticated, (await nobody.Refusal()).StatusCode);
        Assert.NotNull((await own.Next(_ => true)).Welcome);
    }

    [Long]
    [Fact(Timeout = 300_000)]
    public async Task RandomBytes_EndTheirStreamsAlone()
    {
        Submit(deadline: 300);
        using var honest = await FakeClient.Join(_host, 0);
        using var channel = _host.Channel();
        var random = new Random(5);
        var strings = Enumerable.Range(0, RandomStrings).Select(_ => Bytes(random, random.Next(64))).ToArray();

        var statuses = new ConcurrentBag<StatusCode>();
        await Parallel.ForEachAsync(strings, new ParallelOptions { MaxDegreeOfParallelism = 8 }, async (bytes, _) => statuses.Add(await StatusOf(channel, bytes)));

        Assert.Equal(RandomStrings, statuses.Count);
        Assert.DoesNotContain(StatusCode.OK, statuses);
        Assert.DoesNotContain(StatusCode.Internal, statuses);
        using var second = await FakeClient.Join(_host, 1);
        var ends = await Task.WhenAll(honest.TakePart(), second.TakePart());
        Assert.All(ends, end => Assert.Equal("complete", end.State));
    }

    private static byte[] Bytes(Random random, int count)
    {
        var bytes = new byte[count];
        random.NextBytes(bytes);
        return bytes;
    }

    private static async Task<StatusCode> StatusOf(ChannelBase channel, byte[] bytes)
    {
        var asTheyAre = Marshallers.Create<byte[]>((value, context) => context.Complete(value), context => context.PayloadAsNewBuffer());
        var join = new Method<byte[], byte[]>(MethodType.DuplexStreaming, "starling.v1.Federation", "Join", asTheyAre, asTheyAre);
        using var call = channel.CreateCallInvoker().AsyncDuplexStreamingCall(join, null, new CallOptions());
        try
        {
            await call.RequestStream.WriteAsync(bytes);
            return await call.ResponseStream.MoveNext(CancellationToken.None) ? StatusCode.OK : call.GetStatus().StatusCode;
        }
        catch (RpcException e)
        {
            return e.StatusCode;
        }
        catch (IOException)
        {
            // A connection on which one stream after another fails is broken off; the next call opens another.
            return StatusCode.ResourceExhausted;
        }
    }

    private string Submit(string federation = "", double deadline = 20) => _host.Submit(Yaml(federation, deadline));

    private static string Yaml(string federation = "", double deadline = 20) => $$"""
        name: hostile
        seed: 3
        rounds: 3
        data: { source: digits, clients: 0, external_clients: 2 }
        model: { kind: linear }
        local: { steps: 1, batch_size: 8, learning_rate: 0.1 }
        algorithm: { name: fedavg }
        federation: { round_deadline_seconds: {{deadline}}{{federation}} }
        """;

    private static Task Misbehave(FakeClient client, Order order, string kind)
    {
        var good = client.Update(0.01f);
        return kind switch
        {
            "hash" => AnswerWith(client, order, good, [.. good[..^1], 1]),
            "short" => client.Answer(order, good[..^4]),
            "long" => Announce(client, order, (16ul * (ulong)client.Dim) + 65537),
            "empty" => client.Send(new() { Reply = new() { Order = order.Number } }),
            "4 GiB" => Announce(client, order, 1ul << 32),
            "NaN" => client.Answer(order, client.Update(float.NaN)),
            "norm" => client.Answer(order, client.Update(1000)),
            _ => client.Send(new() { Failure = new() { Order = order.Number, Reason = "out of memory" } }),
        };
    }

    private static Task Violate(FakeClient client, Order order, string kind)
    {
        var good = client.Update(0.01f);
        return kind switch
        {
            "gap" => Begin(client, order, good, () => client.SendChunk(good, 8, 16)),
            "beyond the end" => Begin(client, order, good[..^4], () => client.Send(new()
            {
                Chunk = new() { Sha256 = FakeClient.Announce(good[..^4]).Sha256, Data = Google.Protobuf.ByteString.CopyFrom(good) },
            })),
            "unwanted blob" => client.SendChunk(good, 0, 16),
            "large chunk" => client.SendChunk(new byte[(1 << 20) + 1], 0, (1 << 20) + 1),
            "empty chunk" => client.SendChunk(good, 0, 0),
            "order to come" => client.Send(new() { Reply = new() { Order = order.Number + 1, Message = FakeClient.Announce(good) } }),
            "second hello" => client.Send(new() { Hello = new() { Protocol = 1 } }),
            _ => client.Send(new()),
        };
    }

    private static async Task Begin(FakeClient client, Order order, byte[] update, Func<Task> then)
    {
        await client.Send(new() { Reply = new() { Order = order.Number, Message = FakeClient.Announce(update) } });
        await client.NextWant();
        await then();
    }

    private static Task Announce(FakeClient client, Order order, ulong length)
    {
        var blob = FakeClient.Announce([1]);
        blob.Length = length;
        return client.Send(new() { Reply = new() { Order = order.Number, Message = blob } });
    }

    private static Task AnswerWith(FakeClient client, Order order, byte[] announced, byte[] sent) => Begin(client, order, announced, () => client.Send(new()
    {
        Chunk = new() { Sha256 = FakeClient.Announce(announced).Sha256, Data = Google.Protobuf.ByteString.CopyFrom(sent) },
    }));
}

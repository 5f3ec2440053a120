using System.Collections.Concurrent;
using Grpc.Core;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Starling.Server.Tests.External;

/// <summary>How long a client waits before it joins again.</summary>
public sealed class JoinerPauseTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact(Timeout = 60_000)]
    public async Task ThePause_GrowsWhileStreamsOnlyBegin_AndStartsAnewOnceAnAnswerCounted()
    {
        var experiment = new SmallExperiment(_folder.Path, "fedavg");
        await using var server = await ScriptedServer.Start();
        var time = new Hurried();
        var request = new JoinRequest(server.Address, "", 0, ExternalDigits.Read(experiment.Export()), Path.Combine(_folder.Path, "state"));
        var joined = new Joiner(request, time).Run(CancellationToken.None);

        for (var breaks = 0; breaks < 3; breaks++)
        {
            var broken = await server.Next();
            await Welcome(broken, experiment);
            broken.End(StatusCode.Unavailable);
        }

        var stream = await server.Next();
        await Welcome(stream, experiment);
        await stream.Work(1, 1, 0, experiment.Initial);
        await stream.Send(new() { Accepted = new() { Order = 1 } });
        stream.End(StatusCode.Unavailable);
        var last = await server.Next();
        await last.Next();
        await last.Send(new() { Finished = new() { State = "complete", FinalHash = "f" } });

        Assert.Equal(new JoinEnd(JoinEndReason.Complete, "f"), await joined);
        int[] expected = [200, 400, 800, 200];
        Assert.Equal(expected, time.Pauses.Select(pause => (int)pause.TotalMilliseconds));
    }

    [Fact(Timeout = 60_000)]
    public async Task SeveralServers_AreTriedInTurn_WithAPauseOnlyAfterAllHaveFailed()
    {
        var experiment = new SmallExperiment(_folder.Path, "fedavg");
        await using var first = await ScriptedServer.Start();
        await using var second = await ScriptedServer.Start();
        var time = new Hurried();
        var request = new JoinRequest(first.Address, "", 0, ExternalDigits.Read(experiment.Export()), Path.Combine(_folder.Path, "state"));
        var joined = new Joiner(request with { FallbackServers = [second.Address] }, time).Run(CancellationToken.None);

        foreach (var server in (ScriptedServer[])[first, second, first])
        {
            var broken = await server.Next();
            await Welcome(broken, experiment);
            broken.End(StatusCode.Unavailable);
        }

        var last = await second.Next();
        Assert.Equal("scripted-1", (await last.Next()).Hello.Experiment);
        await last.Send(new() { Finished = new() { State = "complete", FinalHash = "f" } });

        Assert.Equal(new JoinEnd(JoinEndReason.Complete, "f"), await joined);
        Assert.Equal([TimeSpan.FromMilliseconds(200)], time.Pauses);
    }

    [Fact(Timeout = 60_000)]
    public async Task AClientThatLoadsItsDataForMinutes_KeepsItsConnection()
    {
        var experiment = new SmallExperiment(_folder.Path, "fedavg");
        await using var server = await ScriptedServer.Start();
        var time = new FakeTimeProvider();
        var loading = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var loaded = new ManualResetEventSlim();
        var request = new JoinRequest(server.Address, "", 0, ExternalDigits.Read(experiment.Export()), Path.Combine(_folder.Path, "state"))
        {
            Progress = progress =>
            {
                if (progress?.Activity == "loading the data" && loading.TrySetResult())
                    loaded.Wait(TimeSpan.FromMinutes(1));
            },
        };
        var joined = Task.Run(() => new Joiner(request, time).Run(CancellationToken.None));
        var stream = await server.Next();
        await stream.Greet(experiment.Configuration, experiment.Initial);
        await stream.Chunk(ScriptedStream.BlobOf(experiment.Initial), experiment.Initial, 0, experiment.Initial.Length);
        await loading.Task;

        for (var beat = 0; beat < 20; beat++)
        {
            time.Advance(TimeSpan.FromSeconds(15));
            Assert.NotNull((await stream.Read()).Heartbeat);
        }

        loaded.Set();
        Assert.NotNull((await stream.Next()).Ready);
        time.Advance(TimeSpan.FromSeconds(15));
        Assert.NotNull((await stream.Read()).Heartbeat);
        await stream.Send(new() { Finished = new() { State = "complete", FinalHash = "f" } });
        Assert.Equal(new JoinEnd(JoinEndReason.Complete, "f"), await joined);
    }

    [Fact(Timeout = 60_000)]
    public async Task AServerWithoutHeartbeats_IsJoinedAgain()
    {
        var experiment = new SmallExperiment(_folder.Path, "fedavg");
        await using var server = await ScriptedServer.Start();
        var time = new FakeTimeProvider();
        var request = new JoinRequest(server.Address, "", 0, ExternalDigits.Read(experiment.Export()), Path.Combine(_folder.Path, "state"));
        var joined = new Joiner(request with { Retry = TimeSpan.FromDays(30) }, time).Run(CancellationToken.None);
        await Welcome(await server.Next(), experiment);

        var next = server.Next();
        await Wait.Until(HasJoinedAgain, "the client joins again");

        var stream = await next;
        await stream.Next();
        await stream.Send(new() { Finished = new() { State = "complete", FinalHash = "f" } });
        Assert.Equal(new JoinEnd(JoinEndReason.Complete, "f"), await joined);

        bool HasJoinedAgain()
        {
            time.Advance(TimeSpan.FromSeconds(15));
            return next.IsCompleted;
        }
    }

    // The client fetches the initial parameters before it is ready, on its first stream only.
    private static async Task Welcome(ScriptedStream stream, SmallExperiment experiment)
    {
        await stream.Send(new()
        {
            Welcome = new()
            {
                Experiment = "scripted-1",
                Client = (await stream.Next()).Hello.Client,
                Clients = 1,
                Configuration = experiment.Configuration,
                Initial = ScriptedStream.BlobOf(experiment.Initial),
                HeartbeatSeconds = 30,
            },
        });
        if ((await stream.Next()).Want is not { } want)
            return;
        await stream.Chunk(ScriptedStream.BlobOf(experiment.Initial), experiment.Initial, (int)want.Offset, experiment.Initial.Length - (int)want.Offset);
        Assert.NotNull((await stream.Next()).Ready);
    }

    /// <summary>A clock whose waits end at once; those that end once are remembered.</summary>
    private sealed class Hurried : TimeProvider
    {
        public ConcurrentQueue<TimeSpan> Pauses { get; } = [];

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            if (period != Timeout.InfiniteTimeSpan || dueTime == Timeout.InfiniteTimeSpan)
                return System.CreateTimer(callback, state, dueTime, period);
            Pauses.Enqueue(dueTime);
            return System.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }
}

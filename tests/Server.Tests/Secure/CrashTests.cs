using Google.Protobuf;
using Xunit;
using Kind = Starling.Protos.V1.Order.Types.Kind;

namespace Starling.Server.Tests.Secure;

/// <summary>Every run here ends in the hash of the simulation with those who were in its sums, and no client masks twice in a round.</summary>
[Slow]
public sealed class CrashTests
{
    private static readonly int[] _seven = [0, 1, 2, 3, 4, 5, 6];

    [Long]
    [Fact(Timeout = 240_000)]
    public async Task TwentyClients_ThreeKilledInEachPhase_AndTheServerOnce()
    {
        (int Round, Kind Phase, int[] Clients)[] kills =
            [(2, Kind.Local, [3, 8, 19]), (3, Kind.Share, [3, 8, 11]), (4, Kind.Mask, [8, 11, 19]), (5, Kind.Unmask, [3, 11, 19])];
        await using var run = new SecureRun(20, rounds: 7, "scaffold") { Processes = [3, 8, 11, 19], IsServerAProcess = true };
        run.Tap.Passes = async message =>
        {
            if (message.IsReply(6, Kind.Mask) && message.Client == 12 && run.IsFirst("server"))
                await run.RestartServer();
            else if (Array.Exists(kills, kill => message.IsReply(kill.Round, kill.Phase) && kill.Clients.Contains(message.Client))
                && run.IsFirst((message.Order.Round, message.Client)))
                await run.Restart(message.Client);
            else
                return true;
            return false;
        };

        await run.Run();

        int[][] missing = [[], [], [3, 8, 11], [8, 11, 19], [], [], []];
        Assert.Equal(missing, run.Commits.Select(commit => Enumerable.Range(0, 20).Except(commit.Participants)));
        Assert.Equal([0, 0, 3, 3, 3, 0, 0], run.Commits.Select(commit => commit.Record.Extra!["silent"]));
        Assert.Equal((1, false), (run.Attempts(6, Kind.Mask), run.IsFirst("server")));
    }

    // Seven clients, of whom five must stay.
    [Fact(Timeout = 120_000)]
    public async Task TooFewLeft_InShareIsANewAttempt_AndLaterARoundWithoutParticipants()
    {
        await using var run = new SecureRun(7, rounds: 4);
        Kind[] phases = [Kind.Share, Kind.Mask, Kind.Unmask];
        run.Tap.Passes = async message =>
        {
            var round = (int)message.Order.Round;
            if (round is < 1 or > 3 || !message.IsReply(round, phases[round - 1]) || message.Client > 2 || !run.IsFirst((round, message.Client)))
                return true;
            await run.Restart(message.Client);
            return false;
        };

        await run.Run();

        Assert.Equal([_seven, [], [], _seven], run.Commits.Select(commit => commit.Participants));
        Assert.Equal((2, 1, 0), (run.Attempts(1, Kind.Share), run.Attempts(2, Kind.Local), run.Attempts(2, Kind.Unmask)));
        Assert.Equal("Secure aggregation failed: 4 clients remained in MASK, but 5 are required.", run.Commits[1].Dropped[^1].Reason);
        Assert.StartsWith("Dropped out in UNMASK. The client reported: ", run.Commits[2].Dropped[0].Reason);
    }

    [Fact(Timeout = 120_000)]
    public async Task ClientWhoseSharesDoNotOpen_IsLeftOutOfANewAttempt()
    {
        await using var run = new SecureRun(7, rounds: 2);
        var spoiled = new byte[32 + (80 * 6)];
        var announced = FakeClient.Announce(spoiled);
        ByteString? own = null;
        run.Tap.Passes = message =>
        {
            if (message.Client != 2 || !message.Is(1, Kind.Share))
                return Task.FromResult(true);
            if (message.Up?.Reply is { } reply)
                (own, reply.Message) = (reply.Message.Sha256, announced);
            else if (message.Down?.Want is { } want)
                want.Sha256 = own;
            else if (message.Up?.Chunk is { } chunk)
                (chunk.Sha256, chunk.Data) = (announced.Sha256, ByteString.CopyFrom(spoiled));
            return Task.FromResult(true);
        };

        await run.Run();

        Assert.Equal([[0, 1, 3, 4, 5, 6], _seven], run.Commits.Select(commit => commit.Participants));
        Assert.Equal(new(2, "Most of its neighbours could not decrypt its shares."), Assert.Single(run.Commits[0].Dropped));
    }

    [Fact(Timeout = 120_000)]
    public async Task ClientThatSaysNothing_IsNamedWithThePhase_AndSilentAfterPhaseSeconds()
    {
        await using var run = new SecureRun(4, rounds: 1, secure: ", phase_seconds: 2") { StopsClock = true };
        var masked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        run.Tap.Passes = message =>
        {
            if (message.Client != 1 || !message.IsReply(1, Kind.Mask))
                return Task.FromResult(true);
            masked.TrySetResult();
            return Task.FromResult(false);
        };
        var running = run.Run();
        await masked.Task;
        var aggregator = run.Host.Service<IGrainFactory>().GetGrain<IAggregatorGrain>(SecureRun.Id);
        var told = await Wait.Until(aggregator.Waiting, text => text.Contains("MASK") && text.Contains("for client 1 ("), "only client 1 is awaited");

        run.Host.Clock.Advance(seconds: 2);
        await running;

        Assert.Matches(@"^Round 1 is waiting in phase MASK of secure aggregation for client 1 \(working\) until .*; it needs 3 replies\.$", told);
        Assert.Equal(new(1, "Dropped out in MASK. It did not answer within 2 seconds."), Assert.Single(run.Commits[0].Dropped));
    }

    [Fact(Timeout = 120_000)]
    public async Task ClientThatAsksForMore_IsInNoSmallerSum_ThoughTheOthersCouldUnmaskIt()
    {
        await using var run = new SecureRun(7, rounds: 2) { Request = request => request with { Secure = request.Client == 0 ? 7 : null } };
        run.Tap.Passes = async message =>
        {
            if (message.Client != 6 || !message.IsReply(1, Kind.Mask) || !run.IsFirst("killed"))
                return true;
            await run.Restart(6);
            return false;
        };

        await run.Run();

        Assert.Equal([[1, 2, 3, 4, 5], _seven], run.Commits.Select(commit => commit.Participants));
        Assert.Equal("It requires secure aggregation over at least 7 clients; 6 remain.", run.Commits[0].Dropped[0].Reason);
        Assert.Equal([2, 0], run.Commits.Select(commit => commit.Record.Extra!["silent"]));
        Assert.Equal([0, 6], run.Commits[0].Unsummed!.Where(client => client.BytesUp > 0).Select(client => client.Client));
    }
}

using Starling.Server.Secure;
using Xunit;
using Kind = Starling.Protos.V1.Order.Types.Kind;

namespace Starling.Server.Tests.Secure;

/// <summary>Every run here ends in the hash of the simulation with those who were in its sums, and no client masks twice in a round.</summary>
[Slow]
public sealed class ServerCrashTests
{
    private static readonly int[] _seven = [0, 1, 2, 3, 4, 5, 6];

    [Long]
    [Fact(Timeout = 180_000)]
    public async Task ServerThatRestarts_BeginsAnewUntilTheRosterIsStored_AndGoesOnAfterwards()
    {
        await using var run = new SecureRun(7, rounds: 4);
        Kind[] phases = [Kind.Local, Kind.Share, Kind.Mask, Kind.Unmask];
        run.Tap.Passes = message =>
        {
            var round = (int)message.Order.Round;
            if (round == 0 || !message.IsReply(round, phases[round - 1]) || message.Client != 6 || !run.IsFirst(round))
                return Task.FromResult(true);
            _ = Task.Run(run.RestartServer);
            return Task.FromResult(false);
        };

        await run.Run();

        Assert.All(run.Commits, commit => Assert.Equal(_seven, commit.Participants));
        Assert.Equal([1, 1], [run.Attempts(3, Kind.Local), run.Attempts(4, Kind.Local)]);
        Assert.Equal(7, run.Tap.Seen.Count(message => message.IsOrder(4, Kind.Mask)));
        Assert.Single(run.Commits.DistinctBy(commit => (commit.Record.BytesUp, commit.Record.BytesDown)));
    }

    [Fact(Timeout = 120_000)]
    public async Task ServerThatHasLostItsRoster_GetsNoSecondMaskedUpdate()
    {
        await using var run = new SecureRun(4, rounds: 2);
        run.Tap.Passes = message =>
        {
            if (!message.IsReply(1, Kind.Mask) || message.Client != 3 || !run.IsFirst("lost"))
                return Task.FromResult(true);
            _ = Task.Run(async () =>
            {
                await Wait.Until(() => run.Tap.Seen.Count(seen => seen.IsReply(1, Kind.Mask)) == 4, "all have masked");
                new SecureRecords(run.Store.Records, SecureRun.Id).Delete(1);
                await run.Restart(0);
                await Wait.Pause(1000);     // attempts are numbered by seconds
                await run.RestartServer();
            });
            return Task.FromResult(false);
        };

        await run.Run();

        Assert.Equal([0, 4], run.Commits.Select(commit => commit.Participants.Length));
        Assert.All(run.Commits[0].Dropped, client => Assert.Contains("has already sent a masked update for round 1", client.Reason));
    }
}

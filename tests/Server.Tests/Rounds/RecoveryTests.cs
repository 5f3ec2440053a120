using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Starling.Server.Tests.Rounds;

/// <summary>
/// Crashes after every write, and damages every record. A server that loses its work recomputes the same hash, so these tests also
/// check which rounds stay committed.
/// </summary>
[Integration]
public sealed class RecoveryTests
{
    [Fact]
    public Task FedSpeed_RecoversFromEveryCrashAndEveryDamage() => CheckRecoveries("fedspeed", "trailing", hasCache: false);

    [Long]
    [Theory]
    [InlineData("fedspeed", "trailing")]
    [InlineData("fedspeed", "deferred")]
    [InlineData("dfedsam", "waiting")]
    [InlineData("dfedsam", "deferred")]
    [InlineData("asynchronous", "waiting")]
    [InlineData("asynchronous", "deferred")]
    [InlineData("fedavg", "gathered")]
    public Task WithoutRoomInTheCache_EveryCrashAndEveryDamageIsRecovered(string name, string mode) =>
        CheckRecoveries(name, mode, hasCache: false);

    [Long]
    [Theory]
    [InlineData("fedspeed", "trailing")]
    [InlineData("fedspeed", "deferred")]
    [InlineData("dfedsam", "waiting")]
    [InlineData("dfedsam", "deferred")]
    [InlineData("asynchronous", "waiting")]
    [InlineData("asynchronous", "deferred")]
    [InlineData("sampled", "batched")]
    [InlineData("sampled", "deferred")]
    public Task WithRoomInTheCache_EveryCrashAndEveryDamageIsRecovered(string name, string mode) =>
        CheckRecoveries(name, mode, hasCache: true);

    [Slow]
    [Fact]
    public async Task WithAnExternalClient_EveryCrashIsRecovered()
    {
        await using var server = await RecoveryServer.Start("waiting");
        var original = await server.Run(RecoveryServer.DescribeExternal("fedavg"));

        Assert.Equal(ExperimentPhase.Complete, original.Status.Phase);
        await CheckCrashes(server, original, "waiting");
    }

    [Fact]
    public async Task TheFirstGroupAfterARestart_KeepsTheRecordsOfThePreviousOne()
    {
        await using var server = await RecoveryServer.Start("deferred");
        var original = await server.Run(RecoveryServer.Describe("asynchronous"));

        await CheckDamage(server, await server.Recover(original.FindSnapshot(3)));
    }

    [Fact]
    public async Task AnExternalClient_GetsNoRoundBeforeThePreviousOneIsCommitted()
    {
        var calls = new CallLog();
        await using var server = await RecoveryServer.Start("waiting", services => services.AddSingleton<IIncomingGrainCallFilter>(calls));
        var attempts = 0;
        server.Records.BeforeWrite = key =>
        {
            if (key is { Table: Table.Commit, Round: 3 } && Interlocked.Increment(ref attempts) == 1)
                throw new IOException("The first commit of this round fails.");
        };

        await server.Run(RecoveryServer.DescribeExternal("fedavg"));

        var rounds = calls.Calls.Where(call => call.Order?.Who.Client == 2).Select(call => call.Order!.At).Distinct().Select(at => at.Round);
        Assert.Equal([1, 2, 3, 3, 4, 5, 6, 7], rounds);
    }

    [Slow]
    [Theory]
    [InlineData("fedspeed")]
    [InlineData("dfedsam")]
    [InlineData("asynchronous")]
    public async Task AnOrderlyStop_CommitsEveryFinishedRound(string name)
    {
        var yaml = RecoveryServer.Describe(name);
        var calls = new CallLog();
        var server = await RecoveryServer.Start("deferred", services =>
            services.AddSingleton<IIncomingGrainCallFilter>(calls).AddSingleton(new ExecutionOptions(UsesClientGrains: true)));
        string id;
        await using (server)
        {
            // Without results, the run stalls in its second group.
            calls.Drops = call => call.Result is { } result && server.Store.RoundsFinished(result.At.Experiment) >= 4;
            id = (await server.Running.Submit(yaml)).Id;
            await server.Running.Reach(id, 4);

            // An asynchronous run may have the results of two more rounds, and a round that ends during the stop is computed again.
            await Wait.Pause(name == "asynchronous" ? 1000 : 0);
        }

        var history = server.Records.GetHistory(id);
        var finished = history.Max(snapshot => snapshot.ListRounds(Table.Progress).LastOrDefault());
        Assert.InRange(finished, 4, 6);
        Assert.Equal(finished, history[^1].RoundsDone);
        await using var next = await RecoveryServer.Start("deferred");
        var resumed = await next.Recover(history[^1]);
        Assert.Equal((Digits.InProcess(yaml).FinalHash, finished), (resumed.Status.FinalHash, resumed.RoundsKept));
    }

    private static async Task CheckRecoveries(string name, string mode, bool hasCache)
    {
        await using var server = await RecoveryServer.Start(mode);
        if (!hasCache)
            server.DisableCache();

        // Rounds are gathered only if storage is slow compared to them.
        if (mode == "gathered")
            server.Records.BeforeWrite += key => Wait.PauseThread(key is { Table: Table.Commit, Round: 3 } ? 10 : 0);
        var yaml = RecoveryServer.Describe(name);
        var original = await server.Run(yaml);

        Assert.Equal(Digits.InProcess(yaml).FinalHash, original.Status.FinalHash);
        CheckUncommittedRounds(original, mode);
        await CheckCrashes(server, original, mode);
        await CheckDamage(server, original);
    }

    private static void CheckUncommittedRounds(RecordedRun run, string mode)
    {
        var allowed = mode switch
        {
            "waiting" => 1,
            "deferred" => RecoveryServer.GroupRounds,
            _ => 2,
        };
        foreach (var snapshot in run.History)
        {
            var written = snapshot.Records.Keys.Where(key => key.Table is Table.Client or Table.Progress);
            Assert.All(written, key => Assert.InRange(key.Round, 1, snapshot.RoundsDone + allowed));
            Assert.InRange(snapshot.ListRounds(Table.Client).Length, 0, mode == "deferred" ? 3 : 5);
            Assert.InRange(snapshot.ListRounds(Table.Server).Length, 0, 4);
        }

        if (mode == "deferred")
            Assert.Equal([0, 3, 6, 7], run.History.Select(snapshot => snapshot.RoundsDone).Distinct());
    }

    private static async Task CheckCrashes(RecoveryServer server, RecordedRun original, string mode)
    {
        foreach (var snapshot in original.History.Where(snapshot => snapshot.Has(Table.Submission)))
        {
            var recovered = await server.Recover(snapshot);

            // The last group stores no client states, so a crash before the final status may repeat it.
            var kept = mode == "deferred" ? Math.Min(snapshot.RoundsDone, 6) : snapshot.RoundsDone;
            Assert.Equal(original.Status, recovered.Status);
            Assert.InRange(recovered.RoundsKept, kept, snapshot.RoundsDone);
        }
    }

    private static async Task CheckDamage(RecoveryServer server, RecordedRun original)
    {
        // If round 6 was gathered with round 7, that commit is the newest.
        var newest = original.FindSnapshot(original.FindSnapshot(6).RoundsDone == 6 ? 6 : 7);
        var previous = original.FindSnapshot(newest.RoundsDone - 1).RoundsDone;
        foreach (var key in newest.Records.Keys.Where(key => key.Table is not (Table.Submission or Table.Status)))
        {
            var recovered = await server.Recover(newest.Damage(key));

            var outcome = $"{key} kept {recovered.RoundsKept} rounds: {recovered.Status}";
            Assert.True(original.Status.FinalHash == recovered.Status.FinalHash, outcome);
            if (recovered.RoundsKept < newest.RoundsDone)
                Assert.Contains($"to round {recovered.RoundsKept}. The {key.Table} record", recovered.Status.Message);
            if (key.Round > previous)
                Assert.True(recovered.RoundsKept >= previous, outcome);
            if (key.Round > newest.RoundsDone || (key.Table == Table.Server && key.Round <= previous))
                Assert.True(recovered.RoundsKept == newest.RoundsDone, outcome);
        }
    }
}

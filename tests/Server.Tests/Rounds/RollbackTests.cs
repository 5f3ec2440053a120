using System.Collections.Concurrent;
using Xunit;

namespace Starling.Server.Tests.Rounds;

/// <summary>The cases in which a server must not roll back, or must stop doing so.</summary>
[Slow]
public sealed class RollbackTests
{
    [Theory]
    [InlineData("fedspeed", "trailing")]
    [InlineData("dfedsam", "waiting")]
    public async Task ARecordThatIsAlwaysDamaged_FailsTheExperiment_UntilItIsResumed(string name, string mode)
    {
        await using var server = await RecoveryServer.Start(mode);
        var yaml = RecoveryServer.Describe(name);
        server.DisableCache();
        server.Records.Corrupts = key => key is { Table: Table.Client, Round: 4 };

        var failed = await server.Run(yaml);

        Assert.Equal(ExperimentPhase.Failed, failed.Status.Phase);
        Assert.Matches("The Client record .* round 4 is damaged.* 3 rollbacks did not get past round", failed.Status.Message);
        server.Records.Corrupts = _ => false;
        Assert.True(await server.Grains.GetGrain<IExperimentGrain>(failed.Id).Resume());
        Assert.Equal(Digits.InProcess(yaml).FinalHash, (await server.Finish(failed.Id)).Status.FinalHash);
    }

    [Fact]
    public async Task RollbacksThatMakeProgress_AreNotLimited()
    {
        await using var server = await RecoveryServer.Start("waiting");
        var yaml = RecoveryServer.Describe("dfedsam");
        var written = new ConcurrentDictionary<RecordKey, bool>();
        server.DisableCache();
        server.Records.Corrupts = key => key.Table == Table.Client && written.TryAdd(key, true);

        var run = await server.Run(yaml);

        Assert.Equal(Digits.InProcess(yaml).FinalHash, run.Status.FinalHash);
        Assert.InRange(run.History.Zip(run.History.Skip(1)).Count(pair => pair.Second.RoundsDone < pair.First.RoundsDone), 5, 7);
    }

    // Outputs are read only at the end, when the states of round 5 are long gone.
    [Fact]
    public async Task DamageToARecordThatIsNeededMuchLater_IsFoundAtTheStart()
    {
        await using var server = await RecoveryServer.Start("trailing");
        var original = await server.Run(RecoveryServer.Describe("sampled").Replace("rounds: 7", "rounds: 12"));
        var snapshot = original.FindSnapshot(6);

        var recovered = await server.Recover(snapshot.Damage(snapshot.FindKey(Table.Output, 6)));

        Assert.Equal((original.Status.FinalHash, 5), (recovered.Status.FinalHash, recovered.RoundsKept));
    }

    // Committing them would delete the states to which the run must return.
    [Fact]
    public async Task DeferredRoundsAfterADamagedState_AreNotCommitted()
    {
        await using var server = await RecoveryServer.Start("deferred");
        var yaml = RecoveryServer.Describe("sampled").Replace("rounds: 7", "rounds: 9").Replace("seed: 5", "seed: 3");
        var writes = 0;
        server.DisableCache();

        // With this seed, the client of round 6 takes part again in round 8, but not in round 7.
        server.Records.Corrupts = key => key is { Table: Table.Client, Round: 6 } && Interlocked.Increment(ref writes) == 1;
        var run = await server.Run(yaml);

        Assert.Equal(Digits.InProcess(yaml).FinalHash, run.Status.FinalHash);
        Assert.Contains("Rolled back from round 6 to round 3.", run.Status.Message);
    }

    [Fact]
    public async Task DamageBeforeARecordOfANewerVersion_ChangesNothing()
    {
        await using var server = await RecoveryServer.Start("trailing");
        var snapshot = (await server.Run(RecoveryServer.Describe("fedspeed"))).FindSnapshot(6);

        var id = server.Restore(snapshot.Damage(snapshot.FindKey(Table.Commit, 2)).MakeNewer(snapshot.FindKey(Table.Commit, 5)));

        await WaitForPause(server, id, "newer version");
        Assert.Single(server.Records.GetHistory(id));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task AnOutageDuringRecovery_DeletesNothing_AndCountsAsNoRollback(bool canRead)
    {
        await using var server = await RecoveryServer.Start("trailing");
        var original = await server.Run(RecoveryServer.Describe("fedspeed"));
        var snapshot = original.FindSnapshot(6);
        var failures = 0;
        server.Records.BeforeWrite = key => FailIf(key.Experiment != original.Id);
        server.Records.BeforeRead = key => FailIf(!canRead && key.Table == Table.Client);

        var id = server.Restore(snapshot.Damage(snapshot.FindKey(Table.Server, 6)));
        await WaitForPause(server, id, "outage 6");

        Assert.Single(server.Records.GetHistory(id));
        server.Records.BeforeRead = _ => { };
        server.Records.BeforeWrite = _ => { };
        var recovered = await server.Finish(id);
        Assert.Equal((original.Status.FinalHash, 5), (recovered.Status.FinalHash, recovered.RoundsKept));

        void FailIf(bool fails)
        {
            if (fails)
                throw new IOException($"outage {Math.Min(6, Interlocked.Increment(ref failures))}");
        }
    }

    [Theory]
    [InlineData("scaffold", nameof(Table.Server), 6, 5)]
    [InlineData("fedavg", nameof(Table.Commit), 2, 6)]
    public async Task WithExternalClients_DamageKeepsAllRounds_AndTheLastIntactModel(string algorithm, string table, int round, int intact)
    {
        await using var server = await RecoveryServer.Start("waiting");
        var yaml = RecoveryServer.DescribeExternal(algorithm);
        var snapshot = (await server.Run(yaml)).FindSnapshot(6);
        var shorter = await server.Run(yaml.Replace("rounds: 7", $"rounds: {intact}"));

        var failed = await server.Recover(snapshot.Damage(snapshot.FindKey(Enum.Parse<Table>(table), round)));

        Assert.Equal((ExperimentPhase.Failed, 6), (failed.Status.Phase, failed.RoundsKept));
        Assert.Matches($"The {table} record .* round {round} is damaged.* external clients", failed.Status.Message);
        using var http = server.Running.Http();
        Assert.Contains($"after round {intact}.", await http.GetStringAsync(Locate(failed, "incomplete.txt")));
        Assert.Equal(
            await http.GetByteArrayAsync(Locate(shorter, "model.safetensors")), await http.GetByteArrayAsync(Locate(failed, "model.safetensors")));

        static string Locate(RecordedRun run, string file) => $"/v1/experiments/{run.Id}/files/{file}?allow_incomplete=true";
    }

    [Fact]
    public async Task StatelessExternalClients_RepeatARecentRound()
    {
        await using var server = await RecoveryServer.Start("waiting");
        var original = await server.Run(RecoveryServer.DescribeExternal("fedavg"));
        var snapshot = original.FindSnapshot(6);

        var recovered = await server.Recover(snapshot.Damage(snapshot.FindKey(Table.Server, 6)));

        Assert.Equal((original.Status.FinalHash, 5), (recovered.Status.FinalHash, recovered.RoundsKept));
    }

    private static async Task WaitForPause(RecoveryServer server, string id, string reason)
    {
        var aggregator = server.Grains.GetGrain<IAggregatorGrain>(id);
        await Wait.Until(IsPaused, $"the status has '{reason}'");

        async Task<bool> IsPaused()
        {
            if ((await aggregator.Waiting()).Contains(reason, StringComparison.Ordinal))
                return true;
            Assert.True(server.Store.Status(id).IsActive, $"{server.Store.Status(id)}");
            await aggregator.Resume();
            return false;
        }
    }
}

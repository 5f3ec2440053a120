using Xunit;

namespace Starling.Server.Tests.Rounds;

[Integration]
public sealed class BestRecordsTests
{
    // With these steps, the loss goes up and down.
    private const string Yaml =
        """
        seed: 1
        rounds: 7
        data: { source: digits, clients: 2, train_samples: 40, test_fraction: 0.02 }
        model: { kind: linear }
        local: { steps: 2, batch_size: 2, learning_rate: 1 }
        algorithm: { name: fedavg }
        output: { best: test_loss }
        """;

    [Slow]
    [Theory]
    [InlineData("trailing")]
    [InlineData("deferred")]
    public async Task AfterEveryCrashAndEveryRollback_TheBestModelIsTheSame(string mode)
    {
        await using var server = await RecoveryServer.Start(mode);
        var original = await server.Run(Yaml);
        var best = Digits.InProcess(Yaml).Records.MinBy(record => record.TestLoss)!.Round;
        Assert.InRange(best, 2, 6);
        var newest = original.FindSnapshot(6);
        var damaged = newest.Records.Keys.Where(key => key.Table is Table.Output or Table.Server or Table.Commit).Select(newest.Damage);
        var crashed = original.History.Where(snapshot => CountOutputs(snapshot) > 0 && !snapshot.Has(Table.RunFile));

        foreach (var snapshot in crashed.Concat(damaged))
            Assert.Equal(FindBestFile(server, original), FindBestFile(server, await server.Recover(snapshot)));

        // A rollback by one commit must not need to start again.
        var rolledBack = await server.Recover(newest.Damage(newest.Records.Keys.Single(key => key is { Table: Table.Server, Round: 6 })));
        Assert.Equal(mode == "deferred" ? 3 : 5, rolledBack.RoundsKept);
    }

    [Fact]
    public async Task ARunThatKeepsImproving_StoresOnlyTheModelsThatARollbackMayNeed()
    {
        await using var server = await RecoveryServer.Start("trailing");

        var run = await server.Run(Yaml.Replace("learning_rate: 1", "learning_rate: 0.001").Replace("test_loss", "train_loss"));

        Assert.InRange(run.History.Max(CountOutputs), 4, 6);
        var newest = run.FindSnapshot(6);
        var rolledBack = await server.Recover(newest.Damage(newest.Records.Keys.Single(key => key is { Table: Table.Output, Round: 6 })));
        Assert.Equal((5, FindBestFile(server, run)), (rolledBack.RoundsKept, FindBestFile(server, rolledBack)));
    }

    private static int CountOutputs(StoreSnapshot snapshot) => snapshot.Records.Keys.Count(key => key.Table == Table.Output);

    private static StoredFile FindBestFile(RecoveryServer server, RecordedRun run) =>
        server.Store.RunFiles(run.Id)!.Single(file => file.Name == "best.safetensors");
}

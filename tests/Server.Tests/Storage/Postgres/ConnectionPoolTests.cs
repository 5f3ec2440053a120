using Npgsql;
using Xunit;

namespace Starling.Server.Tests.Storage.Postgres;

public sealed class ConnectionPoolTests
{
    [Theory]
    [InlineData("", 6)]
    [InlineData("Maximum Pool Size=100", 100)]
    [InlineData("maxpoolsize=2", 2)]
    [InlineData("Minimum Pool Size=9", 9)]
    public void ThePool_IsSmall_UnlessTheUserChoosesItsSize(string setting, int size) =>
        Assert.Equal(size, new NpgsqlConnectionStringBuilder(ConnectionPool.ApplyDefaults($"Host=db;{setting}")).MaxPoolSize);

    [PostgresFact]
    public async Task BlockedWrites_LeaveAConnectionForTheHealthCheck()
    {
        var database = SharedPostgres.NewDatabase();
        using var other = NpgsqlDataSource.Create(database);
        using var source = NpgsqlDataSource.Create($"{database};Maximum Pool Size=3");
        PostgresSchema.Migrate(other);
        var store = new PostgresRecordStore(source);
        using var blocker = other.OpenConnection();
        using var blocking = blocker.BeginTransaction();
        using var block = new NpgsqlCommand("LOCK starling_row", blocker);
        block.ExecuteNonQuery();

        var writes = Task.WhenAll(Enumerable.Range(0, 8).Select(round => Task.Factory.StartNew(
            () => store.Write(new("x", Table.Input, 0, round), [1]), default, TaskCreationOptions.LongRunning, TaskScheduler.Default)));
        await Wait.Until(() => CountBlocked(other) >= 2, "the writes are blocked");

        Assert.Equal(2, CountBlocked(source));
        blocking.Commit();
        await writes;
        Assert.Equal(8, store.Rounds("x", Table.Input).Count);
    }

    private static long CountBlocked(NpgsqlDataSource source)
    {
        using var command = source.CreateCommand(
            "SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND datname = current_database()");
        return (long)command.ExecuteScalar()!;
    }
}

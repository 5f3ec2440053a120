using Npgsql;
using Xunit;

namespace Starling.Server.Tests.Storage;

public sealed class PostgresTests
{
    [PostgresFact]
    public async Task Migrations_MayRunTwiceAndAtTheSameTime()
    {
        using var source = NpgsqlDataSource.Create(SharedPostgres.NewDatabase());

        await Task.WhenAll(Enumerable.Range(0, 6).Select(_ => Task.Run(() => PostgresSchema.Migrate(source))));
        new PostgresRecordStore(source).Write(new("x", Table.Input), [1]);
        PostgresSchema.Migrate(source);

        Assert.Equal([1], new PostgresRecordStore(source).Read(new("x", Table.Input))!.Bytes.ToArray());
    }

    [PostgresFact]
    public void ASiloThatStarts_DoesNotWaitForThoseThatWrite()
    {
        using var source = NpgsqlDataSource.Create(SharedPostgres.NewDatabase() + ";Options=-c lock_timeout=1000");
        PostgresSchema.Migrate(source);
        using var writer = source.OpenConnection();
        using var writing = writer.BeginTransaction();
        Ask("LOCK starling_row, starling_piece, starling_token, starling_silo, starling_cluster IN ROW EXCLUSIVE MODE");

        PostgresSchema.Migrate(source);

        Assert.Equal(2L, Ask("SELECT count(*) FROM pg_attribute WHERE attname = 'content' AND attstorage = 'e'"));
        Assert.Equal(2L, Ask("SELECT count(*) FROM pg_indexes WHERE indexname IN ('starling_row_submissions', 'starling_row_active')"));

        object? Ask(string sql)
        {
            using var command = new NpgsqlCommand(sql, writer, writing);
            return command.ExecuteScalar();
        }
    }

    [PostgresTheory]
    [InlineData("scaffold")]
    [InlineData("dfedsam")]
    public async Task AnExperiment_WaitsForADatabaseThatIsAway(string algorithm)
    {
        var yaml = Digits.Of(algorithm, rounds: 60);
        var expected = Digits.InProcess(yaml);
        using var server = new PostgresServer();
        await using var silo = await TestSilo.StartOnDatabase(server.ConnectionString);

        var id = silo.Submit(yaml);
        var before = await silo.Reach(id, 2);
        server.Stop();
        await Task.Delay(1500);
        server.Start();
        var status = await silo.End(id);

        Assert.InRange(before, 2, 59);
        Assert.Equal((ExperimentPhase.Complete, expected.FinalHash), (status.Phase, status.FinalHash));
    }
}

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

    [Long]
    [PostgresTheory]
    [InlineData("scaffold")]
    [InlineData("dfedsam")]
    public async Task AnExperiment_WaitsForADatabaseThatIsAway(string algorithm)
    {
        var yaml = Digits.Of(algorithm, rounds: 60);
        var expected = Digits.InProcess(yaml);
        using var server = new PostgresServer();
        await using var silo = await TestSilo.StartOnDatabase(server.ConnectionString);

        // The third commit waits for this lock, and so is in progress when the database stops.
        using var holder = new NpgsqlConnection(server.ConnectionString + ";Pooling=false");
        holder.Open();
        using var hold = new NpgsqlCommand(
            $"BEGIN; INSERT INTO starling_row (experiment, kind, owner, round, content) VALUES ('{algorithm}-0', {(int)Table.Commit}, 0, 3, '')", holder);
        hold.ExecuteNonQuery();
        var id = silo.Submit(yaml);
        var before = await silo.Reach(id, 2);
        server.Stop();
        await Wait.Pause(1500);
        server.Start();
        var status = await silo.End(id);

        Assert.Equal(2, before);
        Assert.Equal((ExperimentPhase.Complete, expected.FinalHash), (status.Phase, status.FinalHash));
    }

    [PostgresFact]
    public void ARoleThatMayNotCreateTables_IsAcceptedOnceTheyExist()
    {
        var owner = new NpgsqlConnectionStringBuilder(SharedPostgres.NewDatabase());
        var role = $"user_of_{owner.Database}";
        var limited = DatabaseUrl.ToConnectionString($"postgresql://{role}@{owner.Host}:{owner.Port}/{owner.Database}");
        Execute(owner.ConnectionString, $"CREATE ROLE {role} LOGIN; REVOKE CREATE ON SCHEMA public FROM PUBLIC");
        Assert.Contains("may create tables", Assert.Throws<InputException>(() => DatabaseStart.Prepare(limited)).Message);
        DatabaseStart.Prepare(owner.ConnectionString);
        Execute(owner.ConnectionString, $"GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA public TO {role}");

        DatabaseStart.Prepare(limited);

        using var source = NpgsqlDataSource.Create(limited);
        Assert.True(new PostgresRecordStore(source).Add(new("x", Table.Input), [1]));
    }

    [PostgresFact]
    public async Task AnExperiment_SurvivesAnInternalErrorOfTheDatabase()
    {
        var (yaml, database) = (Digits.Of("fedavg"), SharedPostgres.NewDatabase());
        await using var silo = await TestSilo.StartOnDatabase(database);
        Execute(database, $"""
            CREATE SEQUENCE attempts;
            CREATE FUNCTION fail_once() RETURNS trigger LANGUAGE plpgsql AS
                'BEGIN IF nextval(''attempts'') = 1 THEN RAISE internal_error; END IF; RETURN NEW; END';
            CREATE TRIGGER fail_once BEFORE INSERT ON starling_row FOR EACH ROW WHEN (NEW.kind = {(int)Table.Commit})
                EXECUTE FUNCTION fail_once()
            """);

        var status = await silo.End(silo.Submit(yaml));

        Assert.Equal((ExperimentPhase.Complete, Digits.InProcess(yaml).FinalHash), (status.Phase, status.FinalHash));
    }

    private static void Execute(string database, string sql)
    {
        using var source = NpgsqlDataSource.Create(database);
        using var command = source.CreateCommand(sql);
        command.ExecuteNonQuery();
    }
}

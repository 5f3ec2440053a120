using Npgsql;
using Starling.Server.Tests.Hostile;
using Xunit;

namespace Starling.Server.Tests.Storage.Postgres;

[Integration]
public sealed class DatabaseStartTests
{
    [Fact]
    public async Task IfAllHostsAreDown_TheServerWaits_AndNamesThem()
    {
        string[] hosts = [$"127.0.0.1:{FreePort.Next()}", $"127.0.0.1:{FreePort.Next()}"];

        var line = await ReadWaitMessage($"Host={string.Join(',', hosts)};Username=starling;Target Session Attributes=primary");

        Assert.All(hosts, host => Assert.Contains(host, line));
    }

    [Fact]
    public async Task WithSessionAttributesForOneHost_TheServerWaits() => Assert.StartsWith(
        "Waiting for the database",
        await ReadWaitMessage($"postgresql://starling@127.0.0.1:{FreePort.Next()}/starling?target_session_attrs=read-write"));

    [PostgresFact]
    public async Task IfNoHostHasTheRequestedRole_TheServerWaits() => Assert.Contains(
        "No suitable host",
        await ReadWaitMessage($"{SharedPostgres.NewDatabase()};Host=127.0.0.1,127.0.0.1;Target Session Attributes=standby"));

    [PostgresFact]
    public async Task WithARootCertificate_OnlyItsDatabaseIsAccepted()
    {
        using var postgres = new PostgresServer();
        using var issuer = new TestAuthority(Path.Combine(postgres.Folder, "issuer"));
        using var other = new TestAuthority(Path.Combine(postgres.Folder, "other"));
        await EnableTls(postgres, issuer.Issue());
        var port = new NpgsqlConnectionStringBuilder(postgres.ConnectionString).Port;

        await Prepare(issuer.Path);

        Assert.Contains("sslrootcert", (await Assert.ThrowsAsync<InputException>(() => Prepare(other.Path))).Message);
        Assert.Contains("missing.pem", (await Assert.ThrowsAsync<InputException>(() => Prepare("missing.pem"))).Message);

        async Task Prepare(string root)
        {
            using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
            var url = $"postgresql://starling@127.0.0.1:{port}/postgres?sslmode=require&sslrootcert={root}";
            await DatabaseStart.PrepareAsync(DatabaseUrl.ToConnectionString(url), TimeProvider.System, new RejectionLog(), limit.Token);
        }
    }

    [PostgresTheory]
    [InlineData("status = 6")]
    [InlineData("alive_at = now() - interval '1 minute'")]
    public async Task WhileASiloOfAnotherBuildIsAlive_TheServerWaits_AndNamesIt(string end)
    {
        var database = SharedPostgres.NewDatabase();
        await Prepare(new());
        await using var source = NpgsqlDataSource.Create(database);
        await Execute($"""
            INSERT INTO starling_cluster (deployment) VALUES ('lab');
            INSERT INTO starling_silo (deployment, address, port, generation, name, host, status, gateway_port, started_at, alive_at)
            VALUES ('lab', '127.0.0.1', 1, 1, 'same{SiloTable.NameSuffix}', '', 3, 0, now(), now()),
                ('lab', '127.0.0.1', 2, 1, 'other 0.4.0', '', 3, 0, now(), now())
            """);
        var log = new RejectionLog();

        var preparing = Prepare(log);
        await Wait.Until(() => preparing.IsCompleted || log.Lines.Count > 0, "the server waits");

        Assert.False(preparing.IsCompleted);
        Assert.Contains("127.0.0.1:2", Assert.Single(log.Lines));
        Assert.DoesNotContain("127.0.0.1:1", log.Lines.Single());
        await Execute($"UPDATE starling_silo SET {end} WHERE port = 2");
        await preparing.WaitAsync(TimeSpan.FromSeconds(20));

        Task Prepare(RejectionLog lines) => DatabaseStart.PrepareAsync(database, TimeProvider.System, lines, CancellationToken.None);

        async Task Execute(string sql)
        {
            await using var command = source.CreateCommand(sql);
            await command.ExecuteNonQueryAsync();
        }
    }

    private static async Task EnableTls(PostgresServer postgres, CertificateFiles files)
    {
        var (certificate, key, _) = files;

        // PostgreSQL accepts only a private key file of its own user.
        using var owner = TestProcess.Launch(new("/bin/sh", ["-c", "chmod 600 \"$0\" && chown --reference \"$1\" \"$0\"", key!, postgres.Folder]));
        await owner.WaitForExitAsync();
        await File.AppendAllTextAsync(
            Path.Combine(postgres.Folder, "data", "postgresql.conf"), $"ssl=on\nssl_cert_file='{certificate}'\nssl_key_file='{key}'\n");
        postgres.Stop();
        postgres.Start();
    }

    private static async Task<string> ReadWaitMessage(string database)
    {
        var log = new RejectionLog();
        using var stop = new CancellationTokenSource();
        var preparing = DatabaseStart.PrepareAsync(DatabaseUrl.ToConnectionString(database), TimeProvider.System, log, stop.Token);
        await Wait.Until(() => preparing.IsCompleted || log.Lines.Any(line => line != ""), "the server waits");
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => preparing);
        return Assert.Single(log.Lines);
    }
}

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

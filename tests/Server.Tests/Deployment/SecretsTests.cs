using System.Security.Cryptography.X509Certificates;
using Xunit;

namespace Starling.Server.Tests.Deployment;

public sealed class SecretsTests : IDisposable
{
    private const string CreateDatabase = "echo 17 >database/PG_VERSION";

    private readonly SecretsContainer _container = new();

    public void Dispose() => _container.Dispose();

    [OpenSslFact]
    public void FirstStart_GivesEachServiceOnlyItsOwnSecrets_AndLogsNone()
    {
        var log = _container.Run("manage prepare");

        var originals = new Dictionary<string, string>
        {
            ["admin/admin_token"] = "admin-token",
            ["admin/tls_authority"] = "authority.pem",
            ["client/client_token"] = "client-token",
            ["client/tls_authority"] = "authority.pem",
            ["database/database_password"] = "database-password",
            ["grafana/grafana_password"] = "grafana-password",
            ["prometheus/metrics_token"] = "metrics-token",
            ["prometheus/tls_authority"] = "authority.pem",
            ["silo/database"] = "database",
            ["silo/tls_authority"] = "authority.pem",
            ["silo/tls_certificate"] = "server.pem",
            ["silo/tls_key"] = "server.key",
            ["tokens/tokens.json"] = "tokens/tokens.json",
        };
        var expected = originals.ToDictionary(pair => pair.Key, pair => _container.Read($"secrets/{pair.Value}"));
        Assert.Equal(expected, _container.ReadAll("readers"));
        Assert.Equal("The secrets in the volume 'secrets' are ready.\n", log);
        Assert.Empty(_container.ReadAll("deploy"));
        AssertUsable();
    }

    [OpenSslFact]
    public void SecondStart_AndAnExport_KeepTheSecrets()
    {
        _container.Run($"manage prepare; {CreateDatabase}");
        var first = _container.ReadAll("readers");

        _container.Run("manage prepare; manage export; manage prepare");

        Assert.Equal(first, _container.ReadAll("readers"));
        Assert.Equal(first["admin/admin_token"], _container.Read("deploy/secrets/admin-token"));
        Assert.Equal("700\n", _container.Run("stat -c %a deploy/secrets"));
    }

    [OpenSslFact]
    public void InterruptedStarts_LeaveNothingHalfWritten()
    {
        // The first write of each original is cut short, and the script is killed.
        _container.WriteScript("bin/install", """
            /usr/bin/install "$@"
            target=${!#}
            [[ -f $target && $target == "$PWD"/secrets/* ]] && ! grep -qsxF "$target" killed || exit 0
            echo "$target" >>killed
            truncate -s 5 "$target"
            kill -9 $PPID
            """);

        _container.Run("for attempt in {1..10}; do manage prepare && exit 1; [[ ! -e tmp/ready ]]; done; manage prepare");

        Assert.Equal("", _container.Run("find . -name '*.partial'"));
        AssertUsable();
    }

    [OpenSslFact]
    public void HostFolder_IsImportedWithItsChanges_AndCanThenBeRemoved()
    {
        _container.Run($"manage export starling.example; {CreateDatabase}");
        var host = _container.ReadAll("deploy/secrets");
        var revoked = host["client-token"].Split('.')[0];

        _container.Run("manage prepare");
        Assert.Equal(host, _container.ReadAll("deploy/secrets"));
        AssertUsable("starling.example");
        _container.Run($"app/starling token revoke {revoked} --data deploy/secrets/tokens; manage publish");
        var imported = _container.ReadAll("readers");
        _container.Run("rm -r deploy/secrets readers/*; manage prepare");

        Assert.Equal(imported, _container.ReadAll("readers"));
        Assert.Equal(host["database-password"], imported["database/database_password"]);
        Assert.Equal(host["admin-token"], imported["admin/admin_token"]);
        Assert.DoesNotContain(revoked, imported["tokens/tokens.json"]);
    }

    [OpenSslFact]
    public void ExistingDatabase_NeverGetsANewPassword()
    {
        _container.Run(CreateDatabase);

        Assert.Contains("The database exists, but its password", _container.Run("manage prepare", exitCode: 1));
        Assert.Contains("Restore deploy/secrets", _container.Run("manage export", exitCode: 1));
        Assert.Equal("", _container.Run("find deploy readers secrets tmp -type f"));
    }

    [OpenSslFact]
    public void SecretsOfAnotherCluster_AreNotImported()
    {
        _container.Run($"{CreateDatabase}; mkdir deploy/secrets");
        _container.Run("echo ours >secrets/database-password; echo theirs >deploy/secrets/database-password");

        Assert.Contains("Move that folder away", _container.Run("manage prepare", exitCode: 1));
        Assert.Equal("ours\n", _container.Read("secrets/database-password"));
    }

    [Long]
    [OpenSslFact]
    public void UnusableCertificates_AreNamed_WithARemedyThatWorks()
    {
        const string SelfSigned = "openssl req -x509 -subj /CN=other -nodes -newkey ec -pkeyopt ec_paramgen_curve:prime256v1";
        (string Damage, string File, string Reason)[] cases =
        [
            ("cp authority.key server.key", "server.key", "does not match"),
            ("openssl x509 -in server.pem -signkey server.key -days 0 -out old; mv old server.pem", "server.pem", "has expired"),
            ($"{SelfSigned} -pkeyopt ec_param_enc:explicit -keyout authority.key -out authority.pem", "authority.pem", "explicit curve"),
            ($"{SelfSigned} -keyout authority.key -out authority.pem", "server.pem", "verification with authority.pem failed"),
            ("echo text >authority.pem", "authority.pem", "not in PEM format"),
        ];
        _container.Run("manage export 192.0.2.7; manage prepare");
        foreach (var (damage, file, reason) in cases)
        {
            var published = _container.ReadAll("readers");
            _container.Run($"cd deploy/secrets; {damage}");

            var error = _container.Run("manage prepare", exitCode: 1);

            Assert.Matches($"{file} in deploy/secrets cannot be used: .*{reason}", error);
            Assert.Equal(published, _container.ReadAll("readers"));
            _container.Run($"manage {error.Split("./manage.sh ")[1]}");
            AssertUsable("192.0.2.7");
        }
    }

    [OpenSslFact]
    public void MountedFiles_BecomeReadable_OnlyIfTheirFolderStaysClosed()
    {
        const string Prepare = "manage prepare >/dev/null; stat -c %a deploy deploy/alerts.yml deploy/mine | xargs";
        _container.Run("cd secrets; mkdir tokens; echo unused | tee {admin,client,metrics}-token tokens/tokens.json");
        _container.Run("umask 027; mkdir -p deploy; touch deploy/{alerts.yml,mine}; ln -s mine deploy/prometheus.yml");

        Assert.Contains("755 640 640", _container.Run($"chmod 755 deploy; {Prepare}"));
        Assert.Contains("750 644 640", _container.Run($"chmod 750 deploy; {Prepare}"));
    }

    [OpenSslFact]
    public void Renewal_ListsTheNamesThatItRemoves_WithARemedyThatWorks()
    {
        // With tokens in place, the script does not start the tool.
        _container.Run("cd secrets; mkdir tokens; echo unused | tee {admin,client,metrics}-token tokens/tokens.json; manage prepare");
        Assert.DoesNotContain("warning", _container.Run("manage renew-certificate starling.example 192.0.2.7"));

        var warning = _container.Run("manage renew-certificate silo-3").Split('\n')[0];

        Assert.Contains("removed from the certificate: starling.example 192.0.2.7.", warning);
        Assert.DoesNotContain("warning", _container.Run($"manage {warning.Split("./manage.sh ")[1]}"));
        using var certificate = X509Certificate2.CreateFromPem(_container.Read("readers/silo/tls_certificate"));
        Assert.All(["silo-3", "starling.example", "192.0.2.7"], host => Assert.True(certificate.MatchesHostname(host), host));
    }

    private void AssertUsable(string host = "silo-2")
    {
        var files = _container.ReadAll("readers");
        using var certificate = X509Certificate2.CreateFromPem(files["silo/tls_certificate"], files["silo/tls_key"]);
        Assert.True(certificate.MatchesHostname(host), host);
        Assert.Matches("^[0-9a-f]{48}$", files["database/database_password"]);
        Assert.Matches("^[0-9a-f]{48}$", files["grafana/grafana_password"]);
        Assert.EndsWith($"Password={files["database/database_password"]}", files["silo/database"]);
        foreach (var path in (string[])["admin/admin_token", "client/client_token", "prometheus/metrics_token"])
        {
            Assert.Matches(@"^\w+\.\S{43,}$", files[path]);
            Assert.Contains(files[path].Split('.')[0], files["tokens/tokens.json"]);
        }
    }
}

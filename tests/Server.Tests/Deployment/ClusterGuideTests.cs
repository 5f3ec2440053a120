using Xunit;
using static Starling.Server.Tests.Deployment.ComposeTests;

namespace Starling.Server.Tests.Deployment;

/// <summary>Checks the recipes for the Compose cluster without a container engine.</summary>
public sealed class ClusterGuideTests
{
    private const string Cluster = "docker-compose.yml";

    [Fact]
    public void ThirdSilo_IsLikeTheSecond_WithItsOwnAddressAndNoPorts()
    {
        var service = FindCode("hostname: silo-3")["text".Length..];
        var edited = SourceTree.Read(Cluster).Replace("\nservices:", $"\nservices:{service}");
        var second = Services(Cluster)["silo-2"];
        second.Children.Remove("ports");

        Assert.Equal($"{second}".Replace("silo-2", "silo-3").Replace("}.12", "}.13"), $"{Find(Parse(edited), "services", "silo-3")}");
    }

    [Fact]
    public void PythonStudy_WritesToTheDataVolume() => Assert.Contains("--out /data/", FindCode("admin run net.py"));

    [LinuxFact]
    public void RemedyForAStrictUmask_OpensEveryMount_ButNoSecret()
    {
        using var shell = new SecretsContainer();
        var mounts = string.Join(' ', Services(Cluster).Values.SelectMany(service => Items(service, "volumes"))
            .Select(volume => volume.Split(':')[0]).Where(source => source.StartsWith("./deploy/", StringComparison.Ordinal)));
        shell.Run($"tar -C '{SourceTree.Root}' -c --exclude=secrets deploy | tar -x; mkdir deploy/secrets; chmod -R go= deploy");

        shell.Run(FindCode("chmod -R"));

        Assert.Equal("", shell.Run($"find {mounts} ! -perm -o=r -o -type d ! -perm -o=x"));
        Assert.Equal("700\n", shell.Run("stat -c %a deploy/secrets"));
    }

    [LinuxFact]
    public void FailedBackup_KeepsTheEarlierDump()
    {
        using var shell = new SecretsContainer();
        var backup = FindCode("database pg_dump");

        shell.Run($"date() {{ echo first; }}; docker() {{ echo dump; }}; {backup}");
        shell.Run($"date() {{ echo second; }}; docker() {{ [[ $2 == cp ]]; }}; {backup}", exitCode: 1);

        Assert.Contains("dump\n", shell.ReadAll("backup").Values);
    }

    private static string FindCode(string part) =>
        Assert.Single(SourceTree.Read("docs/deploy/compose.md").Split('`'), code => code.Contains(part));
}

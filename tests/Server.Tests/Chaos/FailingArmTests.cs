using Starling.Server.Tests.Rounds;
using Xunit;

namespace Starling.Server.Tests.Chaos;

[Slow]
public sealed class FailingArmTests
{
    [Fact]
    public async Task AStudy_FinishesItsOtherArms_AndGivesTheReason()
    {
        using var folder = new TempFolder();
        await using var server = await RecoveryServer.Start("trailing");
        server.Records.BeforeWrite = key =>
        {
            if (key.Table == Table.Commit && key.Experiment.StartsWith("faulty", StringComparison.Ordinal))
                throw new StarlingException("This is the reason.");
        };
        folder.Write("faulty.yaml", RecoveryServer.Describe("fedavg"));
        folder.Write("healthy.yaml", RecoveryServer.Describe("fedspeed"));
        string[] study = ["run", folder["faulty.yaml"], folder["healthy.yaml"], "--seeds", "5", "--out", folder["study"]];

        var (code, _, errors) = await TestProcess.RunAsync(
            new("dotnet", [PublishedTool.Assembly, .. study, "--server", $"{server.Running.Server.GrpcUrl}"]));

        Assert.Equal(1, code);
        Assert.Contains("This is the reason.", errors);
        Assert.Contains("because faulty failed on the server", errors);
        Assert.Equal(5, Directory.GetFiles(folder["study/healthy"], "metrics.csv", SearchOption.AllDirectories).Length);
    }
}

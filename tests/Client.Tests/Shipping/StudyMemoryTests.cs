namespace Starling.Client.Tests.Shipping;

[Long]
public sealed class StudyMemoryTests
{
    [Fact]
    public void AStudy_OnMoreCoresThanItsHeapCanFeed_CompletesAndVerifies()
    {
        using var folder = new TempFolder();
        File.WriteAllText(folder["large.yaml"], """
            rounds: 2
            data: { source: digits, clients: 1, test_fraction: 0.02, loss_samples: 8 }
            model: { kind: mlp, hidden: [1600, 1600] }
            local: { steps: 1, batch_size: 8, learning_rate: 0.01 }
            algorithm: { name: fedavg }
            """);

        // The script builds the tool if necessary, which needs more memory.
        ShippedTool.Published.Run(folder.Path, "--version");
        foreach (var command in (string[][])[["run", "large.yaml", "--seeds", "6", "--out", "study"], ["verify", "study"]])
        {
            var (code, _, errors) = ShippedTool.Start(
                SourceTree.Path("starling"), folder.Path, command, ("DOTNET_GCHeapHardLimit", "0x10000000"), ("DOTNET_PROCESSOR_COUNT", "6"));

            Assert.True(code == 0, errors);
        }
    }
}

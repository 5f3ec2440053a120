namespace Starling.Client.Tests.Tabular;

public sealed class RareClassTests : TableWorkspace
{
    [Theory]
    [InlineData("cross_entropy")]
    [InlineData("logistic")]
    public async Task TheWeightedLoss_IsDividedByTheBatchSize(string loss)
    {
        Folder.Write("data.csv", "x,label\n1,0\n2,1\n");

        var run = await Run("clients: 1, test_path: data.csv, normalise: false", "rounds=1", $"model={{ kind: linear, loss: {loss}, init: zeros, class_weights: [1, 5] }}");

        // At zero both probabilities are 1/2, so the last bias moves by 0.5·(5 − 1)/2 over 2 samples.
        var tensors = SafeTensorsReader.Read(Path.Combine(run, "model.safetensors"));
        Assert.Equal([1.125f, 0.5f], tensors.Select(tensor => tensor.Data.Span[^1]));
        var logits = loss == "logistic" ? 1 : 2;
        double[] losses = [Math.Log(1 + Math.Exp(logits * 1.625)), Math.Log(1 + Math.Exp(-logits * 2.75))];
        Assert.Equal((losses[0] + (5 * losses[1])) / 2, ReadLastRound(run).TrainLoss!.Value, 1e-9);
        Assert.Equal(losses.Average(), ReadLastRound(run).TestLoss!.Value, 1e-9);
    }

    [Fact]
    public void BalancedWeights_CoverAllClients()
    {
        WriteTable("x,label", 40, i => $"{Draw(i)},{(i < 32 ? 0 : 1)}");
        const string Keys = "clients: 4, test_fraction: 0, partition: { kind: contiguous }";

        Assert.Contains("  class_weights: [0.625, 2.5]\n", Load(Keys, "model.class_weights=balanced").File.Text);
        Assert.Contains("3 weights are given, but there are 2 classes", Reject(Keys, "model.class_weights=[1, 2, 3]"));
    }

    [Fact]
    public async Task ASummary_ShowsTheRequestedMetrics_AndNamesTheImbalance()
    {
        WriteRareClass();

        var (_, output, error) = await Captured.RunAsync("run", WriteExperiment("clients: 2"), "--set", "rounds=20", "--set", "evaluation.metrics=[auc]");

        Assert.Matches(@"(?s)rounds +balanced accuracy +best.*─+\n +20 +50\.0 %.* auc +\n─+\n +[01]\.\d{3}", output);
        Assert.Contains("set model.class_weights: balanced", output);
        Assert.DoesNotContain("learning_rate", output + error);
    }

    [Fact]
    public async Task AStudy_GroupsSeedsWithDifferentFittedValues_AndShowsBalancedAccuracy()
    {
        WriteRareClass();
        var plain = WriteExperiment("clients: 2, missing: mean, normalise: true");
        var weighted = Folder.Write("weighted.yaml", File.ReadAllText(plain).Replace("linear", "linear, class_weights: balanced"));

        await Succeed("run", plain, weighted, "--seeds", "3", "--out", Folder["study"]);

        var runs = Directory.GetFiles(Folder["study"], "manifest.json", SearchOption.AllDirectories).Order().Select(Path.GetDirectoryName);
        var table = await Succeed(["compare", .. runs!]);
        Assert.Matches(@"^ +balanced accuracy .*\n─+\ntable +50.0 ± 0.0 .*\nweighted +[7-9]\d\.\d ± [\d.]+ ", table);
        await Succeed("verify", Folder["study"]);
    }

    private void WriteRareClass() => WriteTable("x,label", 400, i => $"{Draw(i)},{(Draw(i) > 0.92 ? 1 : 0)}");
}

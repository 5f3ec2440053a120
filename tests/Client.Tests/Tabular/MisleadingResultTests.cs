using Starling.Experiments.Setup.Data;
using Starling.Training.Data;

namespace Starling.Client.Tests.Tabular;

public sealed class MisleadingResultTests : TableWorkspace
{
    private const string Regression = "model.loss=half_squared_error";

    // A constant prediction makes 100 errors.
    [Theory]
    [InlineData(9, true)]
    [InlineData(10, false)]
    public void AColumn_Leaks_IfItLeavesUnderATenthOfTheErrors(int errors, bool leaks)
    {
        WriteTable("x,family,label", 200, i => $"{Draw(i)},{"abcd"[i % 4]},{(i < errors ? i + 1 : i) % 2}");

        var findings = Load("clients: 2, categories: auto, test_fraction: 0").ListStoredFindings();

        Assert.Equal(leaks ? "label_leak" : null, findings.SingleOrDefault()?.Topic);
        Assert.All(findings, finding => Assert.Matches("column 'family' alone .* data.ignore_columns", finding.Text));
    }

    [Fact]
    public void ALeak_IsFoundInALargeTableWhoseClassesAlternate()
    {
        WriteTable("x,copy,label", 10_000, i => $"{Draw(i)},{i % 2},{i % 2}");

        Assert.Equal("label_leak", Assert.Single(Load("clients: 2, test_fraction: 0").Data.Findings).Topic);
    }

    [Theory]
    [InlineData(22.1, 2, true)]
    [InlineData(22, 2, false)]
    [InlineData(1000, 0, false)]
    public void AClient_HasOtherUnits_BeyondTenDeviationsFromTheMedian(double mean, double deviation, bool differs)
    {
        var squares = 100 * deviation * deviation;
        ColumnStatistics[]?[] clients = [[new(100, 1, squares)], null, [new(100, 2, squares)], [new(100, mean, 1e6)], [new(9, 1e9, 1)]];

        var findings = UnitCheck.CompareClients(clients, ["age"]);

        Assert.Equal(differs ? 1 : 0, findings.Count());
        Assert.All(findings, finding => Assert.Contains("of client 3 in column 'age' are", finding.Text));
    }

    [Fact]
    public void OneCommonRow_IsNoLeak()
    {
        WriteTable("x,label", 300, i => i % 3 == 0 ? "0,0" : $"{Draw(i)},{i % 2}");

        Assert.Empty(Load("clients: 2").Data.Findings);
    }

    [Fact]
    public void FilledGaps_DoNotHideOtherUnits()
    {
        WriteTable("site,glucose,label", 300, i => $"{i % 3},{(i % 5 < 2 ? "" : (5 + Draw(i)) * (i % 3 == 2 ? 18 : 1))},{i % 2}");

        var data = Load("partition: { kind: column, column: site }, missing: mean").Data;

        Assert.Contains(data.Findings, finding => finding.Text.Contains("client 2 in column 'glucose'"));
    }

    [Fact]
    public async Task ATableWithOneClass_IsRejected()
    {
        WriteTable("x,label", 100, i => $"{Draw(i)},1");

        var (code, _, error) = await Captured.RunAsync("run", WriteExperiment("clients: 2"));

        Assert.Equal(ExitCode.BadInput, code);
        Assert.Contains("only one class, '1'", error);
    }

    [Fact]
    public async Task ATestSetWithOneClass_NamesTheOther()
    {
        WriteTable("x,label", 100, i => $"{Draw(i)},{"ab"[i % 2]}");
        WriteTable("x,label", 20, i => $"{Draw(i + 100)},a", "test.csv");

        var run = new Run(await Run("clients: 2, test_path: test.csv", "evaluation.metrics=[auc]"));

        Assert.Matches("lacks class 'b'.* AUC is undefined", Assert.Single(run.Observations));
    }

    [Fact]
    public async Task WithARareClass_ARunCountsItsSamples_AndAStudyScoresTheBalancedAccuracy()
    {
        // Only 4 of the 20 rare test samples differ from the others.
        WriteTable("x,label", 200, i => $"{(i < 20 ? 5 : 0) + Draw(i)},{(i < 20 ? 1 : 0)}");
        WriteTable("x,label", 200, i => $"{(i < 4 ? 5 : 0) + Draw(i + 200)},{(i < 20 ? 1 : 0)}", "test.csv");

        var run = new Run(await Run("clients: 2, test_path: test.csv", "rounds=40"));
        var table = await Succeed("run", Folder["table.yaml"], "--seeds", "1", "--out", Folder["study"]);

        Assert.Contains("finds 4 of 20 samples of class 1.", run.Observations[0]);
        Assert.Contains("Balanced accuracy in %", table);
        Assert.Contains("Balanced accuracy in %", await Succeed("run", Folder["table.yaml"], "--seeds", "1", "--vary", "local.steps=1,2", "--out", Folder["sweep"]));
        Assert.DoesNotContain("dominates", await Succeed("compare", Folder["study"], "--measure", "test_accuracy"));
    }

    [Fact]
    public async Task WithClassWeights_ChanceIsJudgedByTheBalancedAccuracy()
    {
        // The model predicts the sign of x. It finds 24 of 60 and 32 of 40, which is 56 % in all and 60 % balanced.
        WriteTable("x,label", 100, i => $"{(i < 60 ? -2 : 1) + Draw(i)},{(i < 60 ? 0 : 1)}");
        WriteTable("x,label", 100, i => $"{(i is < 24 or >= 92 ? -2 : 1) + Draw(i + 100)},{(i < 60 ? 0 : 1)}", "test.csv");
        WriteTable("x,label", 100, i => $"{1 + Draw(i + 100)},{(i < 60 ? 0 : 1)}", "constant.csv");

        var plain = new Run(await Run("clients: 2, test_path: test.csv"));
        var weighted = new Run(await Run("clients: 2, test_path: test.csv", "model.class_weights=balanced"));
        var constant = new Run(await Run("clients: 2, test_path: constant.csv", "model.class_weights=balanced"));

        Assert.Contains("test accuracy, 56.0 %, is no better", plain.Observations[0]);
        Assert.Empty(weighted.Observations);
        Assert.Contains("balanced accuracy, 50.0 %, is no better", constant.Observations[0]);
    }

    [Theory]
    [InlineData("model.hidden=[16]", "model.kind=mlp", true)]
    [InlineData("local.optimizer={ kind: adam, keep_state: false }", "evaluation.metrics=[r2]", true)]
    [InlineData("local.optimizer={ kind: adam, keep_state: false }", "rounds=30", true)]
    [InlineData("model.kind=linear", "rounds=30", false)]
    public async Task LargeTargets_AreNamed_OnlyIfTrainingFails(string first, string second, bool fails)
    {
        WriteTable("x,label", 100, i => $"{Draw(i)},{3e8 + (1e5 * Draw(i))}");
        var file = WriteExperiment("clients: 2, normalise: { targets: [0, 1] }");

        var (_, output, error) = await Captured.RunAsync("run", file, "--set", Regression, "--set", first, "--set", second);

        Assert.Equal(fails, (output + error).Contains("magnitude 3e+08, and are not standardised"));
    }

    [Fact]
    public void ASiteWithImagesInBytes_IsToldTheServersScale()
    {
        var data = "data={ source: external, features: 4, image: [1, 2, 2], classes: 2, external_clients: 1 }";
        var experiment = ExperimentFile.Load(WriteExperiment(""), [data]);
        var samples = Dataset.OfFloats([0, 255, 255, 0, 255, 0, 0, 255], 4, [0, 1], 2, new(1, 2, 2));

        var error = Assert.Throws<InputException>(() => DataStage.RunAtSite(experiment, samples, null, null));

        Assert.Contains("use the scale of the server's images, which is 0 to 1", error.Message);
    }
}

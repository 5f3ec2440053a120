namespace Starling.Client.Tests.Tabular;

public sealed class PredictTests : TableWorkspace
{
    private const string Prepared = "clients: 4, test_path: test.csv, categories: auto, missing: mean, normalise: true";

    [Theory]
    [InlineData("algorithm.name=fedavg", "model={ kind: mlp, hidden: [5], bias: false }")]
    [InlineData("algorithm.name=fedau", "model.loss=logistic")]
    [InlineData("algorithm.name=fedspeed")]
    [InlineData("algorithm.name=dfedsam", "topology.kind=ring")]
    [InlineData("algorithm={ name: onebit_adam, warmup_rounds: 3, epsilon: 0.1 }")]
    [InlineData("algorithm.name=econtrol", "compression.up={ kind: top_k, k: 4 }")]
    public async Task WithEachCoreAlgorithm_PredictionsReproduceTheRun(params string[] sets)
    {
        WriteTable("dose,ward,label", 120, i => string.Join(',', CreateRow(i)));
        WriteTable("dose,ward,label", 50, i => string.Join(',', CreateRow(200 + i)), "test.csv");
        var shuffled = WriteTable(",Ward,Dose", 50, i => $"{i},{CreateRow(200 + i)[1]},{CreateRow(200 + i)[0]}", "new.csv");
        var run = await Run(Prepared, [.. sets, "model.class_weights=balanced"]);

        var lines = await Predict(run, shuffled);

        Assert.Equal("label,probability_ill,probability_well", lines[0]);
        var rows = lines[1..].Select((line, i) => (Cells: line.Split(','), Label: CreateRow(200 + i)[2])).ToArray();
        Assert.Equal(ReadLastRound(run).TestAccuracy, rows.Count(row => row.Cells[0] == row.Label) / 50.0);
        Assert.Equal(ReadLastRound(run).TestLoss!.Value, rows.Average(row => -Math.Log(Parse(row.Cells[row.Label == "ill" ? 1 : 2]))), 1e-6);
        Assert.Equal(ReadHash(run), ReadHash((await Succeed("run", Path.Combine(run, "experiment.yaml"), "--quiet")).Trim()));
        await Succeed("resume", run, "--rounds", "6");
        Assert.StartsWith("identical", await Succeed("verify", run));
    }

    [Fact]
    public async Task AGlobalModelWithAnUntrainedPart_IsRejected()
    {
        var table = WriteTable("x,label", 40, i => $"{Draw(i)},{i % 2}");
        var run = await Run("clients: 2", "model={ kind: mlp, hidden: [3], parts: { personal: 1 } }");

        Assert.Contains("untrained; use the model of a site", (await Captured.RunAsync("predict", run, table)).Error);
    }

    [Fact]
    public async Task UnusableRows_StayEmpty_AndAFormulaStaysText()
    {
        WriteTable("x,y,label", 40, i => i % 2 == 0 ? "-1,0,=1+1" : "1,0,well");
        var run = await Run("clients: 1, missing: drop");

        var (_, output, error) = await Captured.RunAsync("predict", run, Folder.Write("new.csv", "y,x\n0,?\n0,-1\n,\n0,high\n0\n\n0,1\n0,1,2\n"));

        var lines = output.TrimEnd('\n').Split('\n')[1..];
        Assert.Equal(["", "\"'=1+1\"", "", "", "", "well", ""], lines.Select(line => line.Split(',')[0]));
        Assert.Equal(",,", lines[0]);
        Assert.Contains("5 of 7 rows are unusable", error);
    }

    [Fact]
    public async Task Regression_GivesValues_AlsoWithoutTheLabelColumn_AndFromAnArray()
    {
        WriteTable("", 40, i => $"{(3 * Draw(i)) + 2},{Draw(i)},0");
        var run = await Run("clients: 1, header: false, label: 1, normalise: true", "model.loss=half_squared_error", "rounds=60");
        using (var npz = new NpzWriter(Folder["new.npz"]))
        {
            npz.Add<float>("X", [1, 2], [2, 0]);
            npz.Complete();
        }

        foreach (var file in new[] { Folder.Write("with.csv", "0,2,0\n"), Folder.Write("without.csv", "2,0\n"), Folder["new.npz"] })
            Assert.Equal(8, Parse((await Predict(Path.Combine(run, "model.safetensors"), file))[1]), 1e-4);
    }

    [Fact]
    public async Task AColumnInOtherUnits_GetsANote_ButASingleOutlierDoesNot()
    {
        WriteTable("ward,dose,label", 40, i => $"{"abc"[i % 3]},{Draw(i)},{i % 2}");
        var run = await Run("clients: 1, categories: auto, normalise: true");

        var (_, _, ofUnits) = await Captured.RunAsync("predict", run, Folder.Write("units.csv", "dose,ward\n500,a\n300,b\n0,c\n"));
        var (_, _, ofOutlier) = await Captured.RunAsync("predict", run, Folder.Write("outlier.csv", "dose,ward\n500,a\n0.3,b\n0,c\n"));
        var (_, _, ofSmall) = await Captured.RunAsync("predict", run, WriteTable("dose,ward", 10, i => $"{Draw(i) / 1000},a", "small.csv"));

        Assert.Equal(ofUnits, ofSmall);
        Assert.Matches("than in training: '?dose'?\\. Check the units", ofUnits);
        Assert.Equal("", ofOutlier);
    }

    [Fact]
    public async Task AMostlyEmptyColumn_GetsANote_ButAFewGapsDoNot()
    {
        WriteTable("dose,ward,label", 40, i => string.Join(',', CreateRow(i)));
        var run = await Run("clients: 1, categories: auto, missing: mean");

        var (_, _, ofNumbers) = await Captured.RunAsync("predict", run, Folder.Write("new.csv", "ward,dose\na,\nb,?\n,3\n"));
        var (_, _, ofCategories) = await Captured.RunAsync("predict", run, Folder.Write("new.csv", "ward,dose\n,1\n"));
        var (_, _, ofHalf) = await Captured.RunAsync("predict", run, Folder.Write("new.csv", "ward,dose\na,\n,3\n"));

        Assert.Matches(@"^note: Most cells .* filled with the value from training: '?dose'?\..*$", ofNumbers);
        Assert.Matches(@"^note: Most cells .* category for missing values: '?ward'?\..*$", ofCategories);
        Assert.Equal("", ofHalf);
        Assert.Contains("not trained on images; give one CSV, Parquet or NPZ", (await Captured.RunAsync("predict", run, Folder.Path)).Error);
    }

    [Fact]
    public async Task AMissingColumnOrModel_IsAnError()
    {
        WriteTable("x,y,label", 40, i => $"{Draw(i)},0,{i % 2}");
        var file = Folder.Write("new.csv", "x,z\n1,2\n");

        var (code, output, error) = await Captured.RunAsync("predict", await Run("clients: 1"), file);

        Assert.Equal((ExitCode.BadInput, ""), (code, output));
        Assert.Contains("the model needs the column 'y'", error);
        Assert.Contains("there is no model here", (await Captured.RunAsync("predict", Folder.Path, file)).Error);
    }

    private static string[] CreateRow(int i) =>
        [i % 11 == 0 ? "" : $"{100 * Draw(i)}", $"{"abc?"[i % 4]}", Draw(i) + (i % 4 == 0 ? 0.3 : 0) > 0.85 ? "ill" : "well"];

    private static async Task<string[]> Predict(string model, string data) => (await Succeed("predict", model, data)).TrimEnd('\n').Split('\n');
}

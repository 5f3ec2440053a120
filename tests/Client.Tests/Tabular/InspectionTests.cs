namespace Starling.Client.Tests.Tabular;

public sealed class InspectionTests : TableWorkspace
{
    private static readonly Dictionary<string, Func<int, string>> _rows = new()
    {
        ["40 of 40 test samples (100 %) are also training samples"] = i => $"{Draw(i % 10)},{i % 2}",
        ["alone predicts the label"] = i => $"{i % 2},{i % 2}",
    };

    public static TheoryData<string> Findings => [.. _rows.Keys];

    [Theory]
    [MemberData(nameof(Findings))]
    public async Task AFinding_IsShownByEveryCommandThatLoadsTheData(string expected)
    {
        WriteTable("x,label", 200, _rows[expected]);
        var file = WriteExperiment("clients: 2");

        foreach (var command in new[] { "plan", "data show", "run" })
            Assert.Contains(expected, await Succeed([.. command.Split(' '), file, "--json"]));
    }

    [Theory]
    [InlineData(200, 50)]
    [InlineData(20, 8)]
    public void ATestFileThatIsTrainedOn_IsRejected(int trainingRows, int testRows)
    {
        WriteTable("x,label", trainingRows, i => $"{Draw(i)},{i % 2}");
        WriteTable("x,label", testRows, i => $"{Draw(i)},{i % 2}", "test.csv");

        var fault = Assert.Throws<InputException>(() => Load("clients: 2, test_path: test.csv"));

        Assert.Contains("all its samples are also training samples", fault.Message);
        Assert.Empty(Load("clients: 2").Data.Notes);
    }

    [Fact]
    public void ASoundTable_HasNoNote()
    {
        WriteTable("x,weekday,stage,label", 200, i => $"{Draw(i)},{i % 7},{(int)(20 * Draw(i + 500))},{i % 3}");

        Assert.Empty(Load("clients: 2").Data.Notes);
    }

    [Fact]
    public async Task AClassThatOnlyTheTestSetHas_LimitsTheAccuracy()
    {
        WriteTable("x,label", 100, i => $"{Draw(i)},{"ab"[i % 2]}");
        WriteTable("x,label", 50, i => $"{Draw(i + 100)},{"ababc"[i % 5]}", "test.csv");

        var output = await Succeed("run", WriteExperiment("clients: 2, test_path: test.csv"));

        Assert.Contains("10 of 50 test samples (20 %) cannot be classified correctly, because no training sample has their class: 'c'", output);
        Assert.Contains("cannot exceed 80.0 %", output);
    }

    [Fact]
    public async Task WithStaleUpdates_TheAdviceNamesTheServersRate()
    {
        var file = Folder.Write("stale.yaml", """
            seed: 1
            rounds: 750
            data: { source: digits, clients: 20, partition: { kind: dirichlet, alpha: 0.3, min_samples: 16 } }
            model: { kind: mlp, hidden: [32] }
            local: { steps: 5, batch_size: 16, learning_rate: 0.1 }
            algorithm: { name: fedavg }
            evaluation: { every: 10 }
            devices: { kind: log-normal, per_sample: 1ms, sigma: 0.8 }
            schedule: { kind: asynchronous, staleness: { kind: none } }
            output: { directory: runs }
            """);

        Assert.Contains("a smaller algorithm.server_learning_rate, such as 0.2.", await Succeed("run", file));
    }

    [Fact]
    public async Task TheNodesOfAGraph_AreNamed_AndSimilarNamesAreNoted()
    {
        WriteTable("x,label", 30, i => $"{Draw(i)},{i % 2}");
        Folder.Write("graph.csv", "source,target\nBoston,Denver\nDenver,BOSTON\n");
        string[] sets = ["algorithm.name=dfedsam", "topology={ kind: edges, path: graph.csv }"];

        var run = await Run("clients: 3", sets);

        Assert.Contains(Load("clients: 3", sets).Notes, note => note.Contains("count as two nodes"));
        Assert.Matches(",\"Denver\",[0-9.]+\n", File.ReadAllText(Path.Combine(run, "clients.csv")));
    }
}

namespace Starling.Client.Tests.Commands;

/// <summary>Runs and studies report the number that describes the algorithm, and say early if it will be worthless.</summary>
[Slow]
public sealed class ReportedResultTests : IDisposable
{
    private const string Common =
        """
        seed: 1
        rounds: 8
        data: { source: digits, clients: 16, train_samples: 320 }
        model: { kind: linear }
        local: { steps: 2, batch_size: 16, learning_rate: 0.3 }

        """;

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("ifca, clusters: 2", false)]
    [InlineData("per_fedavg, alpha: 0.1", true)]
    public async Task Study_GivesNoVerdictOnAModelThatClientsDoNotUse(string algorithm, bool hasGlobalModel)
    {
        const string Global = "evaluation: { personalised: false }";
        var table = await RunAsync(Write("a", "fedavg", Global), Write("b", algorithm, Global), "--seeds", "1");
        var selected = await Captured.RunAsync("compare", _folder["out"], "--measure", "test_accuracy", "--json");

        Assert.Contains(hasGlobalModel ? "--measure test_accuracy" : "personalised: true", table);
        Assert.Contains("incomparable", File.ReadAllText(_folder["out/table.csv"]));
        Assert.Equal(!hasGlobalModel, selected.Out.Contains("incomparable", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("ifca, clusters: 2", "evaluation: { personalised: true, client_test_fraction: 0.2 }", "personal_accuracy")]
    [InlineData("dfedavg", "topology: { kind: ring }", "mean_node_accuracy")]
    public async Task Run_ShowsTheAccuracyOfTheClientsModels(string algorithm, string keys, string column)
    {
        var output = await RunAsync(Write("a", algorithm, keys));

        var run = Directory.GetDirectories(_folder["out/a"]).Single();
        var title = column.Replace('_', ' ');
        var percent = $"{100 * MetricsCsv.ReadNumbers($"{run}/metrics.csv", column)[0][^1]:0.0}";
        Assert.Matches($@"round 8/8: .*{title} {percent}.*\n(.*\n)*.*rounds +{title}.*\n(.*\n)?.*{percent}", output);
        Assert.Contains($"final {title}", File.ReadAllText($"{run}/report.html"));
    }

    [Fact]
    public async Task Ifca_FromATrainedModel_SaysThatAllClientsChoseIt()
    {
        var trained = (await RunAsync(Write("a", "fedavg"), "--quiet")).Trim();

        var output = await RunAsync(Write("b", "ifca, clusters: 3"), "--set", $"model.init={{ run: {trained} }}");

        Assert.Contains("each of the 3 models: 16, 0, 0. All 16 clients chose the same model", output);
    }

    [Fact]
    public async Task AShortRunAtChanceLevel_SaysSoAtItsEnd_AndItsStudyNamesIt()
    {
        // The steps are too small for float32, so all classes keep the same score.
        var stuck = _folder.Write("stuck.yaml", Common.Replace("linear", "linear, init: zeros").Replace("0.3", "1e-60") + "algorithm: { name: fedavg }");

        var study = await RunAsync(Write("good", "fedavg"), stuck, "--seeds", "1");
        var single = await RunAsync(stuck);

        Assert.DoesNotContain("Consider stopping", study);
        Assert.Contains("stuck: every run learned nothing", study);
        Assert.DoesNotMatch("good.* learned nothing|warning: good", study);
        Assert.DoesNotContain("Consider stopping", single);
        Assert.Contains("no better than always predicting", single.Split("round 8/8")[1]);
    }

    [Fact]
    public async Task Sweep_IsValidatedWithEverySeed_BeforeItsFirstRun()
    {
        var file = Write("a", "dfedavg", "topology: { kind: erdos-renyi, p: 0.3 }");

        var (code, _, error) = await Captured.RunAsync("run", file, "--seeds", "5", "--vary", "topology.p=0.5,0.09", "--out", _folder["out"]);

        Assert.Equal(ExitCode.BadInput, code);
        Assert.Contains("(at seed 3) (with p 0.09)", error);
        Assert.False(Directory.Exists(_folder["out"]));
    }

    [Fact]
    public async Task SweepWithoutATable_MayLoseAValue()
    {
        Directory.CreateDirectory(_folder["out"]);
        _folder.Write("out/study.json", """
            { "format": 4, "baseline": "a", "varied": ["rounds"], "seeds": [1, 2],
              "arms": [{ "name": "a", "file": "a.yaml", "runs": [], "setting": { "rounds": "9" } }] }
            """);

        Assert.Contains("2 settings, 1 seed", await RunAsync(Write("a", "fedavg"), "--seeds", "1", "--vary", "rounds=1,2"));
    }

    [Fact]
    public async Task GraphFilesOfOneName_AreDifferentSettings()
    {
        Directory.CreateDirectory(_folder["star"]);
        var ring = _folder.Write("edges.csv", string.Concat(Enumerable.Range(0, 16).Select(i => $"{i},{(i + 1) % 16}\n")));
        var star = _folder.Write("star/edges.csv", string.Concat(Enumerable.Range(1, 15).Select(i => $"0,{i}\n")));
        await RunAsync(Write("a", "dfedavg", "topology: { kind: edges }"), "--seeds", "1", "--vary", $"topology.path={ring},{star}");

        var (_, output, error) = await Captured.RunAsync(["compare", .. Directory.GetDirectories(_folder["out/a"]), "--vary", "spectral_gap"]);

        Assert.Matches("spectral gap +0.051 +0.06[23]", output + error);
    }

    [Fact]
    public async Task Compare_PrintsJson_AlsoIfNoRunHasACurve()
    {
        await Captured.RunAsync("run", Write("a", "fedavg"), "--set", "local.learning_rate=3e38", "--out", _folder["out"]);
        var run = Directory.GetDirectories(_folder["out/a"]).Single();

        var (_, output, _) = await Captured.RunAsync("compare", run, "--json", "--out", _folder["compared"]);

        using var document = System.Text.Json.JsonDocument.Parse(output);
        Assert.Contains("diverged", output);
    }

    private string Write(string name, string algorithm, string keys = "") =>
        _folder.Write($"{name}.yaml", $"{Common}algorithm: {{ name: {algorithm} }}\n{keys}");

    private async Task<string> RunAsync(params string[] arguments)
    {
        var (code, output, error) = await Captured.RunAsync(["run", .. arguments, "--out", _folder["out"]]);
        Assert.True(code == ExitCode.Done, error);
        return output + error;
    }
}

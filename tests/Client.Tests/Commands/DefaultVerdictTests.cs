using System.Globalization;
using Starling.Runs.Studies.Records;

namespace Starling.Client.Tests.Commands;

/// <summary>Studies whose conclusion depends on what is scored and compared when the user gives no option.</summary>
[Integration]
public sealed class DefaultVerdictTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly string _ring;

    public DefaultVerdictTests() => _ring = _folder.Write("ring.yaml", """
        rounds: 40
        data: { source: digits, clients: 16, partition: { kind: dirichlet-per-client, alpha: 0.1 } }
        model: { kind: linear }
        local: { steps: 1, batch_size: 16, learning_rate: 0.1 }
        algorithm: { name: dfedsam }
        topology: { kind: ring }
        evaluation: { every: 5 }
        """);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task ARing_IsScoredByItsNodes()
    {
        await RunAsync(_ring, "--seeds", "3", "--vary", "topology.kind=complete,ring");

        var ring = ReadTable("table.csv")[1];
        Assert.Equal(("mean_node_accuracy", "worse"), (ring["measure"], ring["verdict"]));
        Assert.InRange(Parse(ring["difference"]), -0.5, -0.2);
    }

    [Fact]
    public async Task ATargetAndAStop_ReferToTheNodes()
    {
        await RunAsync(_ring, "--seeds", "1", "--measure", "rounds_to:0.4", "--set", "evaluation.stop_at_accuracy=0.4");

        var run = Directory.GetDirectories(_folder["study/ring"]).Single();
        var rounds = ReadTable($"{run}/metrics.csv").Where(round => round["test_accuracy"] != "").ToArray();
        Assert.Equal([rounds[^1]], rounds.Where(round => Parse(round["mean_node_accuracy"]) >= 0.4));
        Assert.InRange(Parse(rounds[^2]["test_accuracy"]), 0.4, 1);
        Assert.Equal(Parse(rounds[^1]["round"]), Parse(ReadTable("table.csv")[0]["result"]), 1e-6);
    }

    [Theory]
    [InlineData("algorithm.name=fedavg", "topology=null", "balanced_accuracy")]
    [InlineData("algorithm.name=dfedavg", "topology.kind=complete", "mean_node_balanced_accuracy")]
    public async Task WithADominantClass_ClassWeightsAreBetter(string algorithm, string topology, string measure)
    {
        var random = new Random(1);
        var rows = Enumerable.Range(0, 1500).Select(i => i % 20 == 0 ? 1 : 0)
            .Select(label => FormattableString.Invariant($"{random.NextDouble() + (0.5 * label)},{label}\n"));
        var table = _folder.Write("rare.csv", "x,label\n" + string.Concat(rows));

        await RunAsync(
            _ring, "--seeds", "5", "--set", algorithm, "--set", topology, "--set",
            $"data={{ source: csv, path: '{table}', clients: 3 }}", "--vary", "model.class_weights=null,balanced");

        var weighted = ReadTable("table.csv")[1];
        Assert.Equal((measure, "better"), (weighted["measure"], weighted["verdict"]));

        // On a complete graph, every node holds the averaged model.
        var rounds = ReadTable($"{Directory.GetDirectories(_folder["study/ring"])[0]}/metrics.csv");
        Assert.Equal(Parse(rounds[^1]["balanced_accuracy"]), Parse(rounds[^1][measure]), 1e-9);
    }

    [Fact]
    public async Task ADecentralisedRegression_IsScoredByItsNodes()
    {
        var random = new Random(1);
        var rows = Enumerable.Range(0, 400).Select(_ => random.NextDouble())
            .Select(x => FormattableString.Invariant($"{x},{x + random.NextDouble()}\n"));
        var table = _folder.Write("prices.csv", "x,label\n" + string.Concat(rows));

        await RunAsync(
            _ring, "--seeds", "5", "--set", $"data={{ source: csv, path: '{table}', clients: 16 }}", "--set", "model.loss=half_squared_error",
            "--set", "local.batch_size=1", "--set", "evaluation.every=1", "--vary", "topology.kind=complete,ring");

        var ring = ReadTable("table.csv")[1];
        Assert.Equal(("mean_node_loss", "worse"), (ring["measure"], ring["verdict"]));
        Assert.Equal("mean_node_loss", StudyFile.Read(_folder["study"])!.DefaultMeasure);
        Assert.Equal("complete", StudyFile.Read(_folder["study"])!.BaselineValue);
    }

    [Fact]
    public async Task IfOneArmHasPersonalModels_AllAreScoredOnTheirClientsSamples()
    {
        await RunAsync(
            _ring, "--seeds", "3", "--set", "topology=null", "--set", "data={ source: digits, clients: 6, groups: { count: 2, by: labels } }",
            "--set", "local.steps=10", "--vary", "algorithm.name=fedavg,apfl");

        var apfl = ReadTable("table.csv")[1];
        Assert.Equal(("personal_accuracy", "better"), (apfl["measure"], apfl["verdict"]));
        Assert.InRange(Parse(apfl["difference"]), 0.2, 0.6);
        Assert.Contains("client_test_fraction: 0.2", File.ReadAllText($"{Directory.GetDirectories(_folder["study/fedavg"])[0]}/experiment.yaml"));
    }

    [Fact]
    public async Task RunsThatHoldOutDifferentSamples_GetNoVerdict()
    {
        await RunAsync(_ring, "--seeds", "2", "--set", "rounds=5", "--vary", "evaluation.client_test_fraction=0,0.2");

        Assert.Equal("incomparable", ReadTable("table.csv")[1]["verdict"]);
    }

    [Fact]
    public async Task WithOneTimeLimit_EachScheduleIsScoredAtItsOwnEnd()
    {
        var file = _folder.Write("timed.yaml", """
            rounds: 5000
            data: { source: digits, clients: 20, partition: { kind: dirichlet, alpha: 0.3 } }
            model: { kind: mlp, hidden: [64] }
            local: { steps: 5, batch_size: 16, learning_rate: 0.1 }
            algorithm: { name: fedavg }
            devices: { kind: log-normal, per_sample: 5ms }
            evaluation: { stop_at_seconds: 20s }
            arms:
              sync: {}
              fedbuff: { schedule: { kind: buffered, size: 5, staleness: { kind: polynomial } } }
            """);

        var output = await RunAsync(file, "--seeds", "3");

        Assert.Equal("better", ReadTable("table.csv")[1]["verdict"]);
        Assert.DoesNotContain("at equal", output);
    }

    [Fact]
    public async Task ArmsWithOneStop_AreTunedAndComparedByTheirRounds()
    {
        await RunAsync(_ring, "--seeds", "1", "--set", "evaluation.stop_at_accuracy=0.3", "--tune", "local.steps=1,4");

        Assert.Equal("rounds_to:0.3", ReadTable("table.csv")[0]["measure"]);
        Assert.InRange(Parse(ReadTable("tuning.csv").Single(trial => trial["status"] == "chosen")["score"]), 5, 40);
    }

    [Fact]
    public async Task WithTwoKeys_EachTableHasItsOwnBaseline()
    {
        await RunAsync(_ring, "--seeds", "2", "--vary", "algorithm.rho=0,0.01", "--vary", "data.partition.alpha=0.1,10");

        var rows = ReadTable("table.csv").ToLookup(row => row["algorithm.rho"]);
        Assert.Equal(["baseline", "baseline"], rows["0"].Select(row => row["verdict"]));
        Assert.All(rows["0.01"], row => Assert.InRange(Parse(row["difference"]), -0.02, 0.02));
    }

    [Fact]
    public async Task RunsThatSeveralSettingsShare_AreTestedOnce()
    {
        await RunAsync(
            _ring, "--seeds", "2", "--set", "rounds=5", "--vary", "algorithm.name=fedavg,fedspeed,dfedsam", "--vary",
            "topology.kind=ring,exponential,complete");

        Assert.Contains("The 4 verdicts", File.ReadAllText(_folder["study/table.txt"]).ReplaceLineEndings(" "));
    }

    [Fact]
    public async Task AGridOfRates_GrowsUntilItsBestValueIsInside_AndIsKept()
    {
        string[] study = [_ring, "--seeds", "1", "--set", "algorithm.name=fedavg", "--set", "topology=null", "--tune", "local.learning_rate=0.01,0.1"];
        await RunAsync([.. study, "--set", "parallelism=1"]);
        var tuning = ReadTable("tuning.csv");

        var again = await RunAsync(study);

        var rates = Array.ConvertAll(tuning, trial => Parse(trial["local.learning_rate"]));
        Assert.Equal(new[] { 0.01, 0.1, 1, 10, 100, 1000 }[..rates.Length], rates);
        Assert.InRange(rates.Length, 3, 6);
        Assert.Equal("chosen", tuning[^2]["status"]);
        Assert.Contains($"{rates.Length + 1} runs: {rates.Length + 1} kept", again);
        Assert.Equal(tuning, ReadTable("tuning.csv"));
    }

    [Fact]
    public async Task ARateThatStaysAtTheEdge_GetsNoVerdict()
    {
        await RunAsync(
            _ring, "--seeds", "2", "--set", "rounds=5", "--vary", "algorithm.name=dfedavg,dfedsam", "--measure", "test_loss", "--tune",
            "local.learning_rate=0.001,0.002");

        Assert.Equal(["0.001", "0.002", "0.004", "0.008", "0.016", "0.032"], ReadTable("tuning.csv")[..6].Select(row => row["local.learning_rate"]));
        Assert.Equal("incomparable", ReadTable("table.csv")[1]["verdict"]);
        Assert.Contains("edge of the grid", File.ReadAllText(_folder["study/table.txt"]));
    }

    private static double Parse(string text) => double.Parse(text, CultureInfo.InvariantCulture);

    private async Task<string> RunAsync(params string[] arguments)
    {
        var (code, output, error) = await Captured.RunAsync(["run", .. arguments, "--out", _folder["study"]]);
        Assert.True(code == ExitCode.Done, error);
        return output;
    }

    private Dictionary<string, string>[] ReadTable(string name)
    {
        var lines = Array.ConvertAll(File.ReadAllLines(Path.Combine(_folder["study"], name)), line => line.Split(','));
        return [.. lines.Skip(1).Select(cells => lines[0].Zip(cells).ToDictionary())];
    }
}

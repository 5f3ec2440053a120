using System.Text.Json.Nodes;

namespace Starling.Client.Tests.Commands;

[Slow]
public sealed class SweepCommandTests : IDisposable
{
    private const string Alpha = "data.partition.alpha";
    private const string Experiment =
        """
        rounds: 4
        data: { source: digits, clients: 4, train_samples: 200, partition: { kind: dirichlet, alpha: 0.5 } }
        model: { kind: linear }
        local: { steps: 2, batch_size: 16, learning_rate: 0.1 }
        """;

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task ASweep_HasTheRunsOfSingleExperiments_GrowsByWhatIsMissing_AndVerifies()
    {
        Assert.StartsWith("2 arms, 2 settings, 2 seeds: 8 runs", await SweepAsync("--vary", $"{Alpha}=0.3,1"));
        var before = Runs();
        var alone = (await RunAsync("run", Arm("scaffold"), "--set", $"{Alpha}=1", "--set", "seed=1", "--out", _folder["alone"], "--quiet")).Trim();

        await SweepAsync("--vary", $"{Alpha}=[3e-1, 1, 10]");

        var manifest = Manifest.Read(Path.Combine(alone, "manifest.json"));
        Assert.Single(before, run => Manifest.Read(Path.Combine(run, "manifest.json")).Hashes == manifest.Hashes);
        Assert.Equal((4, 12), (Runs().Except(before).Count(), Runs().Length));
        var clients = (await RunAsync("data", "show", Path.Combine(alone, "experiment.yaml"), "--json")).Trim().Split('\n')[1..];
        Assert.Equal(clients.Average(line => (double)JsonNode.Parse(line)!["distance"]!), manifest.LabelDistance!.Value, 12);
        Assert.Matches($@"\nscaffold,1,1,complete,test_accuracy,.*,{manifest.LabelDistance:0.##########},\n", Read("runs.csv"));
        Assert.Equal(Read("table.txt"), await RunAsync("compare", _folder["sweep"]));
        Assert.StartsWith("identical: every round of 2 runs", await RunAsync("verify", _folder["sweep/study.zip"], "--runs", "2"));
    }

    [Fact]
    public async Task ASweep_CannotLoseASeed_OrChangeItsKeysOrMetric()
    {
        await SweepAsync("--vary", $"{Alpha}=0.3,1");
        var stored = Read("study.json");

        Assert.Contains($"this study varies {Alpha}", await RejectedAsync());
        Assert.Contains("this study measures the default metric", await RejectedAsync("--vary", $"{Alpha}=0.3,1", "--measure", "test_loss"));
        var (_, _, error) = await Captured.RunAsync("run", Arm("fedavg"), Arm("scaffold"), "--seeds", "1", "--vary", $"{Alpha}=0.3,1", "--out", _folder["sweep"]);
        Assert.Contains("seeds cannot be removed; use --seeds 2", error);
        Assert.Equal(stored, Read("study.json"));
    }

    [Theory]
    [InlineData("--vary rounds", "--vary rounds: give a key and the values")]
    [InlineData("--vary rounds=2,2", "--vary rounds: 2 is listed more than once")]
    [InlineData("--vary data.partition.alpha=0.1,1e-1", "alpha 0.1 and alpha 1e-1 give the same experiment")]
    [InlineData("--vary data.partition.alpha=1,-1", "--vary data.partition.alpha=-1: ")]
    [InlineData("--vary data.partition.alfa=1,2", "--vary data.partition.alfa=1: ")]
    [InlineData("--vary data.clients=4,2 --set participation={kind:\u00a0uniform,\u00a0count:\u00a03}", "(with clients 2)")]
    [InlineData("--vary model={kind:\u00a0linear} --vary model.kind=mlp", "model and model.kind overlap")]
    [InlineData("--vary rounds=1 --vary local.steps=1 --vary data.clients=2", "at most 2 keys")]
    [InlineData("--vary local.steps=1,2 --tune local.steps=3,4", "local.steps is also tuned")]
    [InlineData("--vary rounds=1,2 --set rounds=3", "would replace --set rounds=3")]
    [InlineData("--vary algorithm.name=fedavg,moon", "give only one experiment file")]
    [InlineData("--vary algorithm.mu=1,2", "not a key of scaffold")]
    [InlineData("--vary seed=1,2", "use --seeds")]
    [InlineData("--vary name=a,b", "does not affect the result")]
    [InlineData("--vary parallelism=1,2", "does not affect the result")]
    [InlineData("--measure consensus_distance", "fedavg.yaml (and 1 more) does not record consensus_distance; use one of train_loss, test_loss, test_accuracy.")]
    [InlineData("--measure f1_macro", "request the metric in the evaluation section")]
    [InlineData("--measure bytes_up:min", "'bytes_up' is not a built-in evaluation column")]
    [InlineData("--measure test_dice", "as in test_dice:max")]
    [InlineData("--measure test_loss:max", "lower values of test_loss are better")]
    public async Task BadOptions_AreRejectedBeforeAnythingIsWritten(string options, string message)
    {
        Assert.Contains(message, await RejectedAsync([.. options.Split(' ').Select(option => option.Replace('\u00a0', ' '))]));
        Assert.False(Directory.Exists(_folder["sweep"]));
    }

    [Fact]
    public async Task AHugeSweep_IsRejectedWithoutLoadingItsSettings()
    {
        var values = string.Join(',', Enumerable.Range(1, 200));

        Assert.Contains("needs 160,000 runs, but the limit is 100,000", await RejectedAsync("--vary", $"rounds={values}", "--vary", $"no.such.key={values}"));
        Assert.Contains("the limit is 100,000", await RejectedAsync("--vary", $"rounds={values}", "--tune", "no.such.key=1,2,3,4,5,6", "--tune-seeds", "50"));
    }

    [Fact]
    public async Task EachSetting_IsTunedByTheMeasure_AndItsRunsRegroupToTheSameTable()
    {
        var text = await SweepAsync("--vary", $"{Alpha}=0.3,1", "--tune", "local.learning_rate=0.5,0.001", "--measure", "test_loss");

        Assert.StartsWith("8 tuning runs, then 2 arms, 2 settings", text);
        Assert.Matches(@"\n  local.learning_rate +0.5 +0.5\n", text);
        var trials = JsonNode.Parse(Read("study.json"))!["arms"]![0]!["search"]!["tried"]!.AsArray();
        Assert.All(trials.Take(2), trial => Assert.InRange((double)trial!["result"]!, 1.01, 3));
        await RunAsync(["compare", .. Runs(), "--vary", Alpha, "--measure", "test_loss", "--out", _folder["regrouped"]]);
        Assert.Equal(Read("table.txt"), File.ReadAllText(_folder["regrouped/table.txt"]));
    }

    [Fact]
    public async Task ASweepOfGraphs_ShowsTheirGapsAndBothAccuracies()
    {
        var lines = await RunAsync(
            "run", Arm("dfedavg"), "--seeds", "1", "--vary", "topology={kind: ring},{kind: complete}", "--vary", "data.clients=4,6",
            "--measure", "mean_node_accuracy", "--out", _folder["sweep"], "--json");

        // A ring of N nodes with weights 1/3 has the gap (2 − 2 cos(2π/N))/3.
        Assert.Matches(@"clients 4\ntopology +ring +complete\n.*\nneighbourhood distance .* 0.00\nspectral gap +0.667 +1.000\n(.*\n)+clients 6\n.*\n.*\n.*\nspectral gap +0.333 +1.000\n", Read("table.txt"));
        Assert.Contains("\n  averaged model ", Read("table.txt"));
        Assert.Contains("""
            "setting":{"topology":"complete","data.clients":6}
            """, lines.Trim().Split('\n')[^1]);
        Assert.Contains("  averaged model", await RunAsync(["compare", .. Runs(), "--out", _folder["figures"]]));
        Assert.Matches("dfedavg clients 6 .*\n", await RunAsync("compare", _folder["sweep"], "--vary", "spectral_gap"));
        Assert.Contains("use one of data.clients, topology, spectral_gap, neighbourhood_distance.", (await Captured.RunAsync("compare", _folder["sweep"], "--vary", "rounds")).Error);
    }

    [Theory]
    [InlineData("fedprox, mu: 1", "algorithm.mu", "0.1,1", "0.1,2")]
    [InlineData("dfedavg", "topology.kind", "ring,complete", "ring,exponential")]
    public async Task ArmWithoutTheKey_RunsOncePerSeed_AndIsPairedWithEveryValue(string algorithm, string key, string values, string others)
    {
        var name = algorithm.Split(',')[0];
        var file = _folder.Write($"{name}.yaml", $"{Experiment}\nalgorithm: {{ name: {algorithm} }}\n");
        string[] command = ["run", Arm("fedavg"), file, "--seeds", "2", "--out", _folder["sweep"], "--vary"];

        Assert.StartsWith("2 arms, 2 settings, 2 seeds: 6 runs", await RunAsync([.. command, $"{key}={values}"]));

        Assert.Equal(6, Runs().Length);
        Assert.Matches(@"\nfedavg +\S+ ± \S+ *\n", Read("table.txt"));
        Assert.StartsWith("identical: every round of 6 runs", await RunAsync("verify", _folder["sweep/study.zip"]));
        Assert.StartsWith(Read("table.txt").Split("\n\n")[0], await RunAsync("compare", _folder["sweep"], "--vary", key));
        Assert.Contains("4 kept, 2 to train", await RunAsync([.. command, $"{key}={others}"]));
        Assert.Contains("The 3 verdicts, including", Read("table.txt").ReplaceLineEndings(" "));
    }

    [Fact]
    public async Task SweepOverSpeeds_ShowsTheTimes()
    {
        // A round has 2 steps of 16 samples.
        var table = await SweepAsync("--set", "data.partition=null", "--set", "devices.kind=constant", "--vary", "devices.per_sample=10ms,20ms");

        Assert.Matches("simulated time +1.28 s +2.56 s", table);
        Assert.Matches("rounds to 1 % +1 +1\n +time to 1 % +0.32 s +0.64 s", await RunAsync("compare", _folder["sweep"], "--target", "0.01"));
    }

    [Fact]
    public async Task SweepOfFormat4_VerifiesWithoutTimesAndWithItsWideTable() =>
        Assert.StartsWith("identical", await RunAsync("verify", SourceTree.Path("tests/stored/be81f8dc-sweep/study.zip"), "--runs", "1"));

    [Fact]
    public async Task TuningAKeyOfTheProblem_SuggestsASweep()
    {
        var (_, _, error) = await Captured.RunAsync("run", Arm("fedavg"), "--seeds", "1", "--tune", $"{Alpha}=0.3,1", "--out", _folder["sweep"]);

        Assert.Contains($"{Alpha} changes the problem, so tuning would select the easiest one. Use --vary {Alpha}=0.3,1 instead.", error);
    }

    private string Arm(string algorithm) => _folder.Write($"{algorithm}.yaml", $"{Experiment}\nalgorithm: {{ name: {algorithm} }}\n");

    private string Read(string name) => File.ReadAllText(_folder[$"sweep/{name}"]);

    // Without the tuning runs, which are one level deeper.
    private string[] Runs() =>
    [
        .. Directory.GetDirectories(_folder["sweep"]).SelectMany(Directory.GetDirectories)
            .Where(run => File.Exists(Path.Combine(run, "manifest.json"))).Order(StringComparer.Ordinal),
    ];

    private string[] Command(string[] options) => ["run", Arm("fedavg"), Arm("scaffold"), "--seeds", "2", "--out", _folder["sweep"], .. options];

    private Task<string> SweepAsync(params string[] options) => RunAsync(Command(options));

    private async Task<string> RejectedAsync(params string[] options)
    {
        var (code, _, error) = await Captured.RunAsync(Command(options));
        Assert.Equal(ExitCode.BadInput, code);
        return error;
    }

    private static async Task<string> RunAsync(params string[] command)
    {
        var (code, output, error) = await Captured.RunAsync(command);
        Assert.True(code == ExitCode.Done, error);
        return output;
    }
}

namespace Starling.Client.Tests.Commands;

/// <summary>A derived default must not confound a study.</summary>
[Integration]
public sealed class StudyDefaultsTests : IDisposable
{
    private const string Experiment =
        """
        seed: 1
        rounds: 3
        data: { source: digits, train_samples: 300, clients: 6, partition: { kind: dirichlet, alpha: 0.5 } }
        model: { kind: linear }
        local: { steps: 2, batch_size: 16, learning_rate: 0.1 }
        algorithm: { name: fedavg }
        """;

    private const string Rare = "data={ source: digits, clients: 700 }";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("uniform", "--vary", "aggregation.kind=mean,median")]
    [InlineData("uniform", "--tune", "aggregation.kind=mean,median")]
    [InlineData("samples", "--vary", "aggregation.kind=mean", "--vary", "local.steps=2,3")]
    public async Task IfOneArmNeedsUniformWeights_AllGetThem(string weighting, params string[] options)
    {
        await RunAsync(options);

        Assert.All(
            Directory.GetFiles(_folder["study"], "experiment.yaml", SearchOption.AllDirectories),
            path => Assert.Contains($"weighting: {weighting}\n", File.ReadAllText(path)));
    }

    [Fact]
    public async Task AStoredStudyWithADerivedColumn_Opens()
    {
        var study = $"{_folder.Copy(StoredData.Locate("study-12"), "stored")}/study";

        var (code, table, error) = await Captured.RunAsync("compare", study);

        Assert.True(code == ExitCode.Done, error);
        Assert.Matches(@"server_learning_rate(?s:.*)\nfedau +15\.7 ± 6\.5 .* 3 ", table);
    }

    [Fact]
    public async Task AWrittenWeighting_Wins()
    {
        var robust = _folder.Write("robust.yaml", $"{Experiment}\naggregation: {{ kind: median }}");
        var weighted = _folder.Write("weighted.yaml", Experiment.Replace("name: fedavg", "name: fedavg, weighting: samples"));

        Assert.Contains("algorithm.weighting", await RunAsync(robust, weighted));
        Assert.Contains("weighting: samples\n", ReadResolved("weighted"));
        Assert.Contains("weighting: uniform\n", ReadResolved("small"));
    }

    [Fact]
    public async Task WithEqualClients_TheObjectivesAreTheSame()
    {
        var table = await RunAsync("--set", "data.partition={ kind: iid }", "--vary", "algorithm.name=fedavg,fedprox", "--measure", "train_loss");

        Assert.DoesNotContain("objective", table);
        Assert.DoesNotContain("incomparable", File.ReadAllText(_folder["study/table.csv"]));
    }

    [Theory]
    [InlineData("set weighting: uniform for fedavg", "--vary", "algorithm.name=fedavg,fedprox", "--measure", "train_loss")]
    [InlineData("model.regulariser changes what the loss measures", "--vary", "model.regulariser=null,{ kind: l2, lambda: 1 }", "--measure", "train_loss")]
    [InlineData("Use --vary data.partition.alpha=0.1,10 instead", "--tune", "data.partition.alpha=0.1,10")]
    [InlineData("Use --seeds", "--tune", "seed=1,2")]
    [InlineData("add keep_state: true, or false", "--set", "local.optimizer={ kind: adam }", "--vary", "local.steps=1,2")]
    public async Task AStudyThatCouldGetNoVerdict_IsRejectedBeforeTraining(string remedy, params string[] options)
    {
        var (code, _, error) = await Captured.RunAsync(ListArguments(options));

        Assert.Equal(ExitCode.BadInput, code);
        Assert.Contains(remedy, error);
        Assert.False(Directory.Exists(_folder["study"]));
    }

    [Theory]
    [InlineData("1,3", "--vary", "algorithm.name=fedavg,fedau", "--set", "participation={ kind: uniform, count: 5 }")]
    [InlineData("3,1", "--set", "algorithm.name=fedau", "--set", "participation.kind=uniform", "--vary", "participation.count=5,50")]
    public async Task ADerivedValueThatDiffers_IsAColumn(string values, params string[] options)
    {
        await RunAsync(["--set", Rare, .. options]);
        var verified = await Captured.RunAsync("verify", _folder["study/study.zip"]);

        Assert.Equal($"algorithm.server_learning_rate,{values}", string.Join(',', File.ReadLines(_folder["study/table.csv"]).Select(line => line.Split(',')[^1])));
        Assert.Contains("server_learning_rate ", File.ReadAllText(_folder["study/table.md"]).Split("\n\n")[0]);
        Assert.True(verified.Code == ExitCode.Done, verified.Out + verified.Error);
    }

    private string ReadResolved(string arm) => File.ReadAllText(Directory.GetFiles(_folder[$"study/{arm}"], "experiment.yaml", SearchOption.AllDirectories)[0]);

    private string[] ListArguments(string[] options) => ["run", _folder.Write("small.yaml", Experiment), .. options, "--seeds", "2", "--out", _folder["study"]];

    private async Task<string> RunAsync(params string[] options)
    {
        var (code, _, error) = await Captured.RunAsync(ListArguments(options));
        Assert.True(code == ExitCode.Done, error);
        return File.ReadAllText(_folder["study/table.txt"]);
    }
}

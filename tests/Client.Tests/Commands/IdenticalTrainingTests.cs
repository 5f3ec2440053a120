namespace Starling.Client.Tests.Commands;

/// <summary>A study says if a key had no effect on its runs.</summary>
[Integration]
public sealed class IdenticalTrainingTests : IDisposable
{
    private const string Same = "trained the same model, up to rounding";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData($"small: clip_norm null, 50 and 100 {Same}", "--vary local.clip_norm=null,50,100,0.1")]
    [InlineData($"small: clip_norm 50 and 100 (with steps 3) {Same}", "--vary local.clip_norm=50,100 --vary local.steps=2,3")]
    [InlineData($"mifa and fedau {Same}", "--vary algorithm.name=fedspeed,mifa,fedau")]
    [InlineData($"small: in tuning, clip_norm 100 and 50 {Same}", "--tune local.clip_norm=100,50,0.01")]
    [InlineData(
        $"small: all tuned values of algorithm.interval_cutoff {Same}",
        "--set algorithm.name=fedau --set participation.kind=uniform --set participation.count=2 --tune algorithm.interval_cutoff=20,50,100")]
    [InlineData($"small: mu 0.01 and 1 {Same}", "--set local.steps=1 --set algorithm.name=fedprox --vary algorithm.mu=0.01,1")]
    public async Task TheNote_IsPrintedOnce_AndIsInEveryTable(string note, string options)
    {
        var screen = await RunStudyAsync(options);

        Assert.Equal(2, screen.Split(note).Length);
        Assert.DoesNotContain("values.", screen);
        Assert.DoesNotContain("--tune-seeds", screen);
        await Captured.RunAsync("compare", _folder["study"], "--out", _folder["pages"]);
        string[] files = [_folder["study/table.txt"], _folder["study/table.md"], .. Directory.GetFiles(_folder["pages"], "*.html")];
        Assert.Equal(3, files.Count(file => Unwrap(File.ReadAllText(file)).Contains(note, StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("--vary local.learning_rate=0.1,0.1001")]
    [InlineData("--vary rounds=3,4")]
    [InlineData("--set devices.kind=constant --set devices.per_sample=1ms --set network.kind=constant --set network.down=1Mbit --vary network.up=1Mbit,2Mbit")]
    [InlineData("--vary algorithm.name=fedavg,fedprox --vary algorithm.mu=0.5,2")]
    [InlineData("--set algorithm.name=dfedavg --set topology.kind=complete --vary algorithm.gossip_steps=1,2 --measure bytes_to:0.05")]
    public async Task RunsThatDiffer_OrAreShared_GetNoNote(string options) => Assert.DoesNotContain(Same, await RunStudyAsync(options));

    [Fact]
    public async Task AnIdleKeyInAGrid_LeavesTheAdviceOnTheOtherKey()
    {
        var screen = await RunStudyAsync("--tune local.clip_norm=50,100 --tune local.steps=1,5");

        Assert.Equal(2, screen.Split(Same).Length);
        Assert.Contains("the best local.steps is at an end of its list", screen);
        Assert.DoesNotContain("the best local.clip_norm", screen);
    }

    [Theory]
    [InlineData("local.weight_decay=0,20", false)]
    [InlineData("local.weight_decay=0.001,20", true)]
    [InlineData("algorithm.alpha=0.001,1", false)]
    public async Task Tuning_SuggestsOnlyAllowedValues(string grid, bool isSuggested) =>
        Assert.Equal(isSuggested, (await RunStudyAsync($"--set algorithm.name=fedcm --measure test_loss --tune {grid}")).Contains("end of its list", StringComparison.Ordinal));

    private static string Unwrap(string text) => string.Join(' ', text.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries));

    private async Task<string> RunStudyAsync(string options)
    {
        var file = _folder.Write("small.yaml", CompareTests.Experiment);
        var (code, output, error) = await Captured.RunAsync(["run", file, "--seeds", "2", "--out", _folder["study"], .. options.Split(' ')]);
        Assert.True(code == ExitCode.Done, error);
        return Unwrap(output + error);
    }
}

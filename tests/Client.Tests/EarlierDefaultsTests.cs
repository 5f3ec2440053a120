using Starling.Runs.Studies.Records;

namespace Starling.Client.Tests;

/// <summary>
/// A study of commit 5385dcb8 with one seed, and an arm for each default that has changed since. Its hashes.csv has the final hashes that
/// this commit gives with the seeds 1 and 2.
/// </summary>
[Integration]
public sealed class EarlierDefaultsTests : IDisposable
{
    private static readonly string[] _corrected = ["unshuffled", "qsgd"];

    private readonly TempFolder _folder = new();
    private readonly string _stored;
    private readonly Dictionary<string, string[]> _hashes;

    public EarlierDefaultsTests()
    {
        _stored = _folder.Copy(StoredData.Locate("5385dcb8-defaults"), "stored");
        _hashes = File.ReadLines($"{_stored}/hashes.csv").Select(line => line.Split(',')).ToDictionary(cells => cells[0], cells => cells[1..]);
    }

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("onebit", "algorithm.epsilon=1e-8")]
    [InlineData("asynchronous", "schedule.staleness={ kind: none }")]
    [InlineData("fedadam", "schedule.staleness={ kind: none }")]
    [InlineData("rand-k", "compression.up.unbiased=false")]
    [InlineData("rare", "algorithm.server_learning_rate=1")]
    [InlineData("cosine", "local.schedule.total=4")]
    [InlineData("fedavgm", "algorithm.server_learning_rate=0.1", "algorithm.weighting=uniform")]
    [InlineData("fedopt", "algorithm.server_learning_rate=0.1")]
    [InlineData("halves", "data.order=index")]
    [InlineData("groups", "data.order=index")]
    [InlineData("ring", "data.order=index", "topology.placement=random")]
    [InlineData("attack", "attack.clients=[0, 1]")]
    public async Task TheKeysOfTheUpgradeSteps_GiveTheEarlierHash_AsDoesTheResolvedFile(string arm, params string[] sets)
    {
        Assert.NotEqual(_hashes[arm][0], await TrainAsync($"{_stored}/{arm}.yaml"));
        Assert.Equal(_hashes[arm][0], await TrainAsync($"{_stored}/{arm}.yaml", sets));
        Assert.Equal(_hashes[arm][0], await TrainAsync($"{LocateRun(arm)}/experiment.yaml"));
    }

    [Fact]
    public async Task StoredRuns_Repeat_UnlessTheyHaveAFault()
    {
        foreach (var arm in _hashes.Keys)
        {
            var (code, output, error) = await Captured.RunAsync("verify", LocateRun(arm));

            var hasFault = _corrected.Append("decay").Contains(arm);
            Assert.True(hasFault == (code != ExitCode.Done), $"{arm}: {output}{error}");
            Assert.Equal(hasFault, error.Contains("An earlier version started this run with that fault", StringComparison.Ordinal));
        }
    }

    [Fact]
    public async Task TheStudy_ContinuesWithItsDefaults_AlsoAfterAnArmIsAdded()
    {
        var added = _folder.Write("added.yaml", File.ReadAllText($"{_stored}/halves.yaml").Replace("name: fedavg", "name: fedavgm"));
        string[] command = ["run", .. _hashes.Keys.Select(arm => $"{_stored}/{arm}.yaml"), added, "--seeds", "2", "--out", $"{_stored}/study"];

        var continued = await Captured.RunAsync(command);
        var runs = CountRuns();
        var repeated = await Captured.RunAsync(command);

        Assert.True(continued.Code == ExitCode.Done, continued.Error);
        Assert.True(repeated.Code == ExitCode.Done, repeated.Error);
        Assert.Equal(2, continued.Error.Split("Defaults have changed since this study started").Length);
        Assert.Equal(runs, CountRuns());
        foreach (var arm in StudyFile.Read($"{_stored}/study")!.Arms.Where(arm => arm.Name != "added"))
        {
            var hashes = arm.Runs.Select(run => Manifest.Read($"{_stored}/study/{run.Folder}/manifest.json").Hashes.Final);
            Assert.True(_corrected.Contains(arm.Name) != hashes.SequenceEqual(_hashes[arm.Name]), arm.Name);
            Assert.Equal(_corrected.Append("decay").Contains(arm.Name) ? 3 : 2, Directory.GetDirectories($"{_stored}/study/{arm.Name}").Length);
        }

        Assert.Matches("(?s)server_learning_rate: 1\n.*objective: uniform", File.ReadAllText($"{LocateRun("added")}/experiment.yaml"));

        int CountRuns() => Directory.GetFiles(_stored, "manifest.json", SearchOption.AllDirectories).Length;
    }

    private string LocateRun(string arm) => Directory.GetDirectories($"{_stored}/study/{arm}")[0];

    private async Task<string?> TrainAsync(string file, params string[] sets)
    {
        var (code, output, error) = await Captured.RunAsync(
            ["run", file, "--quiet", "--out", _folder["runs"], .. sets.SelectMany(set => (string[])["--set", set])]);
        Assert.True(code == ExitCode.Done, error);
        return Manifest.Read(Path.Combine(output.Trim(), "manifest.json")).Hashes.Final;
    }
}

namespace Starling.Client.Tests;

/// <summary>A ring of commit 5816a7b3, whose requested metrics are those of the averaged model only.</summary>
[Integration]
public sealed class EarlierNodeMetricsTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public EarlierNodeMetricsTests() => _folder.Copy(StoredData.Locate("5816a7b3"));

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task TheRun_KeepsItsColumns_WhenItIsVerifiedAndResumed()
    {
        var header = File.ReadLines(_folder["run/metrics.csv"]).First();

        Assert.StartsWith("identical", await SucceedAsync("verify", _folder["run"]));
        Assert.Contains("746d938735c49c09f04402cdf8d4b92270bcb1c789e6034ea68804eb80e3b468", await SucceedAsync("resume", _folder["run"], "--rounds", "8"));
        Assert.StartsWith("identical", await SucceedAsync("verify", _folder["run"]));

        Assert.Equal(header, File.ReadLines(_folder["run/metrics.csv"]).First());
    }

    [Fact]
    public async Task TheStudy_SaysThatItScoresTheAveragedModel_AndKeepsItsRuns()
    {
        var results = File.ReadAllText(_folder["study/runs.csv"]);

        Assert.Contains("f1 macro of the averaged model", await SucceedAsync("compare", _folder["study"]));
        Assert.StartsWith("identical", await SucceedAsync("verify", _folder["study"]));
        var events = await SucceedAsync(
            "run", _folder["fedavg.yaml"], _folder["ring.yaml"], "--seeds", "2", "--measure", "f1_macro", "--out", _folder["study"], "--json");

        Assert.Contains("\"kept\":4,", events);
        Assert.Equal(results, File.ReadAllText(_folder["study/runs.csv"]));
    }

    private static async Task<string> SucceedAsync(params string[] arguments)
    {
        var (code, output, error) = await Captured.RunAsync(arguments);
        Assert.True(code == ExitCode.Done, output + error);
        return output;
    }
}

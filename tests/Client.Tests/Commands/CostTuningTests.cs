using System.IO.Compression;
using Starling.Runs.Studies.Records;

namespace Starling.Client.Tests.Commands;

public sealed class CostTuningTests : IDisposable
{
    private const string Rates = "--tune local.learning_rate=0.0001,0.5,0.50001";

    private readonly TempFolder _folder = new();

    public CostTuningTests() => File.WriteAllText(
        _folder["a.yaml"],
        """
        rounds: 8
        data: { source: digits, clients: 2, train_samples: 200 }
        model: { kind: linear }
        algorithm: { name: fedavg }
        local: { steps: 2, batch_size: full, learning_rate: 0.5 }
        """);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task AfterAMissedTarget_AnEasierOneIsTunedOverSeveralSeeds()
    {
        Assert.Contains("no tuning candidate reached training loss 0.001; the best reached", await RunAsync($"{Rates} --measure rounds_to:train_loss=0.001", 2));

        var output = await RunAsync($"{Rates} --measure rounds_to:0.5 --tune-seeds 2");

        Assert.Contains("6 tuning runs", output);
        Assert.Matches(@"^arm,score,status,local.learning_rate\na,,missed,0.0001\na,([\d.]+),chosen,0.5\na,\1,complete,0.50001\n$", Read("tuning.csv"));
        Assert.Contains("use --tune-seeds 2", await RunAsync($"{Rates} --measure rounds_to:0.5", 2));
        Assert.Contains("this study measures rounds_to:0.5", await RunAsync($"{Rates} --measure rounds_to:0.4 --tune-seeds 2", 2));
        await ZipFile.ExtractToDirectoryAsync(_folder["study/study.zip"], _folder["unzipped"]);
        Assert.Matches(@"--tune-seeds[\s\\]+2", File.ReadAllText(Directory.GetFiles(_folder["unzipped"], "README*").Single()));
    }

    [Fact]
    public async Task ACloseCandidate_IsNamed()
    {
        await RunAsync(Rates);

        Assert.Contains("another candidate scored within two validation samples", Read("table.md"));
        Assert.Equal(2.0 / 20, StudyFile.Read(_folder["study"])!.Arms[0].Search!.TieMargin);
    }

    [Fact]
    public async Task ASweepOfAnyFormat_HasARowOfUploads()
    {
        Assert.Matches(@"uploads +41\.\d kB +83\.\d kB", await RunAsync("--vary data.clients=2,4"));

        (StudyFile.Read(_folder["study"])! with { Format = 9 }).Write(_folder["study"]);

        Assert.Contains("uploads", await RunAsync("--vary data.clients=2,4"));
        Assert.Equal(StudyFile.NewestFormat, StudyFile.Read(_folder["study"])!.Format);
    }

    [Theory]
    [InlineData("--measure seconds_to:0.9", "add a devices section")]
    [InlineData("--measure rounds_to:0.9 --set evaluation.stop_at_accuracy=0.8", "stops at a lower accuracy")]
    [InlineData("--tune-seeds 2", "no arm has values to choose from")]
    [InlineData("--tune-seeds 0", "--tune-seeds: expected an integer")]
    public async Task AnOptionThatCannotWork_IsRejectedBeforeTheFirstRun(string options, string error)
    {
        Assert.Contains(error, await RunAsync(options, 2));
        Assert.False(Directory.Exists(_folder["study"]));
    }

    private string Read(string name) => File.ReadAllText(_folder[$"study/{name}"]);

    private async Task<string> RunAsync(string options, int expectedCode = 0)
    {
        var (code, output, error) = await Captured.RunAsync(["run", _folder["a.yaml"], "--seeds", "1", "--out", _folder["study"], .. options.Split(' ')]);
        Assert.True(code == expectedCode, error);
        return output + error;
    }
}

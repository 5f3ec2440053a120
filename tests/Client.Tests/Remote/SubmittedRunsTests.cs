using Starling.Client.Remote;
using Starling.Runs.Reuse;

namespace Starling.Client.Tests.Remote;

[Integration]
public sealed class SubmittedRunsTests(ServedFolder served) : IClassFixture<ServedFolder>
{
    private const string Yaml =
        """
        rounds: 1
        data: { source: digits, clients: 2, train_samples: 40 }
        model: { kind: linear }
        local: { steps: 1, batch_size: 16, learning_rate: 0.1 }
        algorithm: { name: fedavg }
        compression: { down: { kind: top_k, fraction: 0.5, error_feedback: true } }
        """;

    [Fact]
    public async Task ARunWithOtherData_IsKeptWithAWarning()
    {
        var run = await FetchAsync("data");
        Edit(run, text => text.Replace("  sha256: ", "  sha256: 0"));

        var (output, error) = await RunStudyAsync("data");

        Assert.Contains("1 kept", output);
        Assert.Contains("warning: data: the server has other versions of data.sha256 than this machine", error);
    }

    [Fact]
    public async Task ARunOfAServerThatLacksACorrection_IsNotKept()
    {
        var run = await FetchAsync("rules");
        Edit(run, text => text.Replace("corrections: [downlink-feedback]\n", ""));

        Assert.Contains("0 kept, 1 to train (the version of Starling changed)", (await RunStudyAsync("rules")).Output);
    }

    [Fact]
    public async Task ARunWithACorrectionOfTheServersGpu_IsKept()
    {
        var run = await FetchAsync("cudnn");
        Edit(run, text => text.Replace("[downlink-feedback]", "[downlink-feedback, cudnn-convolutions]"));

        Assert.Contains("1 kept", (await RunStudyAsync("cudnn")).Output);
    }

    [Fact]
    public async Task KeptRunsWithSites_GetAWarningWithTheirDate()
    {
        var fetched = await FetchAsync("sites");
        var run = new StoredRun(new(served.In("sites-20260102-030405-1a2b3c4d")), Manifest.Read(fetched.Manifest));
        var setup = ExperimentSetup.Load(ExperimentFile.Load(served.In("sites.yaml"), ["data.external_clients=1"], Catalogue.BuiltIn));
        var warnings = new ReceivedRunWarnings();

        warnings.Add(run, setup.Experiment, setup.File, submitted: null, isKept: false);
        Assert.Empty(warnings.List());
        warnings.Add(run, setup.Experiment, setup.File, submitted: null, isKept: true);

        Assert.StartsWith("Runs with external clients from 2026-01-02 were kept.", Assert.Single(warnings.List()));
    }

    // Gives a run the file and the hash that another server would have written.
    private static void Edit(RunFolder run, Func<string, string> change)
    {
        File.WriteAllText(run.Experiment, change(File.ReadAllText(run.Experiment)));
        var manifest = Manifest.Read(run.Manifest);
        (manifest with { Hashes = manifest.Hashes with { Experiment = new('0', 64) } }).Write(run.Manifest);
    }

    private async Task<RunFolder> FetchAsync(string name)
    {
        Assert.DoesNotContain("warning", (await RunStudyAsync(name)).Error);
        return new(Assert.Single(Directory.GetDirectories(Path.Combine(served.In(name), name))));
    }

    private async Task<(string Output, string Error)> RunStudyAsync(string name)
    {
        var (code, output, error) = await served.RunAsync("run", served.Write($"{name}.yaml", Yaml), "--seeds", "1", "--out", served.In(name));
        Assert.True(code == ExitCode.Done, error);
        return (output, error);
    }
}

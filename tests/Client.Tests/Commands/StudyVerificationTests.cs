using Starling.Runs.Studies.Records;

namespace Starling.Client.Tests.Commands;

[Integration]
public sealed class StudyVerificationTests : IDisposable
{
    private const string Text =
        """
        rounds: 1
        data: { source: digits, clients: 2, train_samples: 60 }
        model: { kind: linear }
        local: { steps: 1, batch_size: 8, learning_rate: 0.1 }
        algorithm: { name: fedavg }
        """;

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task ARunThatDiffers_IsDescribedAlike_AloneAndInItsStudy()
    {
        _folder.Write("a.yaml", Text);
        var rows = await Catalogue.BuiltIn.StudyAsync([_folder["a.yaml"]], seeds: 1, folder: _folder["study"]);
        var run = new RunFolder(rows[0].RunFolders[0]);
        (Manifest.Read(run.Manifest) with { KernelSignature = new("other", null) }).Write(run.Manifest);
        RoundRecord[] rounds = [.. MetricsCsv.Read(run.Metrics).Select(round => round with { TrainLoss = 9 })];
        var recorded = StudiedRun.HashMetrics(run.Metrics);
        new MetricsCsv(run.Metrics, rounds).Dispose();
        _folder.Write("study/study.json", File.ReadAllText(_folder["study/study.json"]).Replace(recorded, StudiedRun.HashMetrics(run.Metrics)));

        foreach (var path in (string[])[run.Path, _folder["study"]])
        {
            var (code, output, _) = await Captured.RunAsync(["verify", path]);

            Assert.Equal(ExitCode.Failed, code);
            Assert.Contains("the training loss first differs by more than 0.1 % in round 1. Other kernels computed", output);
        }
    }
}

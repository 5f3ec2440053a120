namespace Starling.Simulation.Tests.Runs.Studies.Records;

public sealed class ExperimentLabelsTests : IDisposable
{
    private readonly StudyFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void ALabel_NamesTheSection_AndSelectsTheBaseline()
    {
        ScoredRun[] runs = [CreateRun("dfedavg", "topology:\n  kind: ring\n"), CreateRun("dfedavg", "topology:\n  kind: grid\n")];

        var table = StudyTable.FromRuns(runs, new() { Baseline = "dfedavg topology grid" })!;

        Assert.Equal(["dfedavg topology grid", "dfedavg topology ring"], table.Comparison.Rows.Select(row => row.Name));
    }

    [Theory]
    [InlineData("Net", "python")]
    [InlineData("resnet18-gn", "null")]
    public void AModuleWithoutABackend_RanInPython(string kind, string backend)
    {
        var model = $"model:\n  kind: {kind}\n";
        ScoredRun[] runs = [CreateRun("dfedavg", $"{model}  cpu_backend: native\n"), CreateRun("heavy", model)];

        var table = StudyTable.FromRuns(runs, new())!;

        Assert.Equal(["native", backend], ArmDifferences.FindForTable(table.Comparison).Single(one => one.Name == "model.cpu_backend").Values);
    }

    private ScoredRun CreateRun(string algorithm, string keys) => _folder.Run(algorithm, 1, [0.5, 0.5], keys: keys);
}

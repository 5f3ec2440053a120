namespace Starling.Client.Tests.Commands;

/// <summary>The note on costly evaluation, with 16,000 training and 4,000 test samples. The runs stop after their first evaluation.</summary>
public sealed class EvaluationNoteTests : IDisposable
{
    private const string Note = "note: evaluation may take longer than training";
    private const string Gossip = "algorithm.name=dfedsam";

    private readonly TempFolder _folder = new();
    private readonly string _file;

    public EvaluationNoteTests()
    {
        _folder.Write("table.csv", "a,label\n" + string.Concat(Enumerable.Range(0, 20_000).Select(i => $"0.{i * 7919 % 20_011},{i % 2}\n")));
        _file = _folder.Write("costly.yaml",
            """
            rounds: 10000
            data: { source: csv, path: table.csv, clients: 10, test_fraction: 0.2 }
            model: { kind: mlp, hidden: [48, 48] }
            local: { steps: 2, batch_size: 10, learning_rate: 0.01 }
            algorithm: { name: fedavg }
            evaluation: { stop_at_accuracy: 0.01 }
            """);
    }

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("20,000", "about 200", "data.loss_samples=4096")]
    [InlineData("20,000", "about 60", "data.loss_samples=4096", "participation={ kind: uniform, count: 3 }")]
    [InlineData("20,000", "at most 20", "data.loss_samples=4096", "schedule.kind=asynchronous", "devices={ kind: log-normal, per_sample: 5ms }")]
    [InlineData("20,000", "about 200", "evaluation.every=100", "evaluation.per_client=true")]
    [InlineData("8,000", "about 200", "evaluation.every=40", "data.loss_samples=4096")]
    [InlineData("60,000", "about 400", "evaluation.node_samples=500", Gossip, "topology.kind=ring")]
    [InlineData("25,000", "about 400", "data.loss_samples=4096", Gossip, "topology.kind=ring", "evaluation.node_samples=500")]
    public void Note_GivesBothCounts_AndTheKeyThatSavesMost(string samples, string gradients, string remedy, params string[] sets)
    {
        var note = FindNote(sets);

        Assert.Contains($"reads {samples} samples each time, and a round computes {gradients} per-sample gradients", note);
        Assert.Contains($"`--set {remedy}`. Training is unaffected", note);
    }

    [Theory]
    [InlineData("rounds=1000")]
    [InlineData("local.steps=67")]
    [InlineData("evaluation.every=34", "rounds=1000000")]
    public void CheapEvaluation_HasNoNote(params string[] sets) => Assert.Null(FindNote(sets));

    [Theory]
    [InlineData("data.loss_samples=4096")]
    [InlineData("data.loss_samples=4096", "--seeds", "2", "--vary", "local.steps=1,2")]
    [InlineData("evaluation.every=100", "--seeds", "2", "--measure", "train_loss")]
    public async Task RunsAndStudies_PrintOneNoteToStandardError(string remedy, params string[] options)
    {
        var (code, output, error) = await Captured.RunAsync(["run", _file, "--out", _folder["runs"], .. options]);

        Assert.True(code == ExitCode.Done, error);
        Assert.Contains(remedy, Assert.Single(error.Split('\n'), line => line.StartsWith(Note, StringComparison.Ordinal)));
        Assert.DoesNotContain(Note, output);
    }

    private string? FindNote(string[] sets) =>
        Runs.Planning.EvaluationCost.Find(ExperimentSetup.Load(ExperimentFile.Parse(File.ReadAllText(_file), _file, sets)))?.Describe();
}

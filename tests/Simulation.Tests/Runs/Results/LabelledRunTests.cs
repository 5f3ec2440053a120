using System.Text.Json.Nodes;

namespace Starling.Simulation.Tests.Runs.Results;

/// <summary>What a run leaves of labels that are numbers, and of labels that were numbered.</summary>
public sealed class LabelledRunTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(1)]
    [InlineData(50_000)]
    public void ARegression_OnWholeNumbers_HasNoClasses(int scale)
    {
        var directory = Run(i => $"{scale * i}", "half_squared_error");

        Assert.Equal(
            "client,samples,declared_participation,measured_participation,bytes_up,bytes_down,simulated_seconds",
            File.ReadLines(Path.Combine(directory, "clients.csv")).First());
        Assert.Equal(5, File.ReadLines(Path.Combine(directory, "clients.csv")).Count());
        Assert.Null(ManifestOf(directory)["classes"]);
        using var model = NpzReader.Open(Path.Combine(directory, "model.npz"));
        Assert.Equal([3L], model.ReadAsSingle("params").Shape);
    }

    [Fact]
    public void LabelsThatWereNumbered_StandInManifestAndModel()
    {
        var directory = Run(i => i % 2 == 0 ? "-1" : "1", "cross_entropy");

        Assert.Equal(["-1", "1"], ManifestOf(directory)["classes"]!.AsArray().Select(label => (string)label!));
        Assert.Equal("""["-1","1"]""", (string?)Metadata(directory)!["classes"]);
        Assert.StartsWith("client,samples,class_0,class_1,", File.ReadLines(Path.Combine(directory, "clients.csv")).First());
        var again = new Recorder();
        again.Run(ExperimentFile.Load(Path.Combine(directory, "experiment.yaml")));
        Assert.Equal((string?)ManifestOf(directory)["hashes"]!["final"], (string?)ManifestOf(again.Directory)["hashes"]!["final"]);
    }

    [Fact]
    public void ClassesFromZero_LeaveNoTrace()
    {
        var directory = Run(i => $"{i % 2}", "cross_entropy");

        Assert.Null(ManifestOf(directory)["classes"]);
        Assert.Null(Metadata(directory)!["classes"]);
    }

    [Fact]
    public void ARegression_HasNoAccuracyToStopAt()
    {
        var error = Assert.Throws<InputException>(() => Experiment(_ => "1", "half_squared_error", "evaluation.stop_at_accuracy=0.9"));

        Assert.Contains("evaluation.stop_at_accuracy: half_squared_error is a regression loss, so there is no accuracy; remove this key", Assert.Single(error.Faults));
    }

    [Fact]
    public void NoLoss_IsAdvisedForOtherLabels()
    {
        var error = Assert.Throws<InputException>(() => ExperimentSetup.Load(Experiment(i => $"{i}.5", "cross_entropy", "data.classes=3")));

        Assert.DoesNotContain("half_squared_error", Assert.Single(error.Faults));
    }

    private static JsonNode ManifestOf(string directory) => JsonNode.Parse(File.ReadAllText(Path.Combine(directory, "manifest.json")))!;

    private static JsonNode? Metadata(string directory)
    {
        var bytes = File.ReadAllBytes(Path.Combine(directory, "model.safetensors"));
        return JsonNode.Parse(bytes.AsSpan(8, (int)BitConverter.ToInt64(bytes)))!["__metadata__"];
    }

    private string Run(Func<int, string> label, string loss)
    {
        var recorder = new Recorder();
        recorder.Run(Experiment(label, loss));
        return recorder.Directory;
    }

    private Experiment Experiment(Func<int, string> label, string loss, params string[] sets)
    {
        var rows = Enumerable.Range(0, 40).Select(i => $"{i % 7 / 7.0:0.00},{i % 5 / 5.0:0.00},{label(i)}\n");
        var data = _folder.Write("data.csv", "a,b,label\n" + string.Concat(rows));
        return ExperimentFile.Parse(
            $$"""
            rounds: 2
            device: cpu
            data: { source: csv, path: {{data}}, clients: 4 }
            model: { kind: linear, loss: {{loss}} }
            local: { epochs: 1, batch_size: 4, learning_rate: 0.001 }
            algorithm: { name: fedavg }
            output: { directory: {{_folder.Path}}/runs }
            """,
            Path.Combine(_folder.Path, "labels.yaml"),
            sets);
    }
}

using Parquet.Serialization;

namespace Starling.Simulation.Tests.Experiments.Setup;

/// <summary>A test file in the directory of training files does not train. The three files have 2, 3 and 4 samples.</summary>
[Slow]
public sealed class HeldOutFileTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("csv", "")]
    [InlineData("csv", ", clients: 3")]
    [InlineData("libsvm", "")]
    [InlineData("leaf", "")]
    [InlineData("parquet", ", clients: 2")]
    [InlineData("text", ", context: 1")]
    public void TestFile_DoesNotTrain_LocallyOrInTheCopiesOfAServer(string source, string keys)
    {
        var local = ExperimentSetup.Load(CreateExperiment(source, $"sites/more/west.{source}{keys}"));
        local.File.CopyInputs(_folder["inputs"], output: null);
        var submitted = ExperimentSetup.Load(ExperimentFile.ParseSubmitted(local.File.Text, _folder.Path, Catalogue.BuiltIn));

        Assert.All([local, submitted, LoadStored(local.File.Text)], setup =>
        {
            Assert.Equal((2, 5, 4), (setup.Clients, setup.Data.Train.Count, setup.Data.Test!.Count));
            Assert.Contains("corrections: [held-out-files]", setup.File.Text);
            Assert.Contains(setup.Notes, note => note.Contains("training leaves out") && note.Contains("more/west"));
        });
    }

    [UnixTheory("symbolic links")]
    [InlineData("./sites/../sites/more/west.csv")]
    [InlineData("link.csv")]
    [InlineData("linked/west.csv")]
    public void TestFile_IsFoundUnderAnyPath(string path)
    {
        Directory.CreateDirectory(_folder["sites/more"]);
        File.CreateSymbolicLink(_folder["link.csv"], "sites/more/west.csv");
        Directory.CreateSymbolicLink(_folder["linked"], "sites/more");

        Assert.Equal(5, ExperimentSetup.Load(CreateExperiment("csv", path)).Data.Train.Count);
    }

    [Theory]
    [InlineData("leaf", "sites/more", 5, "training leaves out")]
    [InlineData("csv", "sites", 9, "every training file is also a test file")]
    public void TestDirectory_DoesNotTrain_UnlessNothingElseIsLeft(string source, string path, int samples, string note)
    {
        var setup = ExperimentSetup.Load(CreateExperiment(source, path));

        Assert.Equal(samples, setup.Data.Train.Count);
        Assert.Contains(note, string.Concat(setup.Notes));
    }

    // Unlike those of the CSV files, these features determine the label, so a model can memorise them.
    [Fact]
    public void TestDirectory_WhoseSamplesCanBeMemorised_IsRejected()
    {
        var fault = Assert.Throws<InputException>(() => ExperimentSetup.Load(CreateExperiment("leaf", "sites")));

        Assert.Contains("all its samples are also training samples", fault.Message);
    }

    [Fact]
    public void SeparateTestFile_NeedsNoCorrection()
    {
        var setup = ExperimentSetup.Load(CreateExperiment("csv", _folder.Write("west.csv", "x,label\n7,1\n")));

        Assert.Equal(9, setup.Data.Train.Count);
        Assert.Null(setup.Experiment.Corrections);
    }

    [Fact]
    public void EarlierRun_KeepsItsRule_AndItsFileStartsACorrectedRun()
    {
        var earlier = ExperimentSetup.Load(Stored.WithoutCorrections(CreateExperiment("csv", "sites/more/west.csv"), EarlierReading.WithTestFiles));
        earlier.File.CopyInputs(_folder["inputs"], output: null);

        var stored = LoadStored(earlier.File.Text);
        var repeated = ExperimentSetup.Load(ExperimentFile.Parse(earlier.File.Text, _folder["experiment.yaml"]));

        Assert.Equal(9, stored.Data.Train.Count);
        Assert.Contains("the model trains on it", string.Concat(stored.Notes));
        Assert.Equal(5, repeated.Data.Train.Count);
    }

    private RunSetup LoadStored(string text) =>
        ExperimentSetup.Load(ExperimentFile.LoadStored(_folder.Write("experiment.yaml", text), catalogue: null));

    private Experiment CreateExperiment(string source, string testPath)
    {
        Directory.CreateDirectory(_folder["sites/more"]);
        foreach (var (index, name) in ((string[])["east", "north", "more/west"]).Index())
            WriteSamples(source, $"sites/{name}.{source}", [.. Enumerable.Range(0, index + 2).Select(i => i % 2)]);
        var text = $$"""
            rounds: 1
            data: { source: {{source}}, path: sites, test_path: {{testPath}} }
            model: { kind: {{(source == "text" ? "gpt" : "linear")}} }
            local: { steps: 1, batch_size: 1, learning_rate: 0.1 }
            algorithm: { name: fedavg }
            """;
        return ExperimentFile.Parse(text, _folder["held-out.yaml"]);
    }

    private void WriteSamples(string source, string name, int[] labels)
    {
        if (source == "parquet")
        {
            using var file = File.Create(_folder[name]);
            ParquetSerializer.SerializeAsync(labels.Select(label => new { x = 0.5, label }), file).GetAwaiter().GetResult();
            return;
        }

        _folder.Write(name, source switch
        {
            "csv" => "x,label\n" + string.Concat(labels.Select(label => $"0.5,{label}\n")),
            "libsvm" => string.Concat(labels.Select(label => $"{label} 1:0.5\n")),
            "text" => "hello"[..(labels.Length + 1)],
            _ => $$"""
                { "users": ["{{name}}"], "num_samples": [{{labels.Length}}],
                  "user_data": { "{{name}}": { "x": [[{{string.Join("], [", labels)}}]], "y": [{{string.Join(", ", labels)}}] } } }
                """,
        });
    }
}

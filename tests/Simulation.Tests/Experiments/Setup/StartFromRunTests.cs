namespace Starling.Simulation.Tests.Experiments.Setup;

/// <summary><c>model.init: { run: RUN_DIR }</c>.</summary>
public sealed class StartFromRunTests : IDisposable
{
    private readonly TempFolder _folder = new();

    [Theory]
    [InlineData("fedavg", "params")]
    [InlineData("dfedavg", "mean_params")]
    public void Run_StartsWhereAnotherEnded_AndStandsAlone(string algorithm, string array)
    {
        var first = Run(algorithm);
        using (var npz = NpzReader.Open(Path.Combine(first, "model.npz")))
            Assert.Equal(npz.Read<float>(array).Data, ExperimentSetup.Load(From(first)).Problem.X0.ToArray());

        var second = new Recorder();
        second.Run(From(first));
        Directory.Delete(first, recursive: true);
        var again = new Recorder();
        again.Run(ExperimentFile.Load(Path.Combine(second.Directory, "experiment.yaml")));

        Assert.Contains("init: { path: inputs/model.npz }", File.ReadAllText(Path.Combine(second.Directory, "experiment.yaml")));
        Assert.Equal(second.Records[^1].StateHash, again.Records[^1].StateHash);
    }

    [Fact]
    public void RunThatIsNotThere_OrNotComplete_OrDamaged_IsRefusedWithPlaceAndRemedy()
    {
        var directory = Run("fedavg");
        Refused(Path.Combine(_folder.Path, "nowhere"), "this is not a run directory; specify one that contains experiment.yaml and manifest.json, such as runs/NAME/ID");

        var (model, other) = (Path.Combine(directory, "model.npz"), Path.Combine(Run("scaffold"), "model.npz"));
        var bytes = File.ReadAllBytes(model);
        File.Copy(other, model, overwrite: true);
        Refused(directory, $"regenerate it with `starling resume {directory}`");
        bytes[1000] ^= 1;
        File.WriteAllBytes(model, bytes);
        Refused(directory, model);

        var manifest = Manifest.Read(Path.Combine(directory, "manifest.json"));
        (manifest with { Status = "interrupted", Hashes = manifest.Hashes with { Final = null } }).Write(Path.Combine(directory, "manifest.json"));
        Refused(directory, $"this run is interrupted, not complete; finish it with `starling resume {directory}`");
    }

    [Fact]
    public void RunOfAnotherModel_IsRefused()
    {
        var experiment = From(Run("fedavg"), "model.kind=mlp", "model.hidden=[8]");
        var fault = Assert.Throws<InputException>(() => ExperimentSetup.Load(experiment));
        Assert.StartsWith("model.init: ", fault.Message);
        Assert.Contains("has 650 parameters, but the model has 610; start from a file or run of the same model.", fault.Message);
    }

    [Fact]
    public void SubmittedExperiment_NamesNoRun()
    {
        const string text = "rounds: 1\ndata: { source: digits, clients: 2 }\nmodel: { kind: linear, init: { run: runs/a/b } }\n"
            + "local: { steps: 1, batch_size: 8, learning_rate: 0.1 }\nalgorithm: { name: fedavg }\n";
        var fault = Assert.Throws<InputException>(() => ExperimentFile.ParseSubmitted(text, _folder.Path, Catalogue.BuiltIn));
        Assert.Contains("experiment.yaml:3: model.init.run: a submitted experiment can refer only to attached files, as inputs/NAME", fault.Message);
    }

    public void Dispose() => _folder.Dispose();

    private void Refused(string directory, string reason)
    {
        var fault = Assert.Throws<InputException>(() => From(directory)).Message;
        Assert.Contains("model.init.run: ", fault);
        Assert.Contains(reason, fault);
    }

    private Experiment From(string directory, params string[] sets) =>
        Digits.In(_folder.Path, "fedavg", ["rounds=2", $"model.init={{ run: {directory} }}", .. sets]);

    private string Run(string algorithm)
    {
        var recorder = new Recorder();
        recorder.Run(Digits.In(_folder.Path, algorithm, "rounds=2"));
        return recorder.Directory;
    }
}

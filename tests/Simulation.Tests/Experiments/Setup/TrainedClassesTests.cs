namespace Starling.Simulation.Tests.Experiments.Setup;

/// <summary><c>model.init</c> with a model whose outputs stand for classes with names.</summary>
public sealed class TrainedClassesTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void AModel_GoesOnWithTheClassesThatItWasTrainedFor()
    {
        var run = new Recorder();
        run.Run(Load("cat,dog", "zeros"));
        string[] ways = [$"{{ run: {run.Directory} }}", $"{{ path: {run.Directory}/model.npz }}", $"{{ path: {run.Directory}/model.safetensors }}"];

        foreach (var init in ways)
        {
            Assert.DoesNotContain(ExperimentSetup.Load(Load("dog,cat", init)).Notes, note => note.StartsWith("model.init", StringComparison.Ordinal));
            Refuses(Load("dog,fox", init), "trained on different classes: the dataset lacks 'cat', and the model lacks 'fox'.");
            Refuses(Load("cat,dog,fox", init), "trained on different classes: the model lacks 'fox'.");
            Assert.Contains(
                ExperimentSetup.Load(Load("0,1", init)).Notes, note => note.Contains("was trained on the classes 'cat', 'dog', in this order"));
        }

        using (var model = NpzReader.Open($"{run.Directory}/model.npz"))
        using (var bare = new NpzWriter(_folder["start.npz"]))
        {
            bare.Add<float>("params", [4], model.Read<float>("params").Data);
            bare.Complete();
        }

        Assert.Equal(4, ExperimentSetup.Load(Load("dog,fox", $"{{ path: {_folder["start.npz"]} }}")).Problem.X0.Length);
    }

    private static void Refuses(Experiment experiment, string fault) =>
        Assert.Contains(fault, Assert.Throws<InputException>(() => ExperimentSetup.Load(experiment)).Message);

    private Experiment Load(string labels, string init)
    {
        var rows = Enumerable.Repeat(labels.Split(','), 6).SelectMany(names => names).Select((label, i) => $"{i},{label}\n");
        File.WriteAllText(_folder["data.csv"], "a,label\n" + string.Concat(rows));
        return ExperimentFile.Parse(
            $$"""
            rounds: 1
            data: { source: csv, path: {{_folder["data.csv"]}}, clients: 2 }
            model: { kind: linear, init: {{init}} }
            local: { steps: 1, batch_size: 2, learning_rate: 0.1 }
            algorithm: { name: fedavg }
            output: { directory: {{_folder.Path}} }
            """,
            "names.yaml");
    }
}

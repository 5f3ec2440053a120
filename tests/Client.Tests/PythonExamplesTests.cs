namespace Starling.Client.Tests;

/// <summary>The scripts of examples/python, of docs/reference/models.md and of the min-max game do what they say.</summary>
[Slow]
public sealed class PythonExamplesTests : IDisposable
{
    private const string ModelsPage = "docs/reference/models.md";
    private const string GamePage = "examples/min-max-game/README.md";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Long]
    [PyTorchFact]
    public async Task ExportedModule_IsTrained_AndTheRunIsRead()
    {
        RunScript("export_model.py", _folder["net.pt"]);
        var run = await Train(
            Path.Combine(SourceTree.Root, "examples/quickstart.yaml"), "--set", $"model={{ kind: torchscript, path: {_folder["net.pt"]} }}",
            "--set", "rounds=2", "--set", "devices={ kind: constant, per_sample: 1ms }");

        var printed = RunScript("read_run.py", run).Split('\n');

        Assert.StartsWith("2 rounds, accuracy 0.", printed[0], StringComparison.Ordinal);
        Assert.Contains("events client (20,)", printed);
        Assert.Equal(["0.weight (8, 1, 3, 3)", "0.bias (8,)", "1.weight (8,)", "1.bias (8,)", "4.weight (10, 512)", "4.bias (10,)"], printed[^6..]);
    }

    [PyTorchFact]
    public async Task ModelsPage_HasACompleteExample()
    {
        PyTorch.Run(_folder.Path, Block(ModelsPage, "python"));

        var run = await Train(_folder.Write("net.yaml", Block(ModelsPage, "yaml")));

        Assert.True(File.Exists(Path.Combine(run, "model.pt")));
    }

    [NumPyFact]
    public async Task TheExampleGame_IsSolved()
    {
        NumPy.Run(_folder.Path, Block(GamePage, "python"));

        var run = await Train(_folder.Write("game.yaml", Block(GamePage, "yaml")));

        Assert.InRange(MetricsCsv.Read(Path.Combine(run, "metrics.csv"))[^1].TrainLoss!.Value, 0, 1e-10);
    }

    private static string Block(string page, string language) =>
        SourceTree.Read(page).Split($"```{language}\n")[1].Split("```")[0];

    private static string RunScript(string name, string argument) => NumPy.Run(
        Path.Combine(SourceTree.Root, "examples/python"), $"import runpy, sys; sys.argv = ['', '{argument}']; runpy.run_path('{name}', run_name='__main__')");

    private async Task<string> Train(string file, params string[] more)
    {
        var (code, output, error) = await Captured.RunAsync(["run", file, "--quiet", "--out", _folder["runs"], .. more]);
        Assert.True(code == ExitCode.Done, error);
        return output.Trim();
    }
}

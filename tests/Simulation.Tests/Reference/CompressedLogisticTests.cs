namespace Starling.Simulation.Tests.Reference;

/// <summary>
/// The experiments of the papers on error feedback: logistic regression with a non-convex term, 20 workers, Top-1, full gradients, 200 rounds,
/// on files in the form of LIBSVM's a9a, w8a, mushrooms and phishing, beside compressed.py, which computes in float64 NumPy.
/// </summary>
[Slow]
public sealed class CompressedLogisticTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Long]
    [NumPyTheory(OnEveryPython = false)]
    [InlineData("a9a", 123, 0.11)]
    [InlineData("w8a", 300, 0.04)]
    [InlineData("mushrooms", 112, 0.19)]
    [InlineData("phishing", 68, 0.44)]
    public void Ef21AndEControl_AreTheirFormulas(string name, int features, double share)
    {
        Python($"write('{name}', 1000, {features}, {share}, 20)");
        foreach (var algorithm in (string[])["ef21", "econtrol"])
        {
            var recorder = new Recorder();
            recorder.Run(ExperimentFile.Parse($$"""
                rounds: 200
                device: cpu
                data: { source: libsvm, path: {{name}}.svm, features: {{features}}, test_fraction: 0, partition: { kind: file, path: {{name}}.npz } }
                model: { kind: linear, bias: false, loss: logistic, init: zeros, regulariser: { kind: nonconvex, lambda: 0.1 } }
                local: { steps: 1, batch_size: full, learning_rate: 0.05 }
                algorithm: { name: {{algorithm}} }
                compression: { up: { kind: top_k, k: 1 } }
                output: { directory: runs, trajectory: true }
                """, Path.Combine(_folder.Path, "case.yaml")));

            var found = Python(
                $"compare('{recorder.Directory}', '{name}', {{'algorithm': '{algorithm}', 'rate': 0.05, 'lambda': 0.1, 'eta': min(0.1, 1 / {features})}})");
            var numbers = Array.ConvertAll(found.Split('\n'), line => double.Parse(line, System.Globalization.CultureInfo.InvariantCulture));

            Assert.InRange(numbers[0], 0, 1e-5);
            Assert.True(numbers[1] is 0 or > 5, $"{algorithm}: a choice may differ from round {numbers[1]} on, which leaves nothing to compare.");
            Assert.InRange(numbers[2], 0, 1e-3);
        }
    }

    private string Python(string call) => NumPy.Run(_folder.Path, $"""
        import sys
        sys.path.insert(0, "{Path.Combine(SourceTree.Root, "tests/Simulation.Tests/Reference")}")
        sys.dont_write_bytecode = True
        import compressed
        compressed.{call}
        """);
}

namespace Starling.Simulation.Tests.Runs.Studies;

/// <summary>Run directories whose rounds are given, and not run.</summary>
internal sealed class StudyFolder : IDisposable
{
    private readonly TempFolder _folder = new();
    private int _runs;

    public string Path => _folder.Path;

    public void Dispose() => _folder.Dispose();

    /// <summary>A run with one accuracy per round, NaN if it was not evaluated. Its training loss is 1 − accuracy.</summary>
    public ScoredRun Run(
        string algorithm, ulong seed, double[] accuracies, long bytes = 100, string status = "complete", string keys = "",
        Func<Manifest, Manifest>? change = null)
    {
        var folder = new RunFolder(System.IO.Path.Combine(Path, $"run-{_runs++}"));
        Directory.CreateDirectory(folder.Path);
        File.WriteAllText(folder.Experiment, $"name: study\nseed: {seed}\nalgorithm:\n  name: {algorithm}\n{keys}");
        var hash = string.Join(' ', accuracies);
        var manifest = new Manifest
        {
            Name = "study",
            Seed = seed,
            Status = status,
            Version = "1.0.0",
            KernelSignature = new("kernels", null),
            Hashes = new("experiment", "data", "partition", "initial", status == "complete" ? hash : null),
            Packages = new Dictionary<string, string>(),
            Rounds = accuracies.Length,
            WallSeconds = 1,
        };
        (change?.Invoke(manifest) ?? manifest).Write(folder.Manifest);
        new MetricsCsv(folder.Metrics, [.. accuracies.Select(value => double.IsNaN(value) ? (double?)null : value).Select((accuracy, i) => new RoundRecord
        {
            Round = i + 1, TestAccuracy = accuracy, TrainLoss = 1 - accuracy, BytesUp = bytes, BytesDown = 0, StateHash = "hash",
            Gradients = 50,
        })]).Dispose();
        return ScoredRun.Read(folder.Path);
    }

    public Arm Arm(string algorithm, double[] results, long bytes = 100) =>
        new(algorithm, [.. results.Select((result, i) => Run(algorithm, (ulong)i + 1, [0.1, 0.1, 0.1, result], bytes))]);
}

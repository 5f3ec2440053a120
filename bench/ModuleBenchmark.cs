namespace Starling.Bench;

/// <summary>A local step of ordinary PyTorch modules on the native kernels and in Python, alternating with a bare PyTorch loop.</summary>
internal static class ModuleBenchmark
{
    /// <summary>The benchmark's name.</summary>
    public const string Name = "modules";

    /// <summary>The default number of pairs.</summary>
    public const int DefaultRuns = 9;

    private const string Script = "modules.py";
    private const string PlugIn = "module_variants.py";
    private const int Batch = 32;
    private const int FormatRuns = 3;

    private static readonly string[] _formats = ["contiguous_format", "channels_last"];

    private static readonly Workload[] _workloads =
    [
        new("Mlp", Steps: 200), new("LeNet", Steps: 60), new("FedAvgCnn", Steps: 16), new("PaddedCnn", Steps: 16, Channels: 1, Side: 28),
        new("ResNet18", Steps: 6), new("ResNet18Gn", Steps: 2), new("Vgg11", Steps: 4), new("MobileNetV2", Steps: 6),
        new("ResNet20", Steps: 6), new("SmoothedLeNet", Steps: 60), new("LeNet", Steps: 60, Algorithm: "FedProx"),
        new("LeNet", Steps: 60, Algorithm: "Train"),
    ];

    /// <summary>The names of the modules.</summary>
    public static string[] Modules => [.. _workloads.Select(workload => workload.Module).Distinct()];

    /// <summary>Times rounds of one client on one core, and describes the result.</summary>
    /// <exception cref="StarlingException">There is no Python with the current PyTorch, or a module cannot run natively.</exception>
    public static async Task<string> RunAsync(string[] modules, int runs, CancellationToken cancellation)
    {
        var python = await BaselinePython.FindAsync(cancellation);
        var rows = Cores.OnOne(() =>
        {
            using var program = python.Load(PlugIn);
            using var baseline = python.Start(Script, $"{Batch}");
            var catalogue = program.AddTo(Catalogue.BuiltIn);
            var chosen = _workloads.Where(workload => modules.Contains(workload.Module));
            return chosen.Select(workload => MeasureRow(workload, catalogue, baseline, runs, cancellation)).ToArray();
        });
        string[] headings = ["module", "steps per round", "memory format", .. StepTimes.Headings, "ratio with `cpu_backend: python`"];
        return $"""
            ## PyTorch modules on native kernels

            The table shows the time of one SGD step of the
            [PyTorch modules](../docs/guides/python.md) in `bench/modules.py`, which Starling translates
            for its native kernels. A batch has {Batch} images of 3×32×32, or of 1×28×28 for `PaddedCnn`. The baseline is the same module
            in a minimal loop with PyTorch {python.Version}, in the memory format that was faster in a trial. The last column divides
            Starling's time without the translation by that of the same baseline. The three run alternately on the same core, and times
            and ratios are medians over {runs} [pairs](#local-steps). `FedProx` is the README's Python algorithm, and `Train` is one that
            only calls `f.train`. Their baseline is the same plain SGD loop.

            {Cells.Table(headings, rows)}
            """;
    }

    private static string[] MeasureRow(
        Workload workload, Catalogue catalogue, PythonLoop baseline, int runs, CancellationToken cancellation)
    {
        var format = FindFasterFormat(workload, baseline);
        var images = ResNetBenchmark.WriteImages(workload.Channels * workload.Side * workload.Side);
        var native = LoadRound($"kind: {workload.Module}, cpu_backend: native");
        var inPython = LoadRound($"kind: {workload.Module}, cpu_backend: python");
        var times = StepTimes.Alternate(runs, workload.Steps, [native, CreateRound(baseline, workload, format), inPython]);
        var pythonRatio = Score.Median(times.Select(time => time[2] / time[1]));
        var name = $"`{workload.Module}`";
        if (workload.Algorithm is { } algorithm)
        {
            var pairs = StepTimes.Alternate(runs, workload.Steps, [native, LoadRound("kind: lenet5")]);
            var ratio = Score.Median(pairs.Select(time => time[0] / time[1]));
            name += $" under `{algorithm}` ({Cells.Ratio(ratio)} of the time of `lenet5`)";
        }

        string[] row = [name, $"{workload.Steps}", $"`{format}`", .. new StepTimes(times).Columns, Cells.Ratio(pythonRatio)];
        Console.Error.WriteLine(string.Join(", ", row));
        return row;

        Action LoadRound(string model) => StepTimes.RoundOfClient(LoadExperiment(workload, images, model, catalogue), cancellation);
    }

    private static string FindFasterFormat(Workload workload, PythonLoop baseline)
    {
        var trial = workload with { Steps = (workload.Steps + 1) / 2 };
        var rounds = Array.ConvertAll(_formats, format => CreateRound(baseline, trial, format));
        var times = StepTimes.Alternate(FormatRuns, trial.Steps, rounds);
        return times.Min(time => time[0]) < times.Min(time => time[1]) ? _formats[0] : _formats[1];
    }

    private static Action CreateRound(PythonLoop baseline, Workload workload, string format) =>
        () => baseline.Ask($"{workload.Module} {format} {workload.Steps}");

    private static RunSetup LoadExperiment(Workload workload, string images, string model, Catalogue catalogue)
    {
        var shape = $"[{workload.Channels}, {workload.Side}, {workload.Side}]";
        var text = $$"""
            rounds: 1
            data: { source: csv, path: "{{images}}", image: {{shape}}, test_fraction: 0, clients: 1 }
            model: { {{model}} }
            local: { steps: {{workload.Steps}}, batch_size: {{Batch}}, learning_rate: 0.001 }
            algorithm: { name: {{workload.Algorithm ?? "fedavg"}} }
            """;
        return StepTimes.Load(text, catalogue);
    }

    private sealed record Workload(string Module, int Steps, int Channels = 3, int Side = 32, string? Algorithm = null);
}

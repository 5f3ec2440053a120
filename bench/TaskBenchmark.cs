namespace Starling.Bench;

/// <summary>A local step of torchvision's ResNet-18 as a task under FedAvg, alternating with the same module in a bare loop.</summary>
internal static class TaskBenchmark
{
    /// <summary>The benchmark's name.</summary>
    public const string Name = "task";

    private const string Script = "task.py";
    private const int Batch = 16;

    private static readonly Workload[] _workloads =
        [new("Images", "loss", 224, 2), new("Images", "loss", 32, 10), new("OwnLoop", "fit", 32, 20)];

    /// <summary>Times rounds of one client on one core, and describes the result.</summary>
    /// <exception cref="StarlingException">There is no Python with the current PyTorch and torchvision.</exception>
    public static async Task<string> RunAsync(int runs, CancellationToken cancellation)
    {
        var python = await BaselinePython.FindAsync(cancellation);
        var rows = Cores.OnOne(() => Array.ConvertAll(_workloads, one => Row(python, one, runs, cancellation)));
        return $"""
            ## Tasks

            The table shows the time of one local step of torchvision's ResNet-18
            as a [task](../docs/guides/tasks.md) in Python under FedAvg, with batch size
            {Batch} and plain SGD. It is the time of a client's whole round, including its messages and BatchNorm buffers, divided by
            the number of steps. The baseline is a minimal loop (`bench/task.py`) that takes each batch from memory with
            `index_select`, and has the same allocator settings as Starling's workers. Both use PyTorch {python.Version} with one
            thread, and run alternately on the same core, which the engine shares. Times and ratios are medians over {runs} pairs of
            rounds, after one pair as a warm-up.

            {Cells.Table(["trained with", "images", "steps per round", .. StepTimes.Headings], rows)}
            """;
    }

    private static string[] Row(BaselinePython python, Workload workload, int runs, CancellationToken cancellation)
    {
        var (kind, method, size, steps) = workload;
        using var program = python.Load(Script);
        using var baseline = python.Start(Script, $"{size}", $"{Batch}");
        var text = $$"""
            rounds: 1
            data: { source: {{kind}}, clients: 1 }
            model: { kind: {{kind}}, size: {{size}}, cpu_backend: python }
            local: { steps: {{steps}}, batch_size: {{Batch}}, learning_rate: 0.01 }
            algorithm: { name: fedavg }
            """;
        var times = StepTimes.Measure(StepTimes.Load(text, program.AddTo(Catalogue.BuiltIn)), baseline, steps, runs, cancellation);
        return [$"`{method}`", $"3×{size}×{size}", $"{steps}", .. times.Columns];
    }

    private sealed record Workload(string Kind, string Method, int Size, int Steps);
}

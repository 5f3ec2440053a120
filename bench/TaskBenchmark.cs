namespace Starling.Bench;

/// <summary>A local step of torchvision's ResNet-18 as a task under FedAvg, alternating with the same module in a bare loop.</summary>
internal static class TaskBenchmark
{
    /// <summary>The benchmark's name.</summary>
    public const string Name = "task";

    private const int Batch = 16;

    private static readonly string _file = Checkout.Source("resnet.py");

    private static readonly (int Size, int Steps)[] _workloads = [(224, 2), (32, 10)];

    /// <summary>Times rounds of one client on one core, and describes the result.</summary>
    /// <exception cref="StarlingException">There is no Python with torchvision.</exception>
    public static Task<string> RunAsync(int runs, CancellationToken cancellation)
    {
        var results = Array.ConvertAll(_workloads, one => Cores.OnOne(() => Measure(one.Size, one.Steps, runs, cancellation)));
        string[] heading = ["images", "steps per round", "Starling", "baseline", "time ratio, Starling ÷ baseline", "lowest to highest"];
        return Task.FromResult($"""
            ## Tasks

            The table shows the time of one local step of torchvision's ResNet-18 as a [task](tasks.md) under FedAvg, with batch size
            {Batch} and plain SGD. It is the time of a client's whole round, including its messages and BatchNorm buffers, divided by
            the number of steps. The baseline is a minimal loop (`bench/resnet.py`) that takes each batch from memory with
            `index_select`, and has the same allocator settings as Starling's workers. Both use PyTorch {results[0].Version} with one
            thread, and run alternately on the same core, which the engine shares. Times and ratios are medians over {runs} pairs of
            rounds, after one pair as a warm-up.

            {Cells.Table(heading, results.Select(result => result.Row))}
            """);
    }

    private static (string[] Row, string Version) Measure(int size, int steps, int runs, CancellationToken cancellation)
    {
        using var program = new PythonProgram(_file);
        using var bare = new PythonLoop(_file, [$"{size}"]);
        var text = $$"""
            rounds: 1
            data: { source: Images, clients: 1 }
            model: { kind: Images, size: {{size}} }
            local: { steps: {{steps}}, batch_size: {{Batch}}, learning_rate: 0.01 }
            algorithm: { name: fedavg }
            """;
        var client = PythonBenchmark.RoundOfClient(program.AddTo(Catalogue.BuiltIn), text, cancellation);
        var times = PythonBenchmark.InTurn(runs, [client, () => bare.Ask($"{steps} {Batch}")], steps);
        var ratios = Array.ConvertAll(times, pair => pair[0] / pair[1]);
        string[] row =
        [
            $"3×{size}×{size}", $"{steps}", Median(0), Median(1), Cells.Ratio(Score.Median(ratios)),
            $"{Cells.Ratio(ratios.Min())} to {Cells.Ratio(ratios.Max())}",
        ];
        return (row, bare.Ask("0 0"));

        string Median(int way) => Cells.Seconds(Score.Median(times.Select(pair => pair[way])));
    }
}

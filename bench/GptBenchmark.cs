using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;

namespace Starling.Bench;

/// <summary>A local step of the GPT with AdamW, in turn with the same model in the system's PyTorch on the same core.</summary>
internal static partial class GptBenchmark
{
    /// <summary>The benchmark's name.</summary>
    public const string Name = "gpt";

    private const int Vocabulary = 65;

    private static readonly Size[] _sizes = [new(64, 64, 4, 2, 12, 30), new(64, 128, 4, 4, 12, 8), new(256, 384, 6, 6, 4, 2)];

    /// <summary>Times pairs of rounds, and describes the result.</summary>
    public static Task<string> RunAsync(int runs, CancellationToken cancellation) =>
        Task.Factory.StartNew(() => Run(runs, cancellation), cancellation, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    // On a thread of its own, which stays on one core; so do the programs that it starts.
    private static string Run(int runs, CancellationToken cancellation)
    {
        var (core, mask) = (Thread.GetCurrentProcessorId(), new byte[128]);
        mask[core / 8] = (byte)(1 << (core % 8));
        if (SetAffinity(0, mask.Length, mask) != 0)
            throw new StarlingException($"The benchmark cannot be kept to core {core}.");
        var measured = Array.ConvertAll(_sizes, size => Measure(size, runs, cancellation));

        // On a shared machine a core may have half its speed for seconds.
        var peak = measured.SelectMany(found => found.Pairs).Max(pair => pair.Peak);
        string[] header = ["width, layers, context, batch", "parameters", "Starling", "PyTorch", "time ratio, Starling ÷ PyTorch", "GFLOP/s", "share of peak"];
        return $"""
            ## GPT

            The table shows the time of one local step of the [GPT model](language-model.md) with AdamW and a vocabulary of {Vocabulary}
            characters. The baseline is the same model in a minimal loop with the system's PyTorch (`bench/gpt.py`). The two run
            alternately on the same core, and the times are medians over {runs} pairs.

            GFLOP/s is the operation count of all matrix multiplications divided by the time of the whole step. The peak, {peak / 1e9:f0} GFLOP/s
            on this machine, is the best rate of a multiplication that fits in the L1 cache, measured once after each pair.

            {Cells.Table(header, [.. _sizes.Zip(measured, (size, found) => Row(size, found.Dim, found.Pairs, peak))])}
            """;
    }

    private static (int Dim, Pair[] Pairs) Measure(Size size, int runs, CancellationToken cancellation)
    {
        var setup = SetupOf(size);
        var f = setup.ObjectiveOf(new(setup.Architecture, setup.Architecture.CreateNetwork(), setup.Data.Train), 0);
        var (broadcast, _) = setup.Federated.Broadcast(setup.Federated.InitServer(), 1, [0]);

        // The first round compiles.
        Own();
        return (f.Dim, [.. Enumerable.Range(0, runs).Select(_ => new Pair(Own(), Bare(size, cancellation), ProductBenchmark.Peak(runs)))]);

        double Own()
        {
            var start = Stopwatch.GetTimestamp();
            setup.Federated.Local(null, broadcast, 0, f, cancellation).Message.Recycle();
            return Stopwatch.GetElapsedTime(start).TotalSeconds / size.Steps;
        }
    }

    private static string[] Row(Size size, int dim, Pair[] times, double peak)
    {
        var own = Score.Median(times.Select(time => time.Own));
        return
        [
            $"{size.Width}, {size.Layers}, {size.Context}, {size.Batch}", $"{dim:N0}", Cells.Seconds(own),
            Cells.Seconds(Score.Median(times.Select(time => time.Bare))), Cells.Ratio(Score.Median(times.Select(time => time.Own / time.Bare))),
            $"{size.Operations / own / 1e9:f0}", Cells.Percent(size.Operations / own / peak),
        ];
    }

    private static RunSetup SetupOf(Size size)
    {
        var (path, random) = (Path.Combine(Directory.CreateDirectory(Checkout.Data).FullName, "gpt.txt"), new RandomKey(1).Stream(Purpose.Synthetic));
        File.WriteAllBytes(path, [.. Enumerable.Range(0, 100_000).Select(_ => (byte)('0' + random.NextInt(Vocabulary)))]);
        var text = $$"""
            rounds: 1
            data: { source: text, path: "{{path}}", context: {{size.Context}}, clients: 1 }
            model: { kind: gpt, width: {{size.Width}}, heads: {{size.Heads}}, layers: {{size.Layers}} }
            local: { steps: {{size.Steps}}, batch_size: {{size.Batch}}, learning_rate: 0.001, optimizer: { kind: adamw } }
            algorithm: { name: fedavg }
            """;
        return ExperimentSetup.Load(ExperimentFile.Parse(text, "gpt.yaml"), ComputeTarget.Host);
    }

    private static double Bare(Size size, CancellationToken cancellation)
    {
        int[] numbers = [Vocabulary, size.Context, size.Width, size.Heads, size.Layers, size.Batch, size.Steps];
        var ended = Programs.RunAsync(["/usr/bin/python3", Checkout.Source("gpt.py"), .. numbers.Select(number => $"{number}")], cancellation)
            .GetAwaiter().GetResult();
        return ended.ExitCode == 0
            ? double.Parse(ended.Output, CultureInfo.InvariantCulture)
            : throw new StarlingException($"gpt.py failed; it needs Debian's python3-torch: {ended.Error}");
    }

    [LibraryImport("libc", EntryPoint = "sched_setaffinity")]
    private static partial int SetAffinity(int thread, nint bytes, ReadOnlySpan<byte> mask);

    private sealed record Pair(double Own, double Bare, double Peak);

    private sealed record Size(int Context, int Width, int Heads, int Layers, int Batch, int Steps)
    {
        // Each product forward has two backward.
        public double Operations => 6.0 * Batch * Context * Width * ((Layers * ((12 * Width) + (2 * Context))) + Vocabulary);
    }
}

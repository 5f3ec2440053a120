using System.Runtime.InteropServices;
using unsafe Sgemm = delegate* unmanaged<int, int, int, int, int, int, float, float*, int, float*, int, float, float*, int, void>;

namespace Starling.Bench;

/// <summary>The matrix products of one local step of w1 to w3, beside those of the system's OpenBLAS where it is installed.</summary>
internal static unsafe partial class ProductBenchmark
{
    /// <summary>The benchmark's name.</summary>
    public const string Name = "products";

    private const int ThreadTime = 3;
    private const double Operations = 2e8;

    // All operands lie in the first cache, and the sums are long: what the kernel can do at most.
    private static readonly MatMulShape _best = new(24, 32, 200);

    // Workload, times in a step, product; with β = 1 it is added to what is there.
    private static readonly (string Workload, int Times, MatMulShape Shape, float Beta)[] _products =
    [
        ("w1", 1, new(32, 200, 784, TransposeB: true), 1), ("w1", 1, new(32, 10, 200, TransposeB: true), 1), ("w1", 1, new(32, 200, 10), 0),
        ("w1", 1, new(200, 784, 32, TransposeA: true), 1), ("w1", 1, new(10, 200, 32, TransposeA: true), 1),
        ("w3", 1, new(20, 10, 784, TransposeB: true), 1), ("w3", 1, new(10, 784, 20, TransposeA: true), 1),
        ("w2", 1, new(32, 512, 1024, TransposeB: true), 1), ("w2", 1, new(32, 10, 512, TransposeB: true), 1),
        ("w2", 1, new(32, 512, 10), 0), ("w2", 1, new(32, 1024, 512), 0),
        ("w2", 1, new(512, 1024, 32, TransposeA: true), 1), ("w2", 1, new(10, 512, 32, TransposeA: true), 1),
    ];

    private static readonly nint _library = NativeLibrary.TryLoad("libopenblas.so.0", out var library) ? library : 0;
    private static readonly Sgemm _blas = _library == 0 ? null : (Sgemm)NativeLibrary.GetExport(_library, "cblas_sgemm");

    /// <summary>Times all products on one thread, in turn with OpenBLAS, and describes the result.</summary>
    public static Task<string> RunAsync(int runs, CancellationToken cancellation)
    {
        var (yardstick, best) = (OpenBlas(), Peak(runs));
        var rows = new List<IReadOnlyList<string>>();
        foreach (var workload in _products.GroupBy(product => product.Workload))
        {
            var (own, other, operations) = (0.0, 0.0, 0.0);
            foreach (var (_, times, shape, beta) in workload)
            {
                cancellation.ThrowIfCancellationRequested();
                var seconds = Measure(shape, beta, runs);
                (own, other) = (own + (times * seconds.Own), other + (times * seconds.Other));
                operations += times * Flops(shape);
                rows.Add(Row(workload.Key, $"{times}", Text(shape), Flops(shape), seconds, best));
            }

            rows.Add(Row(workload.Key, "", "all of these", operations, (own, other), best));
        }

        return Task.FromResult($"""
            ## Matrix multiplication

            The table lists the matrix multiplications in one local step, timed in CPU time on one thread (median over runs). With
            all operands in the L1 cache, one core of this machine peaks at {Rate(best)} GFLOP/s. {yardstick}

            {Cells.Table(["", "calls per step", "m, n, k", "GFLOP/s", "share of peak", "speed-up over OpenBLAS"], rows)}
            """);
    }

    /// <summary>Operations per second of a product that lies in the first cache.</summary>
    public static double Peak(int runs)
    {
        // Its threads would take the core.
        _ = OpenBlas();
        return Flops(_best) / Measure(_best, 0, runs).Own;
    }

    private static (double Own, double Other) Measure(in MatMulShape s, float beta, int runs)
    {
        FloatBlock a = Filled(s.M * s.K), b = Filled(s.K * s.N), c = Filled(s.M * s.N);
        var repeats = (int)Math.Max(1, Operations / Flops(s));
        var (own, other) = (new List<double>(), new List<double>());
        for (var run = 0; run <= runs; run++)
        {
            var start = Now();
            for (var i = 0; i < repeats; i++)
                MatMul.Multiply(s, 1e-3f, a.Span, b.Span, beta, c.Span);
            var middle = Now();
            fixed (float* pa = a.Span, pb = b.Span, pc = c.Span)
            {
                for (var i = 0; _blas != null && i < repeats; i++)
                {
                    _blas(
                        101, s.TransposeA ? 112 : 111, s.TransposeB ? 112 : 111, s.M, s.N, s.K, 1e-3f,
                        pa, s.TransposeA ? s.M : s.K, pb, s.TransposeB ? s.K : s.N, beta, pc, s.N);
                }
            }

            // The first run compiles.
            if (run > 0)
                (own, other) = ([.. own, (middle - start) / repeats], [.. other, (Now() - middle) / repeats]);
        }

        return (Score.Median(own), Score.Median(other));
    }

    // Set to one thread, and in words.
    private static string OpenBlas()
    {
        if (_library == 0)
            return "OpenBLAS is not installed.";
        ((delegate* unmanaged<int, void>)NativeLibrary.GetExport(_library, "openblas_set_num_threads"))(1);
        var core = ((delegate* unmanaged<nint>)NativeLibrary.GetExport(_library, "openblas_get_corename"))();
        return $"The baseline is the system's OpenBLAS, using its kernels for {Marshal.PtrToStringUTF8(core)}.";
    }

    private static FloatBlock Filled(int count)
    {
        var block = FloatBlock.Allocate(count);
        for (var i = 0; i < count; i++)
            block.Span[i] = ((i * 31 % 101) - 50) / 50f;
        return block;
    }

    private static IReadOnlyList<string> Row(
        string workload, string times, string product, double operations, (double Own, double Other) seconds, double best) =>
    [
        workload, times, product, Rate(operations / seconds.Own), Cells.Percent(operations / seconds.Own / best),
        seconds.Other > 0 ? Cells.Ratio(seconds.Other / seconds.Own) : "–",
    ];

    private static string Text(in MatMulShape s) =>
        $"{s.M}, {s.N}, {s.K}{(s.TransposeA ? ", Aᵀ" : "")}{(s.TransposeB ? ", Bᵀ" : "")}";

    private static string Rate(double flops) => $"{flops / 1e9:f0}";

    private static double Flops(in MatMulShape s) => 2.0 * s.M * s.N * s.K;

    private static double Now()
    {
        var time = stackalloc long[2];
        _ = GetTime(ThreadTime, time);
        return time[0] + (time[1] * 1e-9);
    }

    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    private static partial int GetTime(int clock, long* time);
}

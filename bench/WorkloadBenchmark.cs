using System.Runtime.InteropServices;

namespace Starling.Bench;

/// <summary>A workload that is also written out as bare loops.</summary>
/// <param name="Name">Its name and its folder in <c>bench</c>.</param>
/// <param name="Title">What it is.</param>
internal sealed record Workload(string Name, string Title)
{
    /// <summary>All of them.</summary>
    public static IReadOnlyList<Workload> All { get; } =
    [
        new("w1", "MLP 784-200-10, 10 of 100 clients, 1 epoch, batch 32, 20 rounds"),
        new("w2", "CNN, 10 of 100 clients, 1 epoch, batch 32, 5 rounds"),
        new("w3", "logistic regression, 100 of 1,000 clients, 1 epoch, batch 20, 20 rounds"),
        new("w4", "MLP 784-200-10, 16 nodes on a ring, 5 steps, batch 32, 20 rounds"),
        new("w5", "ResNet-18 with GroupNorm and the pooled stem, 4 of 50 clients, 1 epoch, batch 32, 3 rounds"),
    ];

    /// <summary>The name that the loops know it by.</summary>
    public string LoopName => Name.ToUpperInvariant();
}

/// <summary>A workload beside its bare loops: one core each, then two where there are two.</summary>
internal sealed class WorkloadBenchmark(Workload workload, bool updatesPage)
{
    private string Experiment => Checkout.Source($"{workload.Name}/experiment.yaml");

    /// <summary>Runs all contenders, updates the workload's rows on the page, and describes the result in full.</summary>
    /// <exception cref="StarlingException">There is no Python with the current PyTorch.</exception>
    public async Task<string> RunAsync(int runs, CancellationToken cancellation)
    {
        var python = await BaselinePython.FindAsync(cancellation);
        new LoopData(Path.Combine(Checkout.Data, "bin")).Write(workload.LoopName, ExperimentSetup.Load(ExperimentFile.Load(Experiment)));
        var free = await Cores.FreeAsync(cancellation);
        var (contenders, scaling) = (await OneCoreAsync(python, cancellation), new List<double>());
        var two = free >= Cores.EnoughScaling && Environment.ProcessorCount > 1;
        // This takes half a minute, and only results on two cores quote it.
        var products = two ? Cores.ProductScaling() : double.NaN;
        if (two)
            contenders.AddRange(await TwoCoresAsync(cancellation));
        var scores = await Contest.RunAsync(contenders, runs, cancellation, two ? WaitAsync : null);
        if (updatesPage)
            await WorkloadTables.UpdateAsync(workload, scores, cancellation);
        return $"""
            ## {workload.Name}: {workload.Title}

            {Cells.Table(["", "seconds per round", "fastest to slowest", "time ratio, Starling ÷ baseline", "peak memory", "accuracy"], Rows(scores))}

            {Remark(scores, free, scaling, products)}
            """;

        async Task WaitAsync() => scaling.Add(await Cores.FreeAsync(cancellation));
    }

    private async Task<List<Contender>> OneCoreAsync(BaselinePython python, CancellationToken cancellation)
    {
        var suffix = Cores.CanPin ? "one core" : "one thread, not pinned";
        var contenders = new List<Contender>
        {
            new($"Starling, {suffix}", (run, token) => Measurement.OfStarlingAsync(Experiment, 1, Cores.Pin(run), token)),
        };
        if (await LoopPrograms.CppAsync(workload, 1, cancellation) is { } cpp)
            contenders.Add(Loop($"C++ on OpenBLAS, {suffix}", run => [.. Cores.Pin(run), .. cpp]));
        contenders.Add(Loop($"PyTorch {python.Version}, {suffix}", run => [.. Cores.Pin(run), .. python.Command("raw.py", [workload.LoopName, "1"])]));
        return contenders;
    }

    private async Task<List<Contender>> TwoCoresAsync(CancellationToken cancellation)
    {
        var contenders = new List<Contender> { new("Starling, two cores", (_, token) => Measurement.OfStarlingAsync(Experiment, 2, [], token)) };
        if (await LoopPrograms.CppAsync(workload, 2, cancellation) is { } cpp)
            contenders.Add(Loop("C++ on OpenBLAS, two cores", _ => cpp));
        return contenders;
    }

    private static Contender Loop(string name, Func<int, IReadOnlyList<string>> command) =>
        new(name, async (run, token) => Measurement.OfLoop(await Programs.RunAsync(command(run), token)));

    private static IEnumerable<IReadOnlyList<string>> Rows(IReadOnlyList<Score> scores)
    {
        foreach (var score in scores)
        {
            var product = scores.Last(other => IsProduct(other) && IndexOf(scores, other) <= IndexOf(scores, score));
            var seconds = score.Runs.Select(run => run.SecondsPerRound).Order().ToArray();
            yield return
            [
                score.Name,
                Cells.Seconds(score.SecondsPerRound),
                $"{Cells.Seconds(seconds[0])} to {Cells.Seconds(seconds[^1])}",
                product == score ? "" : Cells.Ratio(product.SecondsPerRound / score.SecondsPerRound),
                Cells.Megabytes(score.PeakBytes),
                Cells.Percent(score.Accuracy),
            ];
        }
    }

    private static string Remark(IReadOnlyList<Score> scores, double free, IReadOnlyList<double> scaling, double multiplying)
    {
        var products = scores.Where(IsProduct).ToArray();
        return products.Length > 1
            ? $"Starling was {Cells.Ratio(products[0].SecondsPerRound / products[1].SecondsPerRound)} times as fast on two cores as on one. "
                + $"As a check that both cores were free, a busy loop sped up {Cells.Ratio(Score.Median(scaling))} times on two threads\n"
                + $"(median of the checks before each run, minimum {Cells.Ratio(scaling.Min())}), "
                + $"and matrix multiplication {Cells.Ratio(multiplying)} times (before the first run)."
            : $"A busy loop sped up only {Cells.Ratio(free)} times on two threads, below the required {Cells.Ratio(Cores.EnoughScaling)}. "
                + "The machine did not have two free cores, so there are no two-core results.";
    }

    private static bool IsProduct(Score score) => score.Name.StartsWith("Starling", StringComparison.Ordinal);

    private static int IndexOf(IReadOnlyList<Score> scores, Score score) => scores.ToList().IndexOf(score);
}

/// <summary>What the bare loops read: the samples, who holds which, who takes part, where the model starts. Plain arrays, little-endian.</summary>
/// <param name="folder">Where the files go.</param>
internal sealed class LoopData(string folder)
{
    // Rows that are widened at a time.
    private const int Piece = 1000;

    /// <summary>Writes the data of a workload; the samples are those of the last one written.</summary>
    /// <param name="name">Name of the workload in the files' names.</param>
    /// <param name="setup">The workload's experiment.</param>
    public void Write(string name, RunSetup setup)
    {
        Directory.CreateDirectory(folder);
        WriteSamples("x.f32", "y.i64", setup.Data.Train);
        WriteSamples("xt.f32", "yt.i64", setup.Data.Test!);
        var held = Enumerable.Range(0, setup.Clients).Select(client => setup.Data.Partition.Samples(client).ToArray()).ToArray();
        var offsets = new long[held.Length + 1];
        for (var client = 0; client < held.Length; client++)
            offsets[client + 1] = offsets[client] + held[client].Length;
        WriteArray<long>($"{name}.idx", [.. held.SelectMany(samples => samples).Select(sample => (long)sample)]);
        WriteArray<long>($"{name}.off", offsets);
        var rounds = Enumerable.Range(1, setup.Experiment.Rounds);
        WriteArray<long>($"{name}.sched", [.. rounds.SelectMany(setup.Participation.Participants).Select(client => (long)client)]);
        WriteArray<float>($"{name}.init", setup.Problem.X0.ToArray());
    }

    private void WriteSamples(string features, string labels, Dataset data)
    {
        using (var file = File.Create(Path.Combine(folder, features)))
        {
            var buffer = new float[Piece * data.Features];
            for (var start = 0; start < data.Count; start += Piece)
            {
                int[] rows = [.. Enumerable.Range(start, Math.Min(Piece, data.Count - start))];
                data.Gather(rows, buffer.AsSpan(0, rows.Length * data.Features));
                file.Write(MemoryMarshal.AsBytes(buffer.AsSpan(0, rows.Length * data.Features)));
            }
        }

        WriteArray<long>(labels, Array.ConvertAll(data.Labels.ToArray(), label => (long)label));
    }

    private void WriteArray<T>(string name, ReadOnlySpan<T> values)
        where T : unmanaged
    {
        using var file = File.Create(Path.Combine(folder, name));
        file.Write(MemoryMarshal.AsBytes(values));
    }
}

/// <summary>The C++ loops, compiled where the compiler and the libraries are there.</summary>
internal static class LoopPrograms
{
    private static readonly string[] _torchFlags =
    [
        "-O2", "-march=native", "-std=c++17", "-I/usr/include/torch/csrc/api/include",
        "-ltorch", "-ltorch_cpu", "-lc10", "-lopenblas", "-fopenmp", "-lpthread",
    ];

    private static readonly string[] _plainFlags = ["-O3", "-march=native", "-std=c++17", "-lopenblas", "-fopenmp", "-lpthread"];

    /// <summary>The loop in C++ on matrix products of the BLAS, as a command; null for w5, which has none, and where it cannot be built.</summary>
    /// <param name="workload">The workload.</param>
    /// <param name="threads">Clients side by side.</param>
    /// <param name="cancellation">Stops the compiler.</param>
    public static async Task<IReadOnlyList<string>?> CppAsync(Workload workload, int threads, CancellationToken cancellation)
    {
        if (workload.Name == "w5")
            return null;

        // The convolutions have a program of their own.
        if (workload.Name == "w2")
            return await CompileAsync("rawcnn", _plainFlags, cancellation) is { } convolution ? [convolution, $"{threads}"] : null;
        return await CompileAsync("raw", _torchFlags, cancellation) is { } program ? [program, workload.LoopName, $"{threads}", "blas"] : null;
    }

    private static async Task<string?> CompileAsync(string name, string[] flags, CancellationToken cancellation)
    {
        var (source, program) = (Checkout.Source($"{name}.cpp"), Path.Combine(Checkout.Data, name));
        if (File.Exists(program) && File.GetLastWriteTimeUtc(program) > File.GetLastWriteTimeUtc(source))
            return program;
        if (Programs.Find("g++") is not { } compiler)
        {
            Console.Error.WriteLine("there is no g++, so the C++ loop is left out");
            return null;
        }

        Directory.CreateDirectory(Checkout.Data);
        Console.Error.WriteLine($"compiling {name}.cpp");
        var ended = await Programs.RunAsync([compiler, source, "-o", program, .. flags], cancellation);
        if (ended.ExitCode == 0)
            return program;
        Console.Error.WriteLine(
            $"{name}.cpp does not compile here, so the C++ loop is left out (it needs libtorch-dev and libopenblas-dev): "
            + ended.Error.Split('\n')[0]);
        return null;
    }
}

using System.Diagnostics;

namespace Starling.Bench;

/// <summary>Whole runs of a LeNet task with one worker, alternately without loader processes and with the default number.</summary>
internal static class ReadAheadBenchmark
{
    /// <summary>The benchmark's name.</summary>
    public const string Name = "read-ahead";

    private const string Script = "augmented.py";
    private const string Variable = "STARLING_LOADERS";

    /// <summary>Times the runs, and describes the result.</summary>
    /// <exception cref="StarlingException">There is no Python with torchvision, or the loaders have changed a hash.</exception>
    public static async Task<string> RunAsync(int runs, CancellationToken cancellation)
    {
        var python = await BaselinePython.FindAsync(cancellation);

        // A worker keeps the number of loaders with which its model was created, so each variant needs its own.
        using var without = python.Load(Script);
        using var with = python.Load(Script);
        string[][] rows =
        [
            ["random crop, flip and normalisation", .. Compare(without, with, augment: "true", runs, cancellation)],
            ["tensors in memory", .. Compare(without, with, augment: "false", runs, cancellation)],
        ];
        return $"""
            ## Reading samples ahead

            The table shows the time of a whole run of LeNet-5 as a [task](../docs/guides/tasks.md) in one Python worker, without and with
            [loader processes](../docs/reference/python-plug-ins.md#reading-samples-ahead).
            A run has two rounds of FedAvg with two clients, one epoch over
            1,000 images of 3×32×32 pixels in batches of 50, and an evaluation of all samples in each round.
            The worker has already started, and uses PyTorch {python.Version}.
            Times and speed-ups are medians over {runs} pairs of runs, after one pair as a warm-up. Both variants
            have the same hash.

            {Cells.Table(["samples", $"`{Variable}=0`", "default", "speed-up", "lowest to highest"], rows)}
            """;
    }

    private static string[] Compare(PythonPlugIn without, PythonPlugIn with, string augment, int runs, CancellationToken cancellation)
    {
        List<(double Without, double With)> pairs = [];
        for (var pair = 0; pair <= runs; pair++)
        {
            var first = Measure(without, loaders: "0", augment, cancellation);
            var second = Measure(with, loaders: null, augment, cancellation);
            if (first.Hash != second.Hash)
                throw new StarlingException($"{Name}: the hash is {first.Hash} without loaders, but {second.Hash} with them.");
            if (pair > 0)
                pairs.Add((first.Seconds, second.Seconds));
        }

        var ratios = pairs.ConvertAll(pair => pair.Without / pair.With);
        return
        [
            Cells.Seconds(Score.Median(pairs.Select(pair => pair.Without))),
            Cells.Seconds(Score.Median(pairs.Select(pair => pair.With))),
            Cells.Ratio(Score.Median(ratios)),
            $"{Cells.Ratio(ratios.Min())} to {Cells.Ratio(ratios.Max())}",
        ];
    }

    private static (double Seconds, string Hash) Measure(
        PythonPlugIn program, string? loaders, string augment, CancellationToken cancellation)
    {
        var text = $$"""
            rounds: 2
            parallelism: 1
            data: { source: LeNet, clients: 2 }
            model: { kind: LeNet, augment: {{augment}}, cpu_backend: python }
            local: { epochs: 1, batch_size: 50, learning_rate: 0.01 }
            algorithm: { name: fedavg }
            """;
        var catalogue = program.AddTo(Catalogue.BuiltIn) with { Program = program.Source };
        var experiment = Runner.Parse(text, [$"output.directory={Path.Combine(Checkout.Data, Name)}"], catalogue);
        Environment.SetEnvironmentVariable(Variable, loaders);
        try
        {
            var start = Stopwatch.GetTimestamp();
            var run = experiment.Run(cancellation: cancellation);
            var seconds = Stopwatch.GetElapsedTime(start).TotalSeconds;
            var hash = run.FinalHash;
            Directory.Delete(run.Folder, recursive: true);
            return (seconds, hash);
        }
        finally
        {
            Environment.SetEnvironmentVariable(Variable, null);
        }
    }
}

using System.Diagnostics;

namespace Starling.Bench;

/// <summary>A local step of the sub-models of the CNN, in turn with a step of the full model.</summary>
internal static class SubModelBenchmark
{
    /// <summary>The benchmark's name.</summary>
    public const string Name = "sub-models";

    private const int BatchSize = 32, PairsPerRun = 20, WarmUpPairs = 50;

    private static readonly double[] _widths = [0.5, 0.25];

    /// <summary>Times pairs of steps on one thread, and describes the result.</summary>
    public static Task<string> RunAsync(int runs, CancellationToken cancellation) => Task.Run(
        () =>
        {
            string[] header = ["width", "parameters", "share of multiplications", "sub-model", "full model", "time ratio"];
            return $"""
                ## Sub-models

                The table shows the time of one local step that a client of
                [HeteroFL](../docs/reference/algorithms/heterofl.md) takes with a
                sub-model of `cnn`, on 28×28 images with batch size {BatchSize} and one thread. The sub-model and the full model
                run alternately, and the times and their ratio are medians over {PairsPerRun * runs} pairs.

                {Cells.Table(header, [.. _widths.Select(width => Row(width, PairsPerRun * runs, cancellation))])}
                """;
        },
        cancellation);

    private static string[] Row(double width, int pairs, CancellationToken cancellation)
    {
        var (input, random) = (new InputShape(28 * 28, 10, new(1, 28, 28)), new RandomKey(1).Stream(Purpose.Synthetic));
        float[] features = [.. Enumerable.Range(0, BatchSize * input.Features).Select(_ => (float)random.NextDouble())];
        var data = Dataset.OfFloats(features, input.Features, [.. Enumerable.Range(0, BatchSize).Select(i => i % 10)], 10, input.Image);
        var (task, kind) = (new ModelTask(input, LossKind.CrossEntropy, ComputeTarget.Host), Catalogue.BuiltIn.Models.Named("cnn"));
        var sub = (task with { Width = width }).Create(kind, OptionValues.None);
        var full = task.Create(kind, OptionValues.None) with { SubModels = new[] { sub }.ToDictionary(_ => width) };
        IObjective f = new ClientObjective(full, full.CreateNetwork(), data).Of(Enumerable.Range(0, BatchSize).ToArray());
        var (narrow, y) = (f.Narrow(width, scale: 1), Vector.Of(Initialiser.KaimingUniform(sub, new RandomKey(1))));
        var x = Vector.Of(Initialiser.KaimingUniform(full, new RandomKey(1)));
        List<(double Sub, double Full)> times = [];
        for (var pair = 0; pair < WarmUpPairs + pairs; pair++)
        {
            cancellation.ThrowIfCancellationRequested();
            times.Add((SecondsOfStep(narrow, y), SecondsOfStep(f, x)));
        }

        times.RemoveRange(0, WarmUpPairs);
        return
        [
            $"{width}", $"{sub.Layout.Dim:N0}", Cells.Ratio((double)sub.Multiplications / full.Multiplications),
            Cells.Seconds(Score.Median(times.Select(time => time.Sub))), Cells.Seconds(Score.Median(times.Select(time => time.Full))),
            Cells.Ratio(Score.Median(times.Select(time => time.Sub / time.Full))),
        ];
    }

    private static double SecondsOfStep(IObjective f, Vector x)
    {
        var start = Stopwatch.GetTimestamp();
        f.Descend(x, Batch.Full(BatchSize), new Step(0.01f));
        return Stopwatch.GetElapsedTime(start).TotalSeconds;
    }
}

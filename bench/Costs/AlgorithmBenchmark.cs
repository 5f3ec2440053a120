using System.Globalization;

namespace Starling.Bench.Costs;

/// <summary>What algorithms add to the gradients and vector operations that they are made of.</summary>
internal static class AlgorithmBenchmark
{
    /// <summary>The benchmark's name and its folder in <c>bench</c>.</summary>
    public const string Name = "algorithms";

    private static readonly string[] _heading =
    [
        "", "gradients per round", "losses per round", "passes over vectors per round", "explained per round", "seconds per round", "ratio",
        "lowest to highest",
    ];

    /// <summary>Runs all experiments of the folder in turn, each behind measurements of its units, and describes the result.</summary>
    /// <param name="runs">How often, at least 1.</param>
    /// <param name="cancellation">Stops between runs.</param>
    public static Task<string> RunAsync(int runs, CancellationToken cancellation)
    {
        var files = Directory.GetFiles(Checkout.Source(Name), "*.yaml").Order(StringComparer.Ordinal);
        var costs = files.Select(file => new AlgorithmCost(file)).ToArray();
        var units = costs.DistinctBy(ModelOf).ToDictionary(ModelOf, cost => new UnitCosts(cost.Setup));
        var measured = costs.Select(_ => new List<(double Explained, double Taken)>()).ToArray();
        for (var run = 1; run <= runs; run++)
        {
            for (var i = 0; i < costs.Length; i++)
            {
                cancellation.ThrowIfCancellationRequested();
                measured[i].Add((costs[i].Explain(units[ModelOf(costs[i])]), costs[i].Measure()));
                var ratio = Cells.Ratio(measured[i][^1].Taken / measured[i][^1].Explained);
                Console.Error.WriteLine($"run {run} of {runs}, {costs[i].Title}: {ratio} of what is explained");
            }
        }

        return Task.FromResult($"""
            ## Algorithms

            Algorithms on the data and the model of w1, one thread (`bench/{Name}`); `fedpca` has a subspace. One run of each counts its
            gradients and losses, by their number of samples, the numbers that every kernel of its vectors goes over, and its
            factorisations. Times of all these, one by one, and of encodings, measured in the same process just before a run, say what
            that work should take; the ratio is of the rounds' time to it.
            All times are processor time, which waiting for the processor does not lengthen.

            {Cells.Table(_heading, costs.Zip(measured, Row))}
            """);
    }

    private static object ModelOf(AlgorithmCost cost) => (cost.Setup.Experiment.Model, cost.Setup.Architecture.Layout.Dim);

    private static IReadOnlyList<string> Row(AlgorithmCost cost, List<(double Explained, double Taken)> runs)
    {
        var (count, dim) = (cost.Count, cost.Setup.Architecture.Layout.Dim);
        var ratios = runs.Select(run => run.Taken / run.Explained).ToArray();
        return
        [
            cost.Title,
            PerRound(cost, count.Gradients.Values.Sum() + count.Descents.Values.Sum() + count.Moves.Values.Sum()),
            PerRound(cost, count.Losses.Values.Sum()),
            PerRound(cost, count.Kernels.Values.Sum() / (double)dim),
            Cells.Seconds(Score.Median(runs.Select(run => run.Explained)) / cost.Rounds),
            Cells.Seconds(Score.Median(runs.Select(run => run.Taken)) / cost.Rounds),
            Cells.Ratio(Score.Median(ratios)),
            $"{Cells.Ratio(ratios.Min())} to {Cells.Ratio(ratios.Max())}",
        ];
    }

    private static string PerRound(AlgorithmCost cost, double total) => (total / cost.Rounds).ToString("0", CultureInfo.InvariantCulture);
}

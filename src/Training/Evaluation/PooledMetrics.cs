namespace Starling.Training.Evaluation;

/// <summary>What metrics need to know about a test set, in a form that can be added over several sets.</summary>
/// <param name="Outcomes">True positives, false positives and false negatives, shape (classes, 3), or empty.</param>
/// <param name="Histograms">For each ROC curve, the scores of positives and of negatives, shape (curves, 2, bins), or empty.</param>
/// <param name="SquaredErrors">The sum of the squared errors, or 0.</param>
/// <param name="AbsoluteErrors">The sum of the absolute errors, or 0.</param>
/// <param name="Targets">The number of samples, and for R² the moments of their targets.</param>
internal sealed record MetricCounts(
    long[] Outcomes, long[] Histograms, double SquaredErrors, double AbsoluteErrors, ColumnStatistics Targets)
{
    public MetricCounts Add(MetricCounts other) => new(
        [.. Outcomes.Zip(other.Outcomes, (a, b) => a + b)],
        [.. Histograms.Zip(other.Histograms, (a, b) => a + b)],
        SquaredErrors + other.SquaredErrors,
        AbsoluteErrors + other.AbsoluteErrors,
        Targets.Merge(other.Targets));
}

/// <summary>Computes <c>evaluation.metrics</c> on the union of test sets that stay apart.</summary>
/// <param name="metrics">Some of <see cref="Supported"/>.</param>
/// <param name="classes">The number of classes, or 0 for regression.</param>
internal sealed class PooledMetrics(IReadOnlyList<Metric> metrics, int classes)
{
    /// <summary>Smaller test sets are not counted, because their counts would describe single samples.</summary>
    public const int MinSamples = 10;

    /// <summary>The histograms of more classes might not fit in a message.</summary>
    public const int MaxClasses = 128;

    // Pairs within a bin count as ties. With fewer bins, a model whose scores hardly vary would get an AUC too close to 0.5.
    private const int Bins = 1024;
    private const double MaxSum = 1e100;

    private static readonly Metric[] _ofOutcomes =
        [TestMetrics.Precision, TestMetrics.Recall, TestMetrics.F1, TestMetrics.BalancedAccuracy];

    public static IReadOnlyList<Metric> Supported { get; } =
        [.. _ofOutcomes, TestMetrics.Auc, TestMetrics.Rmse, TestMetrics.Mae, TestMetrics.R2];

    public IReadOnlyList<Metric> Metrics => metrics;

    public bool NeedsProbabilities => CountCurves() > 1;

    private int OutcomeLength => metrics.Intersect(_ofOutcomes).Any() ? 3 * classes : 0;

    /// <summary>Counts what the metrics need, and nothing else.</summary>
    public MetricCounts Count(TestResults test)
    {
        var errors = new double[test.Scores.Length];
        ColumnStatistics targets = default;
        for (var i = 0; i < errors.Length; i++)
        {
            errors[i] = test.Scores[i] - test.Targets[i];
            targets = targets.Merge(new(1, test.Targets[i], 0));
        }

        var hasR2 = metrics.Contains(TestMetrics.R2);
        return new(
            OutcomeLength > 0 ? test.Confusion.Outcomes : [],
            CountScores(test),
            hasR2 || metrics.Contains(TestMetrics.Rmse) ? errors.Sum(error => error * error) : 0,
            metrics.Contains(TestMetrics.Mae) ? errors.Sum(Math.Abs) : 0,
            hasR2 ? targets : new(errors.Length, 0, 0));
    }

    /// <summary>Whether untrusted counts have the right shape, and add up to their number of samples.</summary>
    public bool AreValid(MetricCounts counts)
    {
        var (samples, mean, deviations) = counts.Targets;
        if (counts.Outcomes.Length != OutcomeLength || counts.Histograms.Length != 2 * Bins * CountCurves())
            return false;
        if (counts.Outcomes.Concat(counts.Histograms).Any(count => count < 0 || count > samples))
            return false;
        double[] sums = [counts.SquaredErrors, counts.AbsoluteErrors, mean * mean, deviations];
        if (!Array.TrueForAll(sums, sum => sum is >= 0 and <= MaxSum) || counts.Histograms.Chunk(2 * Bins).Any(all => all.Sum() != samples))
            return false;

        var predicted = counts.Outcomes.Chunk(3).Sum(one => one[0] + one[1]);
        var actual = counts.Outcomes.Chunk(3).Sum(one => one[0] + one[2]);
        return OutcomeLength == 0 || (predicted == samples && actual == samples);
    }

    /// <summary>Returns the value of each column. There is no AUC if all samples have one class.</summary>
    public Dictionary<string, double> Compute(MetricCounts counts)
    {
        // The columns that get these results read only their confusion matrix.
        var results = new TestResults(Dataset.OfTargets([0], 1, [0]), SampleResults.For(1))
        {
            Pooled = new(classes, []) { Outcomes = counts.Outcomes },
        };
        var (samples, _, deviations) = counts.Targets;
        var values = new Dictionary<string, double>();
        foreach (var column in metrics.SelectMany(metric => metric.Columns))
        {
            var value = column.Name switch
            {
                "auc" => counts.Histograms.Chunk(2 * Bins).Average(ComputeAuc) ?? double.NaN,
                "rmse" => Math.Sqrt(counts.SquaredErrors / samples),
                "mae" => counts.AbsoluteErrors / samples,
                "r2" => deviations == 0 ? 0 : 1 - (counts.SquaredErrors / deviations),
                _ => column.Value(results),
            };
            if (double.IsFinite(value))
                values[column.Name] = value;
        }

        return values;
    }

    private static double? ComputeAuc(long[] histograms)
    {
        double pairs = 0, positives = 0, negatives = 0;
        for (var bin = 0; bin < Bins; bin++)
        {
            pairs += histograms[bin] * (negatives + (histograms[Bins + bin] / 2.0));
            positives += histograms[bin];
            negatives += histograms[Bins + bin];
        }

        return TestMetrics.NormalisePairs(pairs, positives, negatives);
    }

    private static int FindBin(double logOdds)
    {
        var finite = Math.Clamp(logOdds, -1e6, 1e6);
        return (int)(Bins / 2 * (1 + (finite / (4 + Math.Abs(finite)))));
    }

    private static double ComputeLogOdds(double probability)
    {
        var p = Math.Clamp(probability, 1e-300, 1 - 1e-16);
        return PortableMath.Log(p / (1 - p));
    }

    private int CountCurves()
    {
        if (!metrics.Contains(TestMetrics.Auc))
            return 0;
        return classes == 2 ? 1 : classes;
    }

    private long[] CountScores(TestResults test)
    {
        var histograms = new long[2 * Bins * CountCurves()];
        for (var curve = 0; curve < CountCurves(); curve++)
        {
            var positive = classes == 2 ? 1 : curve;
            for (var i = 0; i < test.Labels.Length; i++)
            {
                var logOdds = classes == 2 ? test.Scores[i] : ComputeLogOdds(test.Probabilities[curve][i]);
                var histogram = (2 * curve) + (test.Labels[i] == positive ? 0 : 1);
                histograms[(histogram * Bins) + FindBin(logOdds)]++;
            }
        }

        return histograms;
    }
}

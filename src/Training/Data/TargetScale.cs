namespace Starling.Training.Data;

/// <summary>A model learns (y − mean) ÷ deviation in place of a regression target y. Results are converted back.</summary>
/// <param name="Deviation">Above 0.</param>
internal sealed record TargetScale(double Mean, double Deviation)
{
    /// <summary>Its key in <c>data.normalise</c>, and the word with which it is computed from the training samples.</summary>
    public const string Name = "targets", Auto = "auto";

    /// <summary>The value of the key that leaves targets as they are.</summary>
    public static ValueList<double> Identity { get; } = new([0, 1]);

    /// <summary>The factor from a squared error of the model to one in the targets' unit.</summary>
    public double LossFactor => Deviation * Deviation;

    /// <summary>Returns the scale that a section gives, or null if it gives none, or <see cref="Identity"/>.</summary>
    public static TargetScale? Find(OptionValues? section) =>
        section?[Name] is ValueList<double> and [var mean, var deviation] && (mean, deviation) != (0, 1) ? new(mean, deviation) : null;

    /// <summary>Whether a section scales the targets, with given or computed statistics.</summary>
    public static bool IsRequested(OptionValues? section) => section?[Name] is string || Find(section) is not null;

    /// <summary>Computes the moments of some samples' targets.</summary>
    public static ColumnStatistics Measure(Dataset samples, IEnumerable<int> rows) =>
        rows.Aggregate(default(ColumnStatistics), (sum, row) => sum.Merge(new(1, samples.Targets[row], 0)));

    public static TargetScale From(ColumnStatistics targets) => new(targets.Mean, targets.ComputeDeviation());

    public ValueList<double> ToList() => new([Mean, Deviation]);

    public float Apply(float target) => (float)((target - Mean) / Deviation);

    public double Restore(double output) => (output * Deviation) + Mean;
}

namespace Starling.Runs.Studies;

/// <summary>What says how good a run is: a column of metrics.csv.</summary>
/// <param name="Column">Its name there.</param>
/// <param name="Title">Its name in tables.</param>
/// <param name="IsShare">Whether it is an accuracy, of which more is better, and not a loss.</param>
internal sealed record Measure(string Column, string Title, bool IsShare)
{
    /// <summary>The accuracy of the personalised models, each on its client's test samples.</summary>
    public static Measure PersonalAccuracy { get; } = new("personal_accuracy", "personal accuracy", IsShare: true);

    public static Measure Accuracy { get; } = new("test_accuracy", "accuracy", IsShare: true);

    public static Measure TestLoss { get; } = new("test_loss", "test loss", IsShare: false);

    public static Measure TrainLoss { get; } = new("train_loss", "training loss", IsShare: false);

    /// <summary>All measures, in order of preference.</summary>
    public static IReadOnlyList<Measure> All { get; } = [PersonalAccuracy, Accuracy, TestLoss, TrainLoss];

    /// <summary>The first measure that all runs have, or null. A run that diverged before its first evaluation does not count.</summary>
    public static Measure? FirstInCommon(IReadOnlyList<StudyRun> runs) =>
        runs.Any(run => All.Any(run.Has)) || !runs.All(run => run.IsDiverged)
            ? All.FirstOrDefault(measure => runs.Any(run => run.Has(measure)) && runs.All(run => run.IsDiverged || run.Has(measure)))
            : TrainLoss;

    /// <summary>Whether it judges runs on a source of data: language models are compared by their loss.</summary>
    public bool Judges(string? source) => !IsShare || source != Training.Data.Sources.TextSource.Name;

    /// <summary>Whether a value is as good as a target.</summary>
    public bool Reaches(double value, double target) => IsShare ? value >= target : value <= target;

    /// <summary>Why a target is invalid, or null if it is valid or absent.</summary>
    public string? TargetError(double? target) => target is null || (target > 0 && target <= (IsShare ? 1 : double.MaxValue)) ? null
        : $"{target} is not a valid {Title}; use a number > 0{(IsShare ? " and <= 1" : "")}.";

    /// <summary>The best of some values.</summary>
    public double Best(IEnumerable<double> values) => IsShare ? values.Max() : values.Min();
}

/// <summary>What is spent on a run, so that arms can be compared with equal budgets.</summary>
internal enum Budget
{
    /// <summary>Rounds, or aggregations.</summary>
    Rounds,

    /// <summary>Encoded bytes of all messages.</summary>
    Bytes,

    /// <summary>Gradients of single samples that clients compute.</summary>
    Gradients,

    /// <summary>Simulated seconds.</summary>
    Seconds,
}

internal static class Budgets
{
    /// <summary>What the horizontal axis of a curve over a budget measures.</summary>
    public static Quantity ToQuantity(this Budget budget) => budget switch
    {
        Budget.Bytes => new("all messages", Unit.Bytes),
        Budget.Seconds => new("simulated time", Unit.Seconds),
        Budget.Gradients => new("per-sample gradients", Unit.Count),
        _ => Quantity.Rounds,
    };
}

/// <summary>What stands for a whole run.</summary>
internal enum RunResultKind
{
    /// <summary>The mean over the evaluations in the last quarter of the budget.</summary>
    Quarter,

    /// <summary>The last evaluation within the budget.</summary>
    Last,

    /// <summary>The best evaluation within the budget: it flatters what fluctuates.</summary>
    Best,
}

using Starling.Experiments.Setup.Data;
using Starling.Training.Evaluation;
using static Starling.Runs.Formatting.NumberFormat;

namespace Starling.Runs.Observations;

/// <summary>Where the data, and not the training, explains a result.</summary>
internal static class DataObservations
{
    // By how much the accuracy must exceed the balanced accuracy to mislead.
    private const double Flattery = 0.1;

    /// <summary>One class dominates, and the model misses much of the others.</summary>
    public static Observation RareClasses { get; } = new("rare_classes", run =>
    {
        if (!IsImbalanced(run) || run.IsRunning || ChanceLevel.ReadAccuracy(run.Records[^1]) is not { } accuracy)
            return null;
        var balanced = run.Records[^1].ExtraOf(ClassBalance.Column)!.Value;
        if (accuracy - balanced < Flattery && balanced > 0.5)
            return null;
        var remedy = ClassWeights.Find(run.Experiment) is null ? " To find more rare cases, set model.class_weights: balanced." : "";
        var worst = run.CountCorrect?.Invoke().MinBy(result => result.Recall);
        var count = worst is null ? "" : $"The model finds {worst.Correct} of {worst.Samples} samples of class {worst.Name}. ";
        return $"The classes are imbalanced: one has {Percent(run.LargestClass)} of the test samples, so the accuracy of "
            + $"{Percent(accuracy)} says little. {count}"
            + $"Judge the model by its balanced accuracy ({Percent(balanced)}) or by the metric auc."
            + (FindRemedy(run.Inspection) is { } cause ? $" {cause}" : remedy);
    });

    /// <summary>A regression on large targets has not even learned their mean.</summary>
    public static Observation WorseThanMean { get; } = new("worse_than_mean", run =>
    {
        if (run is not { IsComplete: true, Inspection.LargeTargets: { } remedy, Records: [.., var last] })
            return null;
        var isWorse = last.ExtraOf("r2") is { } r2 ? r2 < 0 : last.TestLoss > run.LossOfMean;
        if (!isWorse || LearningObservations.Exploded.In(run) is not null)
            return null;
        return $"The model is worse than always predicting the mean. {remedy}";
    });

    /// <inheritdoc cref="ObservedRun.LossOfMean"/>
    public static double? ComputeLossOfMean(RunSetup setup)
    {
        if (setup.Data is not { Inspection.LargeTargets: not null, Test: { Count: > 0 } test } || setup.Architecture.Module is not null)
            return null;
        var targets = default(Training.Data.ColumnStatistics);
        foreach (var target in test.Targets)
            targets = targets.Merge(new(1, target, 0));
        return targets.SquaredDeviations / targets.Count / 2;
    }

    /// <summary>Evaluates the final model on each class that has test samples.</summary>
    public static IReadOnlyList<ClassResult> CountCorrect(RunSoFar run)
    {
        var data = run.Setup.At(run.Records.Count).Data;
        var test = data.Test!;
        int[] rows = [.. Enumerable.Range(0, test.Count)];
        var evaluator = new Evaluator(ModelObservations.CreateWorkers(run.Setup).Networks);
        var results = evaluator.Evaluate(run.Models.Model, test, rows, SampleResults.For(rows.Length));
        var correct = test.CountLabels(Array.FindAll(rows, row => results.Correct[row]));
        var classes = test.CountClasses().Select((count, i) => new ClassResult(data.ClassNames?[i] ?? $"{i}", count, correct[i]));
        return [.. classes.Where(result => result.Samples > 0)];
    }

    /// <summary>Whether one class dominates, and the last round has a balanced accuracy.</summary>
    public static bool IsImbalanced(ObservedRun run) => run.Records is [.., var last] && ChanceLevel.IsImbalanced(last, run.LargestClass);

    /// <summary>Returns what to change if the data explains why a run does not learn, and otherwise null.</summary>
    public static string? FindRemedy(Training.Data.DataInspection? inspection) => inspection switch
    {
        { UntrainedShare: > 0.5 } => "Most test samples have a class that no training sample has; check the labels.",
        { ExtremeValues: { } finding } => $"Set data.normalise: true, because {finding}.",
        _ => null,
    };
}

/// <summary>How many test samples of one class a model classifies correctly.</summary>
internal sealed record ClassResult(string Name, int Samples, int Correct)
{
    public double Recall => (double)Correct / Samples;
}

using Starling.Training.Evaluation;

namespace Starling.Runs.Studies.Records;

/// <summary>Chooses the measure of a table or of tuning, as far as the user has left it open.</summary>
internal static class ScoredMeasure
{
    /// <summary>Returns null if nothing is selected, and the runs have no measure in common.</summary>
    /// <param name="selected">The value of <c>--measure</c>, or null.</param>
    public static Measure? Choose(IReadOnlyList<StudyRun> runs, Measure? selected = null)
    {
        // No node holds the averaged model, and on a sparse graph it can be far better than theirs.
        var hasNodes = runs.Any(run => run.Has(Measure.NodeAccuracy));
        if (selected is { Goal: { NamesColumn: false } goal } && hasNodes)
            return (goal with { Metric = Measure.NodeAccuracy }).ToMeasure();
        if (selected is not null)
            return selected;
        if (runs.All(run => run.IsDiverged && !Measure.All.Any(run.Has)))
            return Measure.TrainLoss;
        var first = Measure.All.FirstOrDefault(IsCommon);
        if (first != Measure.Accuracy)
            return first;
        if (hasNodes)
            return Measure.NodeAccuracy;

        // Runs that stop at an accuracy are compared by their rounds to it.
        var balanced = Measure.Parse(ClassBalance.Column);
        return runs.Any(run => run.Manifest.HasDominantClass) && !runs.Any(run => run.Stops) && IsCommon(balanced) ? balanced : first;

        // A run that diverged before its first evaluation has no measure.
        bool IsCommon(Measure measure) => runs.Any(run => run.Has(measure)) && runs.All(run => run.IsDiverged || run.Has(measure));
    }
}

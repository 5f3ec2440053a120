using Starling.Experiments.Setup.Data;
using Starling.Training.Evaluation;
using static Starling.Runs.Formatting.NumberFormat;

namespace Starling.Runs.Observations;

/// <summary>Detects, round by round, that a run stays at the accuracy of a constant prediction.</summary>
/// <param name="chance">The result of <see cref="FindAccuracy"/>.</param>
/// <param name="rounds">The total number of rounds.</param>
/// <param name="remedy">The result of <see cref="FindRemedy"/>.</param>
internal sealed class ChanceLevel(double? chance, int rounds, string? remedy = null)
{
    public const string Finding = "no better than always predicting the most frequent class";

    // A slow start is normal, so a warning needs a tenth of the run, within these limits, and at least a twentieth.
    private const int MinRounds = 5, MaxRounds = 20, MinEvaluations = 2;

    // The share of a constant prediction's errors that a model may avoid by luck.
    private const double Margin = 0.01;

    private int _firstRound;
    private int _evaluations;
    private bool _hasWarned;

    /// <summary>The warning if the run is at chance level after the rounds checked so far; otherwise null.</summary>
    public string? Warning { get; private set; }

    /// <summary>Returns the accuracy that a run must exceed, or null. With class weights, a good model need not exceed any.</summary>
    public static double? FindAccuracy(RunSetup setup) => ClassWeights.Find(setup.Experiment) is null ? FindLargestShare(setup) : null;

    /// <summary>Returns the share of the most frequent test class, or null if the test accuracy does not describe the run.</summary>
    public static double? FindLargestShare(RunSetup setup)
    {
        if (setup.Data.Test is not { Classes: > 0, Count: > 0, IsText: false } test || setup.HasPersonalPart
            || AlgorithmFacts.ModelCount(setup.Experiment) > 1 || AlgorithmFacts.EntryOf(setup.Experiment).ComputesPersonalModels)
            return null;
        var share = (double)test.CountClasses().Max() / test.Labels.Length;
        return share < 1 ? share : null;
    }

    /// <summary>Returns what to change if the set-up explains why a run does not learn, and otherwise null.</summary>
    public static string? FindRemedy(RunSetup setup) =>
        DataObservations.FindRemedy(setup.Data.Inspection) ?? LearningObservations.AdviseOnAttack(setup.Experiment);

    /// <summary>Returns the accuracy that is held against the shares of the classes: that of the model which is saved.</summary>
    public static double? ReadAccuracy(RoundRecord record) => record.TestAccuracy;

    /// <summary>Whether an accuracy is not noticeably above chance level. Both are from 0 to 1.</summary>
    public static bool IsAtChance(double accuracy, double chance) => accuracy <= chance + (Margin * (1 - chance));

    /// <summary>Whether one class is so large that a good model may be less accurate than a constant prediction.</summary>
    public static bool IsImbalanced(RoundRecord record, double? chance) =>
        chance > ClassBalance.DominantShare && record.ExtraOf(ClassBalance.Column) is not null;

    /// <summary>Takes the next round. Returns the warning when it first applies before the last round, and otherwise null.</summary>
    public string? CheckRound(RoundRecord record)
    {
        if (chance is not { } share || ReadAccuracy(record) is not { } accuracy || IsImbalanced(record, share))
            return null;
        Warning = null;
        _evaluations = IsAtChance(accuracy, share) ? _evaluations + 1 : 0;
        if (_evaluations == 1)
            _firstRound = record.Round;
        var patience = Math.Max(Math.Clamp(rounds / 10, MinRounds, MaxRounds), rounds / 20);
        if (_evaluations < MinEvaluations || record.Round - _firstRound + 1 < patience)
            return null;
        Warning = $"The test accuracy has been at chance level since round {_firstRound}: {Percent(accuracy)} is {Finding} "
            + $"({Percent(share)}). {remedy ?? "Consider stopping the run and trying a different local.learning_rate."}";
        if (_hasWarned || record.Round >= rounds)
            return null;
        _hasWarned = true;
        return Warning;
    }
}

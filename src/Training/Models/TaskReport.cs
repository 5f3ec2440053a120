namespace Starling.Training.Models;

/// <summary>What the evaluation of a Python task gives beside its loss.</summary>
/// <param name="HasScores">Whether it predicts a class for each sample, and knows the right one.</param>
/// <param name="ScoresClasses">Whether it has one score for each class of the dataset's labels.</param>
/// <param name="HasOwnAccuracy">Whether its metric <c>accuracy</c> replaces the share of right predictions.</param>
/// <param name="Metrics">The names of its other metrics.</param>
internal sealed record TaskReport(bool HasScores, bool ScoresClasses, bool HasOwnAccuracy, IReadOnlyList<string> Metrics)
{
    public bool HasAccuracy => HasScores || HasOwnAccuracy;

    /// <summary>Whether its evaluation gives a loss. The default is true.</summary>
    public bool HasLoss { get; init; } = true;

    /// <summary>Whether it has a loss function, from which gradients can be computed. The default is true.</summary>
    public bool HasGradient { get; init; } = true;

    /// <summary>Whether its own optimiser has a state, such as momentum.</summary>
    public bool HasOptimizerState { get; init; }

    /// <summary>Whether the correction <c>task-evaluation</c> changes its results.</summary>
    public bool NeedsCorrection { get; init; }

    /// <summary>Whether the correction <c>loss-scores</c> changes its results.</summary>
    public bool HasScoresOnlyInLoss { get; init; }

    /// <summary>Creates the report from the names of all of a workload's metrics, which may include <c>accuracy</c>.</summary>
    public static TaskReport Of(string[] metrics, bool hasScores, bool scoresClasses) =>
        new(hasScores, scoresClasses, metrics.Contains("accuracy"), [.. metrics.Except(["accuracy"])]);
}

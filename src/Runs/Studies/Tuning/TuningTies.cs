namespace Starling.Runs.Studies.Tuning;

/// <summary>Finds the candidates that tuning could hardly tell from the chosen one. A table's intervals do not cover that choice.</summary>
internal static class TuningTies
{
    private const int Samples = 2, MaxNamed = 4;
    private const double Rounding = 1e-12;

    /// <summary>Returns what two validation samples add to an accuracy. For other measures it is 0, so only equal results tie.</summary>
    /// <param name="trial">The experiment of a tuning run.</param>
    /// <param name="seeds">The number of tuning seeds, each of which has its own validation samples.</param>
    public static double FindMargin(Experiment trial, Measure? measure, int seeds)
    {
        if (measure is not { IsShare: true, IsOnTrainingData: false } || !measure.Column.EndsWith("accuracy", StringComparison.Ordinal))
            return 0;
        return ExperimentSetup.LoadData(trial).Test is { IsText: false, Count: > 0 and var count } ? (double)Samples / count / seeds : 0;
    }

    /// <summary>Returns a note for each arm with a tie.</summary>
    public static IEnumerable<string> Describe(IEnumerable<Arm> arms)
    {
        foreach (var arm in arms)
        {
            if (arm.Origin?.Tuning is not { Unranked: null } tuning || ListTied(tuning) is not [_, ..] tied)
                continue;
            var distance = tuning.TieMargin > 0 ? "within two validation samples of it" : "the same";
            yield return $"{arm.Name}: tuning chose {new Setting(tuning.Chosen)}, but {TextLayout.ShortenList(tied, MaxNamed)} scored "
                + $"{distance}. The result may depend on that choice; raise --tune-seeds.";
        }
    }

    private static string[] ListTied(TuningResult tuning)
    {
        var best = tuning.Tried.FirstOrDefault(tuning.IsChosen)?.Result ?? double.NaN;
        return
        [
            .. from trial in tuning.Tried.Except(tuning.ListTwinsOfChosen())
               where trial.Result is not null
               where Math.Abs(trial.Result!.Value - best) <= tuning.TieMargin + (Rounding * Math.Abs(best))
               let labels = new Setting(trial.Values).Labels
               select labels.Count == 1 ? labels[0] : $"({string.Join(", ", labels)})",
        ];
    }
}

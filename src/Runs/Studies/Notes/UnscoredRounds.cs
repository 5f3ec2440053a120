namespace Starling.Runs.Studies.Notes;

/// <summary>Says which arms are scored on only the start of their training because another arm is shorter, and what they reach.</summary>
internal static class UnscoredRounds
{
    // With more settings, a note gives only the range of an arm's results.
    private const int MaxListed = 4;

    /// <summary>Returns a note for each budget that ends before an arm does.</summary>
    /// <param name="comparisons">The comparison of each setting.</param>
    public static IEnumerable<StudyNote> Collect(IReadOnlyList<ArmComparison> comparisons, StudyNumbers numbers)
    {
        // Arms that stop at an accuracy are meant to differ in length.
        var longer = from comparison in comparisons
                     where !comparison.HasEarlyStops
                     from arm in comparison.Arms.Where(comparison.OutlastsBudget)
                     let results = ScoreWholeRuns(comparison, arm)
                     where results is not null
                     select new LongerArm(comparison, arm, results);
        foreach (var sameLimit in longer.GroupBy(arm => DescribeLimit(arm.Comparison, numbers)))
        {
            var clauses = sameLimit.GroupBy(arm => (arm.Arm.Name, arm.Rounds)).Select(arm => DescribeArm([.. arm], numbers));
            var text = $"{sameLimit.Key}; {string.Join(", and ", clauses)}.";
            var first = sameLimit.First().Comparison;

            // Any other budget is the user's choice, and is meant to end in different rounds.
            yield return first.Options.At == Budget.Rounds
                ? new(NoteRank.Invalid, $"{text} Leave out the short runs, or use {SuggestBudgets(first)}.")
                : new(NoteRank.Result, text);
        }
    }

    /// <summary>Returns the warning before training if some arms of one setting have rounds that will not be scored.</summary>
    /// <param name="measure">The selected measure, or null.</param>
    public static IEnumerable<string> Predict(IReadOnlyList<PlannedArm> arms, Measure? measure)
    {
        var mayStop = arms.SelectMany(arm => arm.Candidates)
            .Any(one => one.Experiment.Evaluation is not { StopAtAccuracy: null, StopAtSeconds: null });
        if (mayStop || measure is { UsesBudget: false })
            yield break;
        var shortest = arms.MinBy(CountMostRounds)!;
        var limit = CountMostRounds(shortest);
        string[] longer =
        [
            .. from arm in arms
               let rounds = arm.Candidates.Min(one => one.Experiment.Rounds)
               where ArmComparison.ExceedsLimit(rounds, limit)
               select $"{arm.Name} trains for {NumberFormat.Count(rounds)}",
        ];
        if (longer.Length == 0)
            yield break;
        yield return $"Only {FormatRounds(limit)} will be scored, because {shortest.Name} ends there, but {RunInput.JoinLabels(longer)}. "
            + "Give all arms the same rounds, or afterwards use `compare --at gradients` or `--at bytes`.";

        static int CountMostRounds(PlannedArm arm) => arm.Candidates.Max(one => one.Experiment.Rounds);
    }

    private static double[]? ScoreWholeRuns(ArmComparison comparison, Arm arm)
    {
        List<double> results = [];
        foreach (var run in comparison.RunsOf(arm))
        {
            var score = new Scoring(comparison.Measure, RunResultKind.Quarter, Budget.Rounds, run.Rounds).Score(run);
            if (comparison.HasDiverged(run) || score is not { Value: var value } || !comparison.Measure.IsOnScale(value))
                return null;
            results.Add(value);
        }

        return [.. results];
    }

    private static string DescribeLimit(ArmComparison comparison, StudyNumbers numbers)
    {
        // In a sweep, any budget but rounds is that of one setting.
        var shortest = comparison.Cheapest;
        var name = comparison.Options.At == Budget.Rounds ? shortest.Name : shortest.Setting.Qualify(shortest.Name);
        return $"Scoring ends after {new StudyNotes(comparison, numbers).DescribeBudget()}, because {name} ends there";
    }

    private static string DescribeArm(LongerArm[] settings, StudyNumbers numbers) =>
        $"{settings[0].Arm.Name} reaches {DescribeResults(settings, numbers)} in the last quarter of its "
        + FormatRounds(settings[0].Rounds);

    private static string DescribeResults(LongerArm[] settings, StudyNumbers numbers)
    {
        if (settings.Length <= MaxListed)
            return RunInput.JoinLabels(settings.Select(one => one.Arm.Setting.Qualify(numbers.Summary(one.Results))));
        var means = Array.ConvertAll(settings, one => one.Comparison.Measure.Average(one.Results));
        return $"{numbers.Summary([means.Min()])} to {numbers.Summary([means.Max()])} ({settings.Length} settings)";
    }

    private static string SuggestBudgets(ArmComparison comparison)
    {
        var hasTimeLimit = comparison.Arms.All(arm => Configuration.ValueOf("evaluation.stop_at_seconds", arm.Keys) != Configuration.Unset);
        return hasTimeLimit ? "`compare --at seconds`" : "`compare --at gradients` or `--at bytes`";
    }

    private static string FormatRounds(double rounds) => rounds == 1 ? "1 round" : $"{NumberFormat.Count(rounds)} rounds";

    /// <param name="Results">The result of each of its runs over the last quarter of that run's own rounds.</param>
    private sealed record LongerArm(ArmComparison Comparison, Arm Arm, double[] Results)
    {
        public double Rounds => Math.Round(Comparison.Spent(Arm, Budget.Rounds) ?? 0);
    }
}

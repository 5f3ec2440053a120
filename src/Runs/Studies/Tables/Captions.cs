namespace Starling.Runs.Studies.Tables;

/// <summary>Says what the numbers of a table are.</summary>
internal static class Captions
{
    private const string SingleSeed = ", from a single seed. Another seed may change the ranking; add --seeds 5 to `starling run`.";
    private const string AllDiverged =
        "Every run diverged, so there is no result. A smaller local.learning_rate or local.clip_norm usually helps.";

    public const string BoldBest = " The best mean of the arms is bold.";

    public static string DescribeStudy(ArmComparison comparison, StudyNumbers numbers)
    {
        var seeds = comparison.Rows.Max(row => row.Seeds);
        if (comparison.Rows.All(row => row.Diverged == row.Seeds))
            return AllDiverged;
        var setting = comparison.Scores[0];
        var first = DescribeScore([setting]);
        if (seeds == 1)
            return first + SingleSeed + DescribeArms(comparison);
        var compared = comparison.Measure.IsGeometric ? "Ratios" : "Differences";
        var paired = comparison.Arms.Count == 1
            ? ""
            : $" {compared} are paired by seed. {DescribeConfidence(comparison.Arms.Count - 1, comparison.Level, comparison.HolmFamily)}";
        var target = setting is { Target: null } or { Measure.Goal: not null }
            ? ""
            : $" \"to {numbers.Target}\": median {(setting.HasTimeLimit ? "time" : "rounds")} to reach it.";
        var hasUnscoredRounds = !setting.HasEarlyStops && setting.Arms.Any(setting.OutlastsBudget);
        var costs = hasUnscoredRounds ? " The costs and the rounds to the target cover whole runs." : "";
        return $"{first}, {DescribeSpread(comparison.Measure, seeds)}.{DescribeArms(comparison)}{paired}{target}{costs}";
    }

    /// <param name="hasDifferences">Whether the table shows them, or only the verdicts.</param>
    public static string DescribeSweep(ArmComparison sweep, bool hasDifferences)
    {
        ScoredSetting[] scored = [.. sweep.Results.Where(one => one.Row.Diverged < one.Row.Seeds).Select(one => one.Scores).Distinct()];
        if (scored.Length == 0)
            return AllDiverged;
        var first = DescribeScore(scored);
        if (sweep.Seeds.Count == 1)
            return first + SingleSeed + DescribeArms(sweep);
        var results = $"{first}, {DescribeSpread(sweep.Measure, sweep.Seeds.Count)}.{DescribeArms(sweep)}";
        if (hasDifferences && sweep.Names.Any(sweep.IsConstant))
            results += $" Empty cells repeat the first, because {sweep.Settings[0].Names[0]} is not varied in that arm.";
        if (sweep.Family == 0)
            return results;
        var compared = sweep.Measure.IsGeometric
            ? "Ratios are paired by seed, with confidence intervals"
            : "Differences are paired by seed, with confidence intervals [±]";
        var confidence = DescribeConfidence(sweep.Family, sweep.Level, sweep.HolmFamily);
        return hasDifferences
            ? $"{results} {compared} and the verdicts ▲ (better) and ▼ (worse). {confidence}"
            : $"{results} An up or down triangle marks a result that is significantly better or worse than {sweep.Baseline.Title} "
                + $"(paired t tests, Holm, {NumberFormat.Level(1 - sweep.Level)}), and a question mark one that cannot be compared.";
    }

    /// <param name="shown">The number of comparisons in the table.</param>
    /// <param name="covered">The number that Holm's procedure covers, if that is more.</param>
    public static string DescribeConfidence(int shown, double level, int covered = 0)
    {
        var confidence = NumberFormat.Level(1 - level);
        var reason = level < StudyFile.FirstLevel ? ", because seeds were added after an earlier table" : "";
        var verdicts = covered > shown ? $"{covered} verdicts, including those of arms that are left out," : $"{shown} verdicts";
        return Math.Max(shown, covered) == 1
            ? $"The confidence level is {confidence}{reason}."
            : $"The {verdicts} hold jointly at {confidence} (Holm){reason}. Each interval on its own has at least that confidence.";
    }

    // What the study has done to some arms.
    private static string DescribeArms(ArmComparison comparison)
    {
        var weighted = JoinNames(comparison.Results.Where(result => result.Arm.Origin?.HasSharedWeights == true));
        var budget = comparison.Options.At;
        var free = JoinNames(comparison.Results.Where(result => budget != Budget.Rounds && result.Scores.Spent(result.Arm, budget) == 0));
        var kept = from result in comparison.Results
                   from key in result.Arm.KeptKeys
                   group result by key into same
                   let whose = same.DistinctBy(result => result.Arm.Name).Count() == 1 ? "its" : "their"
                   select $" {JoinNames(same)} kept {whose} own {same.Key}.";
        return string.Concat(kept)
            + (weighted == "" ? "" : $" To match the other arms, the study sets weighting: uniform for {weighted}, in place of samples.")
            + (free == "" ? "" : $" Runs that spend none of the budget ({free}) are scored at their own end.");

        static string JoinNames(IEnumerable<ArmResult> results) => RunInput.JoinLabels(results.Select(one => one.Arm.Name).Distinct());
    }

    private static string DescribeSpread(Measure measure, int seeds) => measure.IsGeometric
        ? $"with the geometric mean ×/÷ standard deviation of {seeds} seeds"
        : $"± standard deviation over {seeds} seeds";

    private static string DescribeScore(ScoredSetting[] settings)
    {
        var measure = settings[0].Measure;
        if (measure.Goal is { } goal)
            return $"{measure.Heading}: the cost until the first evaluation with {goal.TargetTitle} or better";
        if (measure.IsFinalOnly)
            return $"{measure.Heading} after each run's last round";
        var part = settings[0].Options.Result switch
        {
            RunResultKind.Last => "last evaluation within",
            RunResultKind.Best => "best evaluation within",
            _ when measure.IsGeometric => "geometric mean of the last quarter of",
            _ => "mean of the last quarter of",
        };
        var budget = settings.Select(DescribeBudget).Distinct().ToArray() is [var only] ? only : "each setting's rounds";
        return $"{measure.Heading}{(measure.IsShare ? " in %" : "")}: {part} {budget}";
    }

    private static string DescribeBudget(ScoredSetting comparison)
    {
        var most = comparison.Most;
        var scored = comparison.ScoresWholeRuns ? comparison.Arms.SelectMany(comparison.RunsOf) : comparison.RunsOf(comparison.Cheapest);
        var hasOtherRounds = !comparison.HasEarlyStops && scored.Any(run => !run.IsDiverged && run.Rounds != most);
        return comparison.Options.At switch
        {
            Budget.Bytes => NumberFormat.Bytes(most),
            Budget.BytesUp => $"{NumberFormat.Bytes(most)} of uploads",
            Budget.Gradients => $"{NumberFormat.Count(Math.Round(most))} gradients",
            Budget.Seconds => $"{NumberFormat.Duration(most, 3)} of {Quantity.NameTime(comparison.HasRealTime)}",
            _ when hasOtherRounds => comparison.ScoresWholeRuns ? "each run" : $"{NumberFormat.Count(most)} rounds on average",
            _ => most == 1 ? "1 round" : $"{NumberFormat.Count(most)} rounds",
        };
    }
}

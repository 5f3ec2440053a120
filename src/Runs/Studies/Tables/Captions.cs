namespace Starling.Runs.Studies.Tables;

/// <summary>Says what the numbers of a table are.</summary>
internal static class Captions
{
    private const string SingleSeed = ", from a single seed. Another seed may change the ranking; add --seeds 5 to `starling run`.";
    private const string AllDiverged =
        "Every run diverged, so there is no result. A smaller local.learning_rate or local.clip_norm usually helps.";

    public static string DescribeStudy(ArmComparison comparison, StudyNumbers numbers)
    {
        var seeds = comparison.Rows.Max(row => row.Seeds);
        if (comparison.Rows.All(row => row.Diverged == row.Seeds))
            return AllDiverged;
        var setting = comparison.Scores[0];
        var first = DescribeScore([setting]);
        if (seeds == 1)
            return first + SingleSeed;
        var compared = comparison.Measure.IsGeometric ? "Ratios" : "Differences";
        var paired = comparison.Arms.Count == 1
            ? ""
            : $" {compared} are paired by seed. {DescribeConfidence(comparison.Arms.Count - 1, comparison.Level)}";
        var target = setting is { Target: null } or { Measure.Goal: not null }
            ? ""
            : $" \"to {numbers.Target}\": median {(setting.HasTimeLimit ? "time" : "rounds")} to reach it.";
        var hasUnscoredRounds = !setting.HasEarlyStops && setting.Arms.Any(setting.OutlastsBudget);
        var costs = hasUnscoredRounds ? " The costs and the rounds to the target cover whole runs." : "";
        return $"{first}, {DescribeSpread(comparison.Measure, seeds)}.{paired}{target}{costs}";
    }

    /// <param name="hasDifferences">Whether the table shows them, or only the verdicts.</param>
    public static string DescribeSweep(ArmComparison sweep, bool hasDifferences)
    {
        ScoredSetting[] scored = [.. sweep.Results.Where(one => one.Row.Diverged < one.Row.Seeds).Select(one => one.Scores).Distinct()];
        if (scored.Length == 0)
            return AllDiverged;
        var first = DescribeScore(scored);
        if (sweep.Seeds.Count == 1)
            return first + SingleSeed;
        var results = $"{first}, {DescribeSpread(sweep.Measure, sweep.Seeds.Count)}.";
        if (sweep.Names.Any(sweep.IsConstant))
            results += $" Empty cells repeat the first, because {sweep.Settings[0].Names[0]} does not apply to that arm.";
        if (sweep.Family == 0)
            return results;
        var compared = sweep.Measure.IsGeometric
            ? "Ratios are paired by seed, with confidence intervals"
            : "Differences are paired by seed, with confidence intervals [±]";
        return hasDifferences
            ? $"{results} {compared} and the verdicts ▲ (better) and ▼ (worse). {DescribeConfidence(sweep.Family, sweep.Level)}"
            : $"{results} An up or down triangle marks a result that is significantly better or worse than {sweep.Baseline.Title} "
                + $"(paired t tests, Holm, {NumberFormat.Level(1 - sweep.Level)}), and a question mark one that cannot be compared.";
    }

    public static string DescribeConfidence(int comparisons, double level)
    {
        var confidence = NumberFormat.Level(1 - level);
        return comparisons == 1
            ? $"The confidence level is {confidence}."
            : $"The {comparisons} verdicts hold jointly at {confidence} (Holm). Each interval on its own has at least that confidence.";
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

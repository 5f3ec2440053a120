namespace Starling.Reports.Studies;

/// <summary>What to know beside the table: a line each, as reviewers ask.</summary>
/// <param name="comparison">The arms.</param>
/// <param name="numbers">Shows their results.</param>
internal sealed class StudyNotes(ArmComparison comparison, StudyNumbers numbers)
{
    // An arm that took so much more or less than the baseline is compared again with equal budgets.
    private const double Slack = 0.05;
    private const int MostKeys = 6, MostSeeds = 1000;

    private Arm Baseline => comparison.Arms[0];

    /// <summary>All lines.</summary>
    public IEnumerable<string> All() => [.. EqualBudgets(), .. Differences(), .. Doubts()];

    /// <summary>What the numbers of the table are.</summary>
    public string Caption()
    {
        var (measure, seeds) = (comparison.Measure, comparison.Rows.Max(row => row.Seeds));
        var first = $"{RunCharts.TitleOf(measure.Column)}{(measure.IsShare ? " in %" : "")}: {What()} {Most()}";
        if (seeds == 1)
            return $"{first}, from a single seed. Another seed may change the ranking; add --seeds 5.";
        var paired = comparison.Arms.Count == 1 ? "" : " Differences are paired by seed. Their confidence intervals "
            + "and verdicts hold jointly for all arms "
            + $"at {SignificantDigits.Of(100 * (1 - comparison.Options.Level))} %.";
        return $"{first}, ± standard deviation over {seeds} seeds.{paired} \"to {numbers.Target}\": median rounds to reach it.";
    }

    private string What() => comparison.Options.Result switch
    {
        RunResultKind.Last => "last evaluation within",
        RunResultKind.Best => "best evaluation within",
        _ => "mean of the last quarter of",
    };

    private string Most() => comparison.Options.At switch
    {
        Budget.Bytes => PageNumbers.Bytes(comparison.Most, "0.#"),
        Budget.Gradients => $"{PageNumbers.Count(Math.Round(comparison.Most))} gradients",
        Budget.Seconds => $"{PageNumbers.Seconds(comparison.Most)} of simulated time",
        _ => $"{PageNumbers.Count(comparison.Most)} rounds",
    };

    // Whoever took more has the baseline's budget, whoever took less its own.
    private IEnumerable<string> EqualBudgets()
    {
        foreach (var budget in new[] { Budget.Bytes, Budget.Gradients, Budget.Seconds }.Where(budget => budget != comparison.Options.At))
        {
            if (comparison.Spent(Baseline, budget) is not { } most)
                continue;
            foreach (var (arm, i) in comparison.Arms.Skip(1).Select((arm, i) => (arm, i)))
            {
                var ratio = comparison.Spent(arm, budget) / most;
                if (ratio is null || (ratio <= 1 + Slack && ratio >= 1 - Slack))
                    continue;
                var whose = ratio > 1 ? Baseline : arm;
                var difference = comparison.Differences(budget, whose)[i];
                var verdict = StudyTable.Wording(comparison.Rows[i + 1].VerdictOn(difference));
                var result = difference is null ? "has no evaluation to score" : numbers.Signed(difference);
                yield return $"Within the {NameOf(budget)} used by {whose.Name}: {arm.Name} {result}"
                    + (verdict == "" ? "." : $", {verdict}.");
            }
        }
    }

    private static string NameOf(Budget budget) => budget == Budget.Seconds ? "simulated time" : budget.ToString().ToLowerInvariant();

    // What else may explain a difference.
    private IEnumerable<string> Differences()
    {
        var keys = Arm.DifferingKeys([.. comparison.Arms.Select(arm => arm.Keys)]).ToArray();
        foreach (var key in keys.Take(MostKeys))
        {
            var values = comparison.Arms.Where(arm => arm.Keys.ContainsKey(key)).Select(arm => $"{arm.Keys[key]} in {arm.Name}");
            yield return $"{key} differs between arms: {string.Join(", ", values)}.";
        }

        if (keys.Length > MostKeys)
            yield return $"{keys.Length - MostKeys} more keys differ: {string.Join(", ", keys.Skip(MostKeys))}.";
        var others = comparison.Arms.Skip(1).Where(arm => comparison.RunsOf(arm).Zip(comparison.RunsOf(Baseline))
            .Any(pair => comparison.Seeds.Count > 0 && pair.First.Manifest.Hashes.Data != pair.Second.Manifest.Hashes.Data)).ToArray();
        if (others.Length > 0)
            yield return $"The data of {Names(others)} differs from that of {Baseline.Name}, so this is not a fair test of the algorithms.";
    }

    private IEnumerable<string> Doubts()
    {
        foreach (var row in comparison.Rows)
        {
            if (row.IsSame)
                yield return $"{row.Name} is bit-identical to {Baseline.Name}; check that its options take effect.";
            else if (row.Results is null && row.Diverged == 0)
                yield return $"{row.Name}: no evaluation in the scored part of the run; evaluate more often, or use --result last.";
        }

        var open = comparison.Rows.Where(row => row.Verdict == "open" && row.Difference is { Mean: not 0 }).ToArray();
        if (open.Length > 0)
        {
            var prices = open.Select(row => row.Difference!.SeedsToShow(row.Seeds) is <= MostSeeds and var seeds
                ? $"about {seeds} for {row.Name}"
                : $"more than {MostSeeds:N0} for {row.Name}");
            yield return $"Number of seeds needed for a significant difference: {string.Join(", ", prices)}.";
        }

        if (comparison.Seeds.Count == 0 && comparison.Arms.Count > 1)
            yield return "The arms have no seed in common, so no differences are reported.";
        var left = comparison.Seeds.Count == 0 ? 0 : comparison.Arms.Sum(arm => arm.Runs.Count - comparison.RunsOf(arm).Count);
        if (left > 0)
            yield return $"Excluded: {left} {(left == 1 ? "run" : "runs")} with seeds that not all arms have.";
    }

    private static string Names(IEnumerable<Arm> arms) => string.Join(", ", arms.Select(arm => arm.Name));
}

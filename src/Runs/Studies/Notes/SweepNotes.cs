namespace Starling.Runs.Studies.Notes;

/// <summary>The notes and the caption below the table of a sweep.</summary>
internal sealed class SweepNotes(SweepComparison sweep, StudyNumbers numbers)
{
    // A note that applies to more settings only counts them.
    private const int MaxListed = 4;

    /// <summary>All notes, one sentence each.</summary>
    public IEnumerable<StudyNote> All() =>
    [
        .. UnscoredRounds.Collect(sweep.Comparisons, numbers),
        .. FindingNotes.Collect(sweep.Comparisons),
        .. IdenticalTraining.CompareSettings(sweep),
        .. StudyNote.RankAll(NoteRank.Detail, DescribeUnusedKeys()),
        .. StudyNote.RankAll(NoteRank.Confounded, DescribeUnequalRounds()),
        .. OfSettings(),
        .. StudyNote.RankAll(NoteRank.Provisional, DescribeLateGains()),

        // With one arm, the costs follow from the varied key.
        .. StudyNote.RankAll(sweep.Names.Count > 1 ? NoteRank.Confounded : NoteRank.Detail, Costs()),
        .. StudyNote.RankAll(NoteRank.Provisional, Doubts()),
    ];

    /// <summary>Explains the numbers.</summary>
    public string Caption()
    {
        var scored = sweep.Scored;
        if (scored.Length == 0)
            return StudyNotes.AllDiverged;
        var hasOneBudget = scored.All(comparison => comparison.Most == scored[0].Most);
        var first = new StudyNotes(scored[0], numbers).Scored(hasOneBudget ? null : $"each setting's rounds ({ListRounds()})");
        if (sweep.Seeds == 1)
            return first + StudyNotes.SingleSeed;
        var results = $"{first}, {StudyNotes.DescribeSpread(sweep.Measure, sweep.Seeds)}.";
        if (sweep.Family == 0)
            return results;
        var compared = sweep.Measure.IsGeometric
            ? "Ratios are paired by seed, with confidence intervals"
            : "Differences are paired by seed, with confidence intervals [±]";
        return $"{results} {compared} and the verdicts ▲ (better) and ▼ (worse). "
            + StudyNotes.DescribeConfidence(sweep.Family, sweep.Level);
    }

    private string ListRounds() => string.Join("; ",
        from comparison in sweep.Scored
        group comparison.Arms[0].Setting by comparison.Most into settings
        select $"{NumberFormat.Count(settings.Key)} {NameSettings([.. settings])}");

    private IEnumerable<string> DescribeUnequalRounds()
    {
        if (!sweep.HasUnequalRounds)
            yield break;
        var remedy = "";
        if (sweep.HasCommonStop)
            remedy = $" Use --measure {new Goal(Budget.Rounds, sweep.Measure, sweep.Comparisons[0].Target!.Value).Name}.";
        else if (sweep.Results.All(result => result.Row.Seconds is not null))
            remedy = " For equal time, use `compare --at seconds`.";
        yield return $"The settings are scored within {sweep.BudgetRange} rounds, which affects the trend across them.{remedy}";
    }

    private IEnumerable<string> DescribeLateGains()
    {
        string[] clauses =
        [
            .. from comparison in sweep.Comparisons
               from name in new VerdictNotes(comparison, numbers).ListImproving()
               group comparison.Arms[0].Setting by name into settings
               group settings.Key by NameSettings([.. settings]) into names
               select $"{RunInput.JoinLabels(names)} {(names.Count() == 1 ? "is" : "are")} still improving {names.Key}",
        ];
        if (clauses.Length > 0)
            yield return $"{string.Join(", and ", clauses)}: {VerdictNotes.LateGain}";
    }

    private IEnumerable<string> DescribeUnusedKeys() =>
        from arm in sweep.Results.Select(result => result.Arm).DistinctBy(arm => arm.Name)
        from key in arm.UnusedKeys
        select $"{key} does not apply to {arm.Name}, so the same runs are paired with every value.";

    private IEnumerable<StudyNote> OfSettings() =>
        from comparison in sweep.Comparisons
        from note in NotesOn(comparison).Distinct()
        group comparison.Arms[0].Setting by note into settings
        select settings.Key with { Text = CreatePrefix([.. settings]) + settings.Key.Text };

    private string CreatePrefix(Setting[] settings)
    {
        var names = NameSettings(settings);
        return settings.Length == sweep.Settings.Count ? "" : $"{char.ToUpperInvariant(names[0])}{names[1..]}: ";
    }

    private string NameSettings(Setting[] settings)
    {
        if (settings.Length == sweep.Settings.Count)
            return "in every setting";
        if (settings.Length > MaxListed)
            return $"in {settings.Length} of {sweep.Settings.Count} settings";
        return settings[0].Names is [var key]
            ? $"with {key} {RunInput.JoinLabels(settings.Select(setting => setting.Labels[0]))}"
            : $"with {string.Join<Setting>(" and with ", settings)}";
    }

    // The table has a row for each tuned key, and a note on each unused one.
    private IEnumerable<StudyNote> NotesOn(ArmComparison comparison) =>
    [
        .. from difference in ArmDifferences.FindForTable(comparison, [.. comparison.Arms.SelectMany(arm => arm.UnusedKeys)])
           where !comparison.Arms.Any(arm => arm.Origin?.TunedKeys.Contains(difference.Name) == true)
           select new StudyNote(NoteRank.Detail, difference.Describe(comparison.Arms)) { Difference = difference.Name },
        .. from arm in comparison.Arms
           let obstacle = sweep.ResultOf(arm.Name, arm.Setting)!.Row.Obstacle
           where obstacle is not null
           select new StudyNote(NoteRank.Invalid, $"{arm.Name} cannot be compared with {sweep.BaselineTitle}: {obstacle.Explanation}."),
        .. StudyNote.RankAll(
            NoteRank.Invalid,
            comparison.Arms[0].Name == sweep.Names[0] ? [] : [$"{sweep.Baseline} was not run, so there are no differences."]),
        .. new StudyNotes(comparison, numbers).Warnings(),
        .. StudyNote.RankAll(NoteRank.Detail, new StudyNotes(comparison, numbers).DescribeMethod()),
        .. IdenticalTraining.CompareCandidates(comparison.Arms),
        .. StudyNote.RankAll(NoteRank.Confounded, Search.Caveats(comparison.Arms)),
        .. StudyNote.RankAll(NoteRank.Provisional, TuningTies.Describe(comparison.Arms)),
    ];

    private IEnumerable<string> Costs()
    {
        Budget[] budgets = sweep.HasRealTime ? [Budget.Bytes, Budget.Gradients] : [Budget.Bytes, Budget.Gradients, Budget.Seconds];
        foreach (var budget in budgets.Where(_ => sweep.Measure.Goal is null && sweep.Comparisons[0].Options.At == Budget.Rounds))
        {
            foreach (var arm in sweep.Results.GroupBy(result => result.Arm.Name))
            {
                double[] ratios = [.. arm.Select(result => Cost(result) / Cost(sweep.BaselineOf(result))).OfType<double>().Order()];
                if (ratios.All(ratio => !double.IsFinite(ratio) || Math.Abs(ratio - 1) <= StudyNotes.Slack))
                    continue;
                var times = string.Join(" to ", new[] { ratios[0], ratios[^1] }.Select(ratio => NumberFormat.Number(ratio, 2)).Distinct());
                var name = budget.ToString().ToLowerInvariant();
                var who = sweep.Names.Count > 1 ? $"{arm.Key} uses" : "The other settings use";
                var cost = budget == Budget.Seconds ? "simulated time" : name;
                var remedy = sweep.Measure.UsesBudget ? $"; for equal cost, use `compare --at {name}`" : "";
                var hasUnscoredRounds = sweep.Results.Any(result => result.Comparison.OutlastsBudget(result.Arm));
                var extent = hasUnscoredRounds ? " over whole runs" : "";
                yield return $"{who} {times} times the {cost} of {sweep.BaselineTitle}{extent}{remedy}.";
            }

            double? Cost(ArmResult? result) => result?.Comparison.Spent(result.Arm, budget);
        }
    }

    private IEnumerable<string> Doubts()
    {
        if (sweep.Excluded > 0)
            yield return $"Excluded: {sweep.Excluded} {(sweep.Excluded == 1 ? "run" : "runs")} with seeds that not all experiments have.";
        if (sweep.Results.Any(result => result.Row.HasTooFewSeeds(result.Row.Difference)))
        {
            yield return $"{sweep.Seeds} seeds are too few for the differences that have no interval; "
                + $"use --seeds {Math.Max(5, 2 * sweep.Seeds)} or more.";
        }
    }
}

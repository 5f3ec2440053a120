namespace Starling.Runs.Studies.Notes;

/// <summary>Notes on why a verdict may not be about the algorithms, or may not last.</summary>
internal sealed class VerdictNotes(ArmComparison comparison, StudyNumbers numbers)
{
    public const string LateGain =
        "every seed gained over a point from the third quarter to the fourth. More rounds may change the result.";

    // One percentage point.
    private const double NotableGain = 0.01;

    private Arm Baseline => comparison.Arms[0];

    private IEnumerable<Arm> Compared => comparison.Results.Skip(1)
        .Where(result => result.Row is { Difference: not null, IsSame: false } or { RoundsRatio: not null }).Select(result => result.Arm);

    public IEnumerable<StudyNote> Collect() =>
    [
        .. StudyNote.RankAll(NoteRank.Invalid, [.. UndefinedAuc.Describe(comparison.Arms), .. DescribeUnusableRuns()]),
        .. StudyNote.RankAll(NoteRank.Confounded, [.. DescribeObjectives(), .. DescribeConfounders()]),
        .. StudyNote.RankAll(NoteRank.Confounded, [.. DescribeTunedStop(), .. DescribeEarlyTargets()]),
        .. DescribePassedOverRounds(),
    ];

    /// <summary>Compares the rounds to the target, if all arms stop at one accuracy.</summary>
    public IEnumerable<string> DescribeRatios()
    {
        if (comparison.CommonStop is null || comparison.Seeds.Count == 0 || comparison.Arms.Count == 1)
            yield break;
        var ratios = comparison.Rows.Where(row => row.RoundsRatio is not null).Select(row => $"{row.RoundsRatio} for {row.Name}").ToArray();
        if (ratios.Length > 0)
            yield return $"Rounds to {numbers.Target} as a multiple of those of {Baseline.Name}: {string.Join(", ", ratios)}.";
        if (comparison.Rows.Where(row => row.Reached < row.Seeds).Select(row => row.Name).ToArray() is [_, ..] missed)
            yield return $"Not all runs of {string.Join(", ", missed)} reached {numbers.Target}, so their rounds are not compared.";
    }

    /// <summary>Returns the names of the arms that are still improving.</summary>
    public string[] ListImproving()
    {
        if (!comparison.Measure.IsShare || comparison.Arms.Any(arm => arm.Runs[0].Stops))
            return [];

        // More rounds would not be scored for an arm that already outlasts the budget.
        var scoredToTheEnd = comparison.Arms.Where(arm => !comparison.OutlastsBudget(arm));
        return [.. scoredToTheEnd.Where(arm => comparison.RunsOf(arm).All(Improves)).Select(arm => arm.Name)];

        bool Improves(StudyRun run) => !run.IsDiverged && comparison.MeasureLateGain(run) > NotableGain;
    }

    public IEnumerable<string> DescribeLateGains()
    {
        if (ListImproving() is [_, ..] names)
            yield return $"{string.Join(", ", names)} {(names.Length == 1 ? "is" : "are")} still improving: {LateGain}";
    }

    /// <summary>Whether the user has varied the keys of one section of an arm, and nothing else.</summary>
    public bool VariesOnly(string section, Arm arm) =>
        ListDifferences(arm) is [_, ..] names && names.All(name => Configuration.IsIn(name, section));

    private IEnumerable<StudyNote> DescribePassedOverRounds()
    {
        var changesResult = comparison is { Measure.Goal: not null } or { Options.Result: RunResultKind.Best } or { CommonStop: not null };
        if (SiteScores.DescribePassedOver(comparison) is { } text)
            yield return new(changesResult ? NoteRank.Warning : NoteRank.Detail, text);
    }

    private IEnumerable<string> DescribeObjectives() =>
        from arm in Compared
        where !VariesOnly("algorithm.weighting", arm)
        let difference = comparison.RunsOf(arm).Zip(comparison.RunsOf(Baseline), ArmObjectives.DescribeDifference)
            .FirstOrDefault(text => text is not null)
        where difference is not null
        group arm.Name by difference into names
        select $"For {string.Join(", ", names)}, {names.Key}.";

    // A single difference is what the study is about, and so is the algorithm.
    private IEnumerable<string> DescribeConfounders()
    {
        string[] clauses =
        [
            .. from arm in Compared
               let names = ListDifferences(arm)
               where names.Length > 1
               group arm.Name by string.Join(", ", names.Where(name => name != "algorithm")) into arms
               select $"{arms.Key} ({string.Join(", ", arms)})",
        ];
        if (clauses.Length > 0)
            yield return $"More than one setting differs from {Baseline.Name}, so a gap may come from {string.Join(" or ", clauses)}.";
    }

    // Leaves out what was tuned, what only affects the measurement, and what an algorithm or a partition requires.
    private string[] ListDifferences(Arm arm)
    {
        Arm[] pair = [Baseline, arm];
        List<string> ignored = ["evaluation", "model.cpu_backend", Configuration.Corrections];
        if (pair.Any(comparison.OutlastsBudget))
            ignored.Add("rounds");
        ignored.AddRange(pair.SelectMany(one => one.UnusedKeys.Concat(one.Origin?.TunedKeys ?? [])));
        if (pair.Count(one => Configuration.IsDecentralised(one.Runs[0].ExperimentText)) == 1)
            ignored.Add("topology");
        if (pair.Count(one => one.Runs[0].BuiltInAlgorithm?.Compression == CompressionUse.Own) == 1)
            ignored.Add("compression.up");
        if (Configuration.Differ("data.partition.kind", arm.Keys, Baseline.Keys)
            || Configuration.Differ("data.groups", arm.Keys, Baseline.Keys))
            ignored.Add(DerivedDefaults.Order);
        var names = ArmDifferences.Find(pair, [.. ignored]).Select(difference => difference.Name);
        return Configuration.Differ("algorithm.name", arm.Keys, Baseline.Keys) ? [.. names.Union(["algorithm"])] : [.. names];
    }

    private IEnumerable<string> DescribeUnusableRuns() =>
        from row in comparison.Rows
        where row.Unusable is { Cause: not UnusableRuns.Diverged }
        group row.Name by ExplainCause(row.Unusable!.Cause) into names
        select $"There is no result for {RunInput.JoinLabels(names)}, because {names.Key}.";

    private string ExplainCause(string cause) => (cause, comparison.Measure.Goal) switch
    {
        (UnusableRuns.Missed, { } goal) => $"not every run reached {goal.TargetTitle}; use more rounds or an easier target",
        (UnusableRuns.Undefined, _) => $"not every run has a value of {comparison.Measure.Column}",
        (_, { } goal) => $"a cost of 0 has no ratio; use `compare --measure {(goal with { Cost = Budget.Rounds }).Name}`",
        _ => $"ratios need positive values; for differences, use `compare --measure {comparison.Measure.Column}:min`",
    };

    private IEnumerable<string> DescribeTunedStop()
    {
        if (comparison.CommonStop is not { } stop || comparison.Arms.All(arm => arm.Origin?.Tuning is null))
            yield break;
        yield return "Tuning by accuracy scores the last rounds, but these runs stop at the target. To tune for speed, run the study with "
            + $"--measure {new Goal(Budget.Rounds, Measure.Accuracy, stop).Name}.";
    }

    private IEnumerable<string> DescribeEarlyTargets()
    {
        if (comparison.Measure.Goal is not { } goal)
            yield break;
        var names = RunInput.JoinLabels(comparison.Arms.Where(arm => comparison.RunsOf(arm).Any(ReachesAtOnce)).Select(arm => arm.Name));
        if (names != "")
            yield return $"{names} reached the target in a first evaluation, so the cost is an upper bound; lower evaluation.every.";

        bool ReachesAtOnce(StudyRun run) =>
            run.Curve(goal.Metric, goal.Cost).FirstOrDefault() is { Round: > 1 } first && goal.Metric.Reaches(first.Value, goal.Target);
    }
}

namespace Starling.Runs.Studies.Verification;

/// <summary>Says what is wrong with a study that keeps the rules of an earlier format.</summary>
internal static class EarlierStudyNotes
{
    private const string Remedy = "`starling compare` on the study directory prints the corrected table.";

    /// <summary>Returns one sentence for each finding.</summary>
    /// <param name="study">A complete study.</param>
    /// <param name="folder">Its directory.</param>
    /// <param name="stored">Its results by the rules of its format.</param>
    public static IEnumerable<string> Collect(StudyFile study, string folder, IReadOnlyList<ArmResult> stored)
    {
        if (!study.HasOtherTablesToday(folder))
            yield break;
        var today = study.Compare(folder, new()).Results;
        foreach (var (then, now) in stored.Zip(today))
        {
            if (ExplainChange(then.Row, now.Row, now.Comparison) is { } cause)
                yield return $"The stored row of {now.Arm.Setting.Qualify(now.Row.Name)} is misleading, because {cause}. {Remedy}";
        }

        if (study is { IsUncorrected: true, Varied: not null } && today.Any(result => HasGapOfCycle(result.Arm)))
            yield return "This sweep overstates the spectral gap of a cycle of graphs. `starling topology` prints the corrected one.";
        foreach (var note in study.Format == 1 ? DescribeFormat1(today[0].Comparison) : [])
            yield return note;
    }

    /// <summary>Returns one sentence for each correction or validation rule that a run of such a study goes without.</summary>
    public static IEnumerable<string> DescribeRun(RunSetup setup) =>
        [.. setup.Experiment.Rules.Notes, .. CorrectionRecord.DescribeMissing(setup)];

    private static bool HasGapOfCycle(Arm arm) =>
        arm.SpectralGap is not null && arm.Keys.GetValueOrDefault("topology.kind") is "one-peer-exponential" or "sequence";

    private static string? ExplainChange(ArmRow then, ArmRow now, ArmComparison today)
    {
        if (then.Obstacle is null && now.Obstacle is { } obstacle)
        {
            var baseline = today.Rows.Count > 1 ? today.Rows[0].Name : "the baseline";
            return $"it is not comparable with {baseline}: {obstacle.Explanation}";
        }

        if (now.Diverged != then.Diverged)
            return $"the loss exploded in {now.Diverged - then.Diverged} of its runs";
        if (now.RoundsToTarget != then.RoundsToTarget && SiteScores.DescribePassedOver(today) is not null)
            return "it reached the target in a round that lacks a site";
        if (now.Mean != then.Mean && today.HasEarlyStops)
            return "its seeds were scored in different rounds";
        if (now.Mean != then.Mean && now.Mean is { } mean)
            return $"the rounds that all arms evaluated give {new StudyNumbers(today).Text(mean)}";
        if (now.Bytes != then.Bytes || now.Gradients != then.Gradients)
            return "its costs leave out the work that was discarded";
        return now.Verdict != then.Verdict && now.Wording != "" ? $"its verdict is {now.Wording}" : null;
    }

    private static IEnumerable<string> DescribeFormat1(ArmComparison today)
    {
        foreach (var arm in today.Arms.Where(arm => arm.Origin!.TunedKeys.Count > 0))
        {
            foreach (var warning in arm.Origin!.TunedKeys.Select(key => Search.WarningOf(key)).OfType<string>())
                yield return $"{arm.Name}: {warning}";
            if (arm.Runs[0].Stops)
                yield return $"{arm.Name}: its tuning runs stopped early, which favours slow learners. Rerun the study to tune it again.";
        }

        foreach (var difference in ArmDifferences.Find(today.Arms).Where(key => key.Values.Contains(Configuration.Unset)))
            yield return $"The stored table may not mention that {difference.Name} differs between the arms. {Remedy}";
    }
}

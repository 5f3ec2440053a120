namespace Starling.Runs.Studies.Notes;

/// <summary>Warns if arms, settings or tuning candidates trained the same model, for example because a limit is never reached.</summary>
internal static class IdenticalTraining
{
    private const string Same = "trained the same model, up to rounding";
    private const int MaxNamed = 6;

    /// <summary>Returns a note for each group of arms that agree.</summary>
    public static IEnumerable<string> CompareArms(ScoredSetting comparison) =>
        from same in RunAgreement.FindGroups(comparison.Arms, comparison.RunsOf, comparison.Measure)
        select $"{JoinNames(same.Select(arm => arm.Name))} {Same}; check that the keys in which they differ take effect.";

    /// <summary>Returns a note for each group of settings in which an arm agrees with itself.</summary>
    public static IEnumerable<string> CompareSettings(ArmComparison sweep) =>
        from arm in sweep.Results.Select(result => result.Arm).GroupBy(arm => arm.Name)
        let trained = arm.DistinctBy(one => one.Setting.Without(one.UnusedKeys))
        from same in RunAgreement.FindGroups(trained, one => one.Runs, sweep.Measure)
        group arm.Key by DescribeSettings([.. same.Select(one => one.Setting.Without(one.UnusedKeys))]) into arms
        select $"{JoinNames(arms)}: {arms.Key} {Same}; check that these values take effect.";

    /// <summary>Returns a note for each tuned key without an effect, and for each other group of candidates that agree.</summary>
    public static IEnumerable<ArmNote> CompareCandidates(IEnumerable<Arm> arms) =>
        from arm in arms
        where arm.Origin?.Tuning is not null
        from text in DescribeCandidates(arm.Origin!.Tuning!)
        select new ArmNote(arm, $"{text}.");

    private static IEnumerable<string> DescribeCandidates(TuningResult tuning)
    {
        var scored = tuning.Tried.Where(trial => trial.Result is not null).ToArray();
        string[] idle = [.. tuning.Chosen.Keys.Where(key => IsIdle(key, scored, tuning))];
        foreach (var key in idle)
            yield return $"all tuned values of {key} {Same}; leave it out of --tune";

        // Candidates that differ only in those keys are already covered.
        var groups = scored.GroupBy(tuning.FindOriginal, trial => new Setting(trial.Values).Without(idle));
        var texts = groups.Select(same => same.Distinct().ToArray()).Where(same => same.Length > 1).Select(DescribeSettings).Distinct();
        if (texts.ToArray() is [var first, .. var others])
            yield return $"in tuning, {first} {Same}{(others.Length > 0 ? $", as did {others.Length} more groups of candidates" : "")}";
    }

    private static bool IsIdle(string key, TrialResult[] trials, TuningResult tuning)
    {
        var alternatives = trials.GroupBy(trial => new Setting(trial.Values).Without([key])).Where(same => same.Count() > 1).ToArray();
        var hasAllValues = tuning.Tried.All(tried => trials.Any(trial => trial.Values[key] == tried.Values[key]));
        return hasAllValues && alternatives.Length > 0 && alternatives.All(same => same.DistinctBy(tuning.FindOriginal).Count() == 1);
    }

    // For example "clip_norm 50 and 100 (with alpha 0.1)".
    private static string DescribeSettings(Setting[] settings)
    {
        string[] common = [.. settings[0].Values.Keys.Where(key => settings.DistinctBy(one => one.Values[key]).Count() == 1)];
        var differing = Array.ConvertAll(settings, setting => setting.Without(common));
        var text = differing[0].Names is [var name]
            ? $"{name} {JoinNames(differing.Select(setting => setting.Labels[0]))}"
            : JoinNames(differing.Select(setting => $"({setting})"));
        return common.Length == 0 ? text : $"{text} (with {settings[0].Without([.. differing[0].Values.Keys])})";
    }

    private static string JoinNames(IEnumerable<string> names)
    {
        string[] all = [.. names.Distinct()];
        return all.Length > MaxNamed ? TextLayout.ShortenList(all, MaxNamed) : RunInput.JoinLabels(all);
    }
}

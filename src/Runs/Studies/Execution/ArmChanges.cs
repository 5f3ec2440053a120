namespace Starling.Runs.Studies.Execution;

/// <summary>Compares an arm with the one of the same name in the study's directory. Only its number of rounds may change.</summary>
internal static class ArmChanges
{
    private const int MaxShownKeys = 3;

    /// <summary>Says how an arm with another hash differs from the stored one. Returns null if the study can continue with it.</summary>
    public static string? DescribeConflict(PlannedArm arm, StudyArm before, string folder)
    {
        var listed = before.Runs.Select(run => StoredRun.Read(new(Path.Combine(folder, run.Folder))));
        var reported = listed.OfType<StoredRun>().FirstOrDefault();
        var runs = reported is null ? ListStartedRuns(arm, folder) : [reported];
        var formerRounds = before.Rounds is { } stored ? [stored] : runs.Select(run => run.PlannedRounds).Distinct();
        if (formerRounds.Any(rounds => StudyRules.HashOf(SetRounds(arm, rounds)) == before.Experiment))
        {
            var isShorter = arm.Experiment.Rounds < reported?.PlannedRounds;
            return isShorter ? $"rounds: {reported!.PlannedRounds}, which can only be increased" : null;
        }

        var changes = runs.Count == 0 ? [] : ListChanges(arm, runs);
        if (changes.Length == 0)
            return runs.Count == 0 ? "different settings or tuning values" : "different tuning values";
        var rest = changes.Length > MaxShownKeys ? $" and {changes.Length - MaxShownKeys} more differences" : "";
        return string.Join(", ", changes.Take(MaxShownKeys)) + rest;
    }

    // An interrupted study lists no runs yet.
    private static IReadOnlyList<StoredRun> ListStartedRuns(PlannedArm arm, string folder) =>
        new KnownRuns(folder).ListCandidates(arm.Experiment);

    private static PlannedArm SetRounds(PlannedArm arm, int rounds) =>
        arm with { Candidates = [.. arm.Candidates.Select(one => one with { Experiment = one.Experiment with { Rounds = rounds } })] };

    // The stored files have resolved values, so the arm must be loaded too.
    private static string[] ListChanges(PlannedArm arm, IReadOnlyList<StoredRun> runs)
    {
        var setup = ExperimentSetup.Load(arm.Experiment with { Seed = runs[0].Manifest.Seed });
        string[] ignored = ["name", "data.sha256", "model.base_sha256", "corrections", .. arm.Candidates[0].Values.Keys];
        return runs.Select(DescribeKeys).MinBy(changes => changes.Length)!;

        string[] DescribeKeys(StoredRun run) =>
        [
            .. from change in run.ListChangedKeys(setup)
               where !ignored.Any(key => Configuration.IsIn(change.Key, key))
               select $"{change.Key}: {change.Before} (now {change.Now})",
        ];
    }
}

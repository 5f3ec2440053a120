using Starling.Experiments.Writing;

namespace Starling.Runs.Studies.Execution;

/// <summary>Compares an arm with the one of the same name in the study's directory. Its rounds, grid and columns may grow.</summary>
internal static class ArmChanges
{
    private const int MaxShownKeys = 3;

    /// <summary>Says how an arm with another hash differs from the stored one. Returns null if the study can continue with it.</summary>
    public static string? DescribeConflict(PlannedArm arm, StudyArm before, string folder, Func<Experiment, RunSetup> load)
    {
        var listed = before.Runs.Select(run => StoredRun.Read(new(Path.Combine(folder, run.Folder))));
        var reported = listed.OfType<StoredRun>().FirstOrDefault();
        var runs = reported is null ? ListStartedRuns(arm, folder) : [reported];
        var formerRounds = before.Rounds is { } stored ? [stored] : runs.Select(run => run.PlannedRounds).Distinct();
        var forms = ListFormerColumns(arm, runs, folder).Distinct().Select(former => arm.Select(former.ApplyTo)).Prepend(arm);
        if (formerRounds.Any(rounds => forms.Any(form => ContainsGrid(SetRounds(form, rounds), before))))
        {
            var isShorter = arm.Experiment.Rounds < reported?.PlannedRounds;
            return isShorter ? $"rounds: {reported!.PlannedRounds}, which can only be increased" : null;
        }

        // The candidates may differ in their rounds.
        if (forms.Any(form => ContainsGrid(form, before)))
            return null;
        if (ListRemovedValues(arm, before) is [var removed, ..])
            return $"the tuning candidate {removed}, which cannot be removed (list the earlier values too)";
        if (runs.Count == 0)
            return "different settings or tuning values";
        var changes = ListChanges(arm, runs, load);
        if (changes.Length == 0)
            return "different tuning values (list the earlier values too)";
        if (Array.TrueForAll(changes, change => IsSamePath(change.Before, change.Now)))
            return null;
        var rest = changes.Length > MaxShownKeys ? $" and {changes.Length - MaxShownKeys} more differences" : "";
        return string.Join(", ", changes.Take(MaxShownKeys).Select(change => $"{change.Key}: {change.Before} (now {change.Now})")) + rest;
    }

    // The started runs come last, because listing them reads every manifest of the study.
    private static IEnumerable<RequestedColumns> ListFormerColumns(PlannedArm arm, IReadOnlyList<StoredRun> runs, string folder)
    {
        foreach (var run in runs)
            yield return RequestedColumns.From(run);
        yield return RequestedColumns.None;
        foreach (var run in ListStartedRuns(arm, folder))
            yield return RequestedColumns.From(run);
    }

    private static bool ContainsGrid(PlannedArm arm, StudyArm before)
    {
        if (StudyRules.HashOf(arm.Candidates) == before.Experiment)
            return true;
        var planned = before.Candidates ?? [before.Experiment!];
        if (!planned.Except(arm.Candidates.Select(one => StudyRules.HashOf(one))).Any())
            return true;
        if (before.Search is not { Tried.Count: > 0 } search || ListRemovedValues(arm, before).Length > 0)
            return false;

        // Candidates that have been in no table may go again. A stored study may have only one hash for the whole grid.
        Candidate[] tried = [.. search.Listed.Select(trial => arm.Candidates.First(one => one.HasValuesOf(trial)))];
        return Array.TrueForAll(tried, one => planned.Contains(StudyRules.HashOf(one))) || StudyRules.HashOf(tried) == before.Experiment;
    }

    private static Setting[] ListRemovedValues(PlannedArm arm, StudyArm before) =>
    [
        .. from trial in before.Search?.Listed ?? []
           where !arm.Candidates.Any(one => one.HasValuesOf(trial))
           select new Setting(trial.Values),
    ];

    // A local study can continue on a server, which gets absolute paths.
    private static bool IsSamePath(string before, string now) =>
        SearchedKey.LabelOf(before) is var path && ProjectPath.HasPrefix(path) && YamlText.Quote(ProjectPath.Resolve(path, "")) == now;

    // An interrupted study lists no runs yet.
    private static IReadOnlyList<StoredRun> ListStartedRuns(PlannedArm arm, string folder) =>
        new KnownRuns(folder).ListCandidates(arm.Experiment);

    private static PlannedArm SetRounds(PlannedArm arm, int rounds) =>
        arm with { Candidates = [.. arm.Candidates.Select(one => one with { Experiment = one.Experiment with { Rounds = rounds } })] };

    // The stored files have resolved values, so the arm must be loaded too.
    private static (string Key, string Before, string Now)[] ListChanges(
        PlannedArm arm, IReadOnlyList<StoredRun> runs, Func<Experiment, RunSetup> load)
    {
        var setup = load(arm.Experiment with { Seed = runs[0].Manifest.Seed });
        string[] ignored =
            ["name", "data.sha256", "model.base_sha256", "corrections", .. Configuration.ColumnKeys, .. arm.Candidates[0].Values.Keys];
        var found = runs.Select(run => run.ListChangedKeys(setup).Where(change => !IsIgnored(change.Key)).ToArray())
            .MinBy(changes => changes.Length)!;

        // A server chooses among its GPUs, so another index is no change if the arm names none and something else explains its hash.
        var takesAnyGpu = arm.Experiment.Device == "cuda";
        return takesAnyGpu && found.Length > 1 ? Array.FindAll(found, change => !IsOtherGpu(change.Key, change.Before)) : found;

        bool IsIgnored(string changed) => ignored.Any(key => Configuration.IsIn(changed, key));

        static bool IsOtherGpu(string key, string before) => key == "device" && before.Contains("cuda", StringComparison.Ordinal);
    }
}

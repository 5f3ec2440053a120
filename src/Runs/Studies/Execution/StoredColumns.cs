namespace Starling.Runs.Studies.Execution;

/// <summary>Lets a study gain columns. It keeps its tuning runs, and the reported runs that have every requested column.</summary>
/// <param name="folder">Full path of the study directory.</param>
/// <param name="former">The study in it.</param>
internal sealed class StoredColumns(string folder, StudyFile former)
{
    // Every setting of an arm asks for the tuning runs of the same name, which are therefore parsed only once.
    private ILookup<string, RequestedColumns> TrialColumnsByName => field ??= new KnownRuns(Path.Combine(folder, Study.TrialFolder)).All
        .OrderBy(trial => trial.Folder.Path, StringComparer.Ordinal)
        .ToLookup(trial => trial.Manifest.Name, RequestedColumns.From);

    /// <summary>Returns an arm with the columns of its stored runs, and those that it adds.</summary>
    /// <param name="measure">The selected measure, or null. Tuning runs are sure to have it only if it has not changed.</param>
    public PlannedArm Merge(PlannedArm arm, Measure? measure)
    {
        if (arm.Trials > 0 && former.Measure == measure?.Name)
            arm = arm with { TrialColumns = FindTrialColumns(arm) };
        StudyArm[] named = [.. former.AllArms.Where(stored => stored.Name == arm.Name)];
        var listed = named.OrderBy(stored => former.SettingOf(stored) != arm.Setting).SelectMany(stored => stored.Runs);
        if (listed.Select(Read).OfType<StoredRun>().FirstOrDefault() is not { } run)
            return arm;
        var recorded = RequestedColumns.From(run);
        return arm.Select(experiment => recorded.Add(experiment).ApplyTo(experiment));
    }

    /// <summary>Returns a warning for each run that was repeated for more columns, and has ended in another model.</summary>
    public IEnumerable<string> ListChangedRuns(StudyFile study) =>
        from arm in study.Arms
        join stored in former.Arms on (arm.Name, study.SettingOf(arm)) equals (stored.Name, former.SettingOf(stored))
        from pair in arm.Runs.Zip(stored.Runs)
        where pair.First.Folder != pair.Second.Folder && Read(pair.First) is { } now && Read(pair.Second) is { } before
            && IsRepetition(now, before) && now.Manifest.Hashes.Final != before.Manifest.Hashes.Final
        select $"{pair.First.Folder} repeats {pair.Second.Folder} with more metrics, but has another final hash; "
            + "check that your code draws only from seeded random generators.";

    private static bool IsRepetition(StoredRun now, StoredRun before) =>
        RequestedColumns.From(now) != RequestedColumns.From(before) && !before.IsOutdated
        && Configuration.GroupOf(Configuration.ReadKeys(now.Text)) == Configuration.GroupOf(Configuration.ReadKeys(before.Text))
        && now.Manifest.KernelSignature == before.Manifest.KernelSignature && !RunVersions.Compare(now.Inputs, before.Inputs).Any();

    private StoredRun? Read(StudiedRun run) => StoredRun.Read(new(Path.Combine(folder, run.Folder)));

    private RequestedColumns? FindTrialColumns(PlannedArm arm)
    {
        var stored = TrialColumnsByName[arm.Experiment.Name];
        var wanted = RequestedColumns.From(arm.Experiment);
        return stored.Contains(wanted) ? wanted : stored.LastOrDefault();
    }
}

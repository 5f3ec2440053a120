namespace Starling.Runs.Studies.Execution;

/// <summary>Makes the study.json that is written before the first run.</summary>
internal static class StudyPlan
{
    /// <summary>Until the study ends, its arms keep the runs that they had.</summary>
    /// <param name="former">The study in the directory, or null.</param>
    public static StudyFile Create(IReadOnlyList<PlannedArm> arms, int seeds, Measure? measure, StudyFile? former)
    {
        var isSweep = arms[0].Setting != Setting.None;
        var study = new StudyFile
        {
            Format = former?.Format ?? StudyFile.NewestFormat,
            HasProjectPaths = arms.Any(StudyRules.HasProjectPath),
            Baseline = arms[0].Name,
            BaselineValue = isSweep && arms.All(arm => arm.Name == arms[0].Name) ? arms[0].Setting.Labels[0] : null,
            Measure = measure?.Name,
            DefaultMeasure = former?.DefaultMeasure,
            TuningSeeds = arms[0].TuningSeeds > 1 ? arms[0].TuningSeeds : null,
            Varied = isSweep ? [.. arms[0].Setting.Values.Keys] : null,
            Seeds = [.. Enumerable.Range(0, seeds).Select(i => arms[0].Experiment.Seed + (ulong)i)],
            Looks = former?.Looks ?? [],
            Arms = ListArms(arms, former),
        };
        return former is not null && ListRemoved(study, former) is [_, ..] removed ? study with { Removed = removed } : study;
    }

    private static StudyArm[] ListArms(IReadOnlyList<PlannedArm> arms, StudyFile? former)
    {
        var before = (former?.Arms ?? []).ToLookup(arm => (arm.Name, former!.SettingOf(arm)));
        return
        [
            .. from arm in arms
               let stored = before[(arm.Name, arm.Setting)].FirstOrDefault()
               select new StudyArm(arm.Name, arm.File, stored?.Runs ?? [])
               {
                   Setting = arm.Setting == Setting.None ? null : arm.Setting.Values,
                   UnusedKeys = arm.UnusedKeys.Count > 0 ? arm.UnusedKeys : null,
                   Experiment = StudyRules.HashOf(arm.Candidates),
                   Candidates = arm.Candidates.Count > 1 ? [.. arm.Distinct.Select(one => StudyRules.HashOf(one))] : null,
                   Rounds = arm.Experiment.Rounds,
                   Shared = arm.SharedKeys,
                   HasEarlierTuning = arm.HasEarlierTuning,
                   Search = stored?.Search,
               },
        ];
    }

    // An arm that returns stays in this list until it is in a table again. A value may be spelt differently, such as 1e-1 for 0.1.
    private static StudyArm[] ListRemoved(StudyFile study, StudyFile former)
    {
        var listed = study.Arms.Select(arm => (arm.Name, study.SettingOf(arm))).ToHashSet();
        var names = study.Arms.Select(arm => arm.Name).ToHashSet();
        var hashes = study.Arms.Where(arm => arm.UnusedKeys is null).Select(arm => (arm.Name, arm.Experiment)).ToHashSet();
        var kept = former.Arms.Where(arm => arm.UnusedKeys is null && hashes.Contains((arm.Name, arm.Experiment)))
            .Select(former.SettingOf).ToHashSet();
        var dropped = from arm in former.Arms
                      let setting = former.SettingOf(arm)
                      where arm.Runs.Count > 0 && !listed.Contains((arm.Name, setting))
                      where !(names.Contains(arm.Name) && kept.Contains(setting))
                      select arm;
        return [.. former.Removed ?? [], .. dropped];
    }
}

namespace Starling.Runs.Studies;

/// <summary>What must hold between the arms of a study.</summary>
internal static class StudyRules
{
    /// <summary>One fault for each group of arms that differ only in their names, or in keys that do not affect the result.</summary>
    public static IEnumerable<string> ErrorsOf(IReadOnlyList<PlannedArm> arms) =>
        from alike in arms.Where(arm => arm.Candidates.Count == 1).GroupBy(arm => TextOf(arm.Experiment))
        where alike.Count() > 1
        from same in alike.GroupBy(arm => string.Concat(new ResolvedFile(arm.Experiment).Inputs.Select(input => input.Hash())))
        where same.Count() > 1
        select $"{string.Join(", ", same.Select(arm => arm.File))}: these files describe the same experiment; remove "
            + $"{(same.Count() == 2 ? "one" : "all but one")}.";

    /// <summary>What will limit the conclusions of a study that can run.</summary>
    public static IEnumerable<string> WarningsOf(IReadOnlyList<PlannedArm> arms) =>
    [
        .. arms.Where(arm => arm.Candidates.Count > 1).SelectMany(Search.WarningsOf),
        .. from arm in arms
           where arm.Distinct.Count < arm.Candidates.Count
           select $"{arm.File}: several of the {arm.Candidates.Count} tuning candidates are the same experiment, so the choice is among "
               + $"{arm.Distinct.Count}.",
        .. OtherTests(arms),
    ];

    /// <summary>The reasons why these arms cannot resume the study in their directory, if there are any.</summary>
    /// <param name="arms">The arms.</param>
    /// <param name="former">The study.</param>
    /// <param name="folder">Its folder.</param>
    public static IEnumerable<string> ErrorsOf(IReadOnlyList<PlannedArm> arms, StudyFile former, string folder)
    {
        var remedy = $"choose another directory with --out, or delete {Path.Combine(folder, StudyFile.Name)} to start over (runs are kept)";
        if (former.Baseline != arms[0].Name)
        {
            yield return $"{folder}: the baseline of this study is {former.Baseline}, not {arms[0].Name}; list {former.Baseline} first, or "
                + $"{remedy}.";
        }

        var missing = former.Arms.Select(arm => arm.Name).Except(arms.Select(arm => arm.Name)).ToArray();
        if (missing.Length > 0)
            yield return $"{folder}: this study also has {string.Join(", ", missing)}, and arms cannot be removed; list all "
                + $"arms, or {remedy}.";
        foreach (var (arm, before) in arms.Join(former.Arms, arm => arm.Name, before => before.Name, (arm, before) => (arm, before)))
        {
            if (before.Experiment is { } hash && hash != HashOf(arm))
                yield return $"{arm.File}: the study already has an arm of this name with different settings or tuning values; {remedy}.";
        }

        foreach (var fault in former.ChangesIn(folder))
            yield return fault;
    }

    /// <summary>SHA-256 of all that an arm may run, but for the seed, lower-case hexadecimal.</summary>
    public static string HashOf(PlannedArm arm) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(
        string.Join('\n', arm.Candidates.Select(one => TextOf(one.Experiment))))));

    private static string TextOf(Experiment experiment) =>
        new ResolvedFile(experiment with { Name = "arm", Seed = 1, Parallelism = 1, MaxMemory = null }).Text;

    private static IEnumerable<string> OtherTests(IReadOnlyList<PlannedArm> arms)
    {
        var seed = arms[0].Experiment.Seed;
        var tests = arms.Select(arm => arm.Experiment)
            .Select(experiment => experiment with { Seed = seed, Data = experiment.Data with { Normalise = null, Sha256 = null } })
            .Select(experiment => ExperimentSetup.LoadData(experiment).Test?.Sha256).ToArray();
        return arms.Zip(tests).Where(arm => arm.Second != tests[0])
            .Select(arm => $"{arm.First.File}: data: the test set differs from that of {arms[0].File}, so they will not be compared; "
                + "use the same one in both.");
    }
}

namespace Starling.Runs.Studies.Records;

/// <summary>
/// Says why the table of a study may mix results from different inputs. The warnings are printed with the table, and are not stored in it,
/// so that stored tables still verify.
/// </summary>
internal static class InputWarnings
{
    private const int MaxPerArm = 3;

    /// <summary>Returns one sentence for each finding.</summary>
    /// <param name="opened">What the plug-in of the study's command has read, or null for another command.</param>
    public static IReadOnlyList<string> Collect(IReadOnlyList<Arm> arms, OpenedFiles? opened = null)
    {
        var mixed = arms.SelectMany(ListMixedInputs).Union(opened?.ListMixed() ?? []);
        return
        [
            .. mixed.Select(name =>
                $"{name} changed while the study ran, so this table may mix its versions; run the study's command again to repair it."),
            .. arms.GroupBy(arm => arm.Name).SelectMany(same => ListRecorded(same.Key, same.SelectMany(arm => arm.Runs))),
        ];
    }

    /// <summary>Returns the warnings that the runs of an arm have in their manifests.</summary>
    public static IEnumerable<string> ListRecorded(string arm, IEnumerable<ScoredRun> runs) =>
        runs.SelectMany(run => run.Manifest.Inputs?.Warnings ?? []).Distinct().Take(MaxPerArm).Select(warning => $"{arm}: {warning}");

    // A run whose manifest has a warning explains itself.
    private static IEnumerable<string> ListMixedInputs(Arm arm)
    {
        RunInputs[] inputs = [.. arm.Runs.Where(run => run.Manifest.Inputs?.Warnings is null).Select(run => run.Inputs)];
        var withinRuns = inputs.Where(run => run.CallsPlugIn).SelectMany(run => run.Entries)
            .Where(entry => entry is { Kind: InputKind.OpenedFile, Hash: OpenedFiles.Mixed });
        return RunVersions.ListDifferences(inputs).Concat(withinRuns).Select(input => input.Label);
    }
}

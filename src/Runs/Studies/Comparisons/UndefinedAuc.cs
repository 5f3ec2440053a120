namespace Starling.Runs.Studies.Comparisons;

/// <summary>How a study treats runs without an AUC. The seed decides the test set, so all arms leave out the same seeds.</summary>
internal static class UndefinedAuc
{
    private const string Column = "auc";

    /// <summary>Whether the measure is the AUC, and a run that requested it has none.</summary>
    public static bool Affects(ScoredRun run, Measure? measure)
    {
        if (measure?.Metric.GlobalColumn != Column || run.IsDiverged)
            return false;
        return run.Requests(Column) && HasOnlyZeros(run) && run.ValuesOf(Column) is [.., null];
    }

    /// <summary>Returns the seeds with which a measure is undefined in some arm, in ascending order.</summary>
    public static ulong[] ListSeeds(IEnumerable<Arm> arms, Measure? measure) => FindSeeds(arms, run => Affects(run, measure));

    /// <summary>Returns the arms without the seeds of <see cref="ListSeeds"/>.</summary>
    /// <exception cref="InputException">That would leave an arm without runs.</exception>
    public static IReadOnlyList<Arm> RemoveSeeds(IReadOnlyList<Arm> arms, Measure? measure)
    {
        var seeds = ListSeeds(arms, measure);
        if (seeds.Length == 0)
            return arms;
        Arm[] kept = [.. arms.Select(arm => arm with { Runs = [.. arm.Runs.ExceptBy(seeds, run => run.Seed)], SeedsWithoutAuc = seeds })];
        return Array.TrueForAll(kept, arm => arm.Runs.Count > 0) ? kept : throw new InputException(
            $"--measure auc: no seed is left to compare. {Explain(seeds)}. Use a larger test set, more seeds or another --measure.");
    }

    /// <exception cref="InputException">No tuning run has a result, because the AUC is undefined.</exception>
    public static void RequireInTrials(IReadOnlyList<ScoredRun> trials, Measure? measure)
    {
        if (trials.Any(run => Affects(run, measure)) && trials.All(run => run.IsDiverged || Affects(run, measure)))
        {
            throw new InputException($"--measure auc: {trials[0].Manifest.Name} cannot be tuned by the AUC, because its validation set "
                + "has only one class. Use another seed, or --measure test_loss.");
        }
    }

    /// <summary>Names the seeds that a table leaves out, and those whose stored AUC may stand for an undefined one.</summary>
    public static IEnumerable<string> Describe(IReadOnlyList<Arm> arms)
    {
        if (arms[0].SeedsWithoutAuc is [_, ..] removed)
            yield return $"{Explain(removed)}. All arms are scored on the other seeds.";
        if (ListSeeds(arms, Measure.Parse(Column)) is [_, ..] undefined)
            yield return $"{Explain(undefined)}. The mean AUC leaves out such seeds.";

        // A model that ranks every pair wrongly has the same record, so these runs still count.
        if (FindSeeds(arms, run => HasOnlyZeros(run) && run.ValuesOf(Column) is [.., 0]) is [_, ..] zeros)
        {
            var seeds = SiteTraining.NameSeeds(zeros);
            yield return $"The AUC is 0 in every round with {seeds}, which lowers its mean. Earlier versions recorded 0 for a "
                + "test set with one class. If that applies, delete those run directories, and repeat the command that made them.";
        }
    }

    // A resumed run may have zeros in its first rounds, and no value afterwards.
    private static bool HasOnlyZeros(ScoredRun run) => Array.TrueForAll(run.ValuesOf(Column), value => value is null or 0);

    private static ulong[] FindSeeds(IEnumerable<Arm> arms, Func<ScoredRun, bool> matches) =>
        [.. arms.SelectMany(arm => arm.Runs).Where(matches).Select(run => run.Seed).Distinct().Order()];

    private static string Explain(IReadOnlyList<ulong> seeds) =>
        $"The AUC is undefined with {SiteTraining.NameSeeds(seeds)}, because it needs test samples of two classes";
}

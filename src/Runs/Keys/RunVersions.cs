namespace Starling.Runs.Keys;

/// <summary>Tells apart runs that have the same keys, but different code or data.</summary>
internal static class RunVersions
{
    /// <summary>Lists the inputs that any two runs have in different versions, apart from their keys and machines.</summary>
    public static IReadOnlyList<RunInput> ListDifferences(IReadOnlyList<RunInputs> runs)
    {
        // Most runs have the same files, so few of them stand for all.
        var acrossSeeds = CompareAll([.. runs.DistinctBy(DescribeFiles)]);
        var withinSeeds = runs.GroupBy(run => run.Seed).SelectMany(same => CompareAll([.. same.DistinctBy(DescribeAll)]));
        return [.. acrossSeeds.Concat(withinSeeds).DistinctBy(input => (input.Kind, input.Name)).OrderBy(input => input.Kind)];
    }

    /// <summary>Divides runs of one experiment into its versions. Both keep the order of the runs.</summary>
    /// <param name="getInputs">Returns a run's inputs.</param>
    /// <param name="getId">Returns a text by which runs sort from the oldest to the newest.</param>
    public static IReadOnlyList<T[]> Split<T>(IReadOnlyList<T> runs, Func<T, RunInputs> getInputs, Func<T, string> getId)
    {
        RunInputs[] inputs = [.. runs.Select(getInputs)];
        if (ListDifferences(inputs).Count == 0)
            return [[.. runs]];

        // A named file may belong to a seed, as a pretrained model does. It makes a version if one seed has two, or if it is the data.
        var ofSeeds = inputs.GroupBy(run => run.Seed).ToDictionary(same => same.Key, same => ListDifferences([.. same]));
        var ambiguous = ofSeeds.Values.SelectMany(found => found).Select(input => input.Name).ToHashSet();
        ambiguous.UnionWith(inputs[0].ListDataFiles());

        // The seeds that have several versions establish them, and the other runs join the one that they resemble most.
        var order = Enumerable.Range(0, runs.Count)
            .OrderBy(i => ofSeeds[inputs[i].Seed].Count == 0).ThenByDescending(i => getId(runs[i]), StringComparer.Ordinal);
        List<List<int>> versions = [];
        foreach (var i in order)
        {
            var fitting = versions.Where(version => version.TrueForAll(other => AreSameVersion(inputs[i], inputs[other], ambiguous)));
            if (fitting.MaxBy(version => CountEqual(inputs[i], inputs[version[0]])) is { } closest)
                closest.Add(i);
            else
                versions.Add([i]);
        }

        return [.. versions.OrderBy(version => version.Min()).Select(version => version.Order().Select(i => runs[i]).ToArray())];
    }

    private static bool AreSameVersion(RunInputs one, RunInputs other, HashSet<string> ambiguous) =>
        Compare(one, other).All(change => change.Kind == InputKind.NamedFile && !ambiguous.Contains(change.Name));

    private static int CountEqual(RunInputs one, RunInputs other) => one.Entries.Count(entry => other.FindHash(entry) == entry.Hash);

    private static IEnumerable<RunInput> CompareAll(RunInputs[] runs) =>
        runs.Index().SelectMany(one => runs.Skip(one.Index + 1).SelectMany(other => Compare(one.Item, other)));

    /// <summary>Lists the inputs in which two runs differ, apart from their keys and machines.</summary>
    public static IEnumerable<RunInput> Compare(RunInputs one, RunInputs other) =>
        one.ListChanges(other).Where(change => change is { IsOfMachine: false, Kind: not InputKind.Keys });

    private static string DescribeFiles(RunInputs run) => Describe(run, run.Entries.Where(entry => !entry.DependsOnSeed));

    private static string DescribeAll(RunInputs run) => Describe(run, run.Entries);

    private static string Describe(RunInputs run, IEnumerable<RunInput> entries) =>
        $"{run.CallsPlugIn} {string.Join('\n', entries.Select(entry => $"{entry.Name} {entry.Hash}"))}";
}

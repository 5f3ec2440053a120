namespace Starling.Runs.Reuse;

/// <summary>The files that mark runs whose round 1 a study could not reproduce. Each contains the name of the run's cell.</summary>
internal static class FirstRoundMarks
{
    /// <summary>The subdirectory of a study that holds the tuning runs.</summary>
    public const string TrialFolder = "tuning";

    private const string Name = "round-1-differs.txt";
    private const int MaxBytes = 4096;

    public static void Add(StoredRun run, string cell) => AtomicFile.Write(run.Folder.In(Name), $"{cell}\n");

    /// <summary>Removes a cell's marks from the runs with the same files as one of its runs. Returns whether it had any.</summary>
    public static bool Remove(string study, StoredRun run, string cell)
    {
        var marks = ListMarks(study, run.Manifest.Name, [run.Inputs]).Where(mark => mark.Cell == cell).ToList();
        marks.ForEach(mark => File.Delete(mark.Run.Folder.In(Name)));
        return marks.Count > 0;
    }

    /// <summary>Returns a warning if an arm has marked runs, and otherwise null. Runs of other code do not count.</summary>
    /// <param name="name">The name of the arm's experiment, and so of its directories.</param>
    /// <param name="used">The inputs of the arm's runs that the study uses.</param>
    public static string? Describe(string study, string name, IReadOnlyList<RunInputs> used)
    {
        string[] cells = [.. ListMarks(study, name, used).Select(mark => mark.Cell).Distinct()];
        if (cells.Length == 0)
            return null;
        var affected = TextLayout.ShortenList(cells, maxShown: 1);
        return $"{affected}: round 1 no longer gives the stored result, so the table may mix old and new results. Your code reads "
            + "something that has changed, such as a database or an environment variable, or it is not repeatable. To train this arm "
            + $"again, delete {string.Join(" and ", ListArmFolders(study, name))}, and run the study's command again.";
    }

    private static IEnumerable<string> ListArmFolders(string study, string name) =>
        new[] { Path.Combine(study, name), Path.Combine(study, TrialFolder, name) }.Where(Directory.Exists);

    private static IEnumerable<(StoredRun Run, string Cell)> ListMarks(string study, string name, IReadOnlyList<RunInputs> used)
    {
        foreach (var path in ListArmFolders(study, name).SelectMany(Directory.GetDirectories).Order(StringComparer.Ordinal))
        {
            var mark = new FileInfo(Path.Combine(path, Name));
            if (mark is not { Exists: true, LinkTarget: null, Length: > 0 and < MaxBytes } || StoredRun.Read(new(path)) is not { } run)
                continue;
            if (used.Any(inputs => !run.Inputs.ListChanges(inputs).Any(change => change.IsFile)))
                yield return (run, SharedFile.ReadAllText(mark.FullName).Trim());
        }
    }
}

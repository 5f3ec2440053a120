namespace Starling.Client.Commands;

/// <summary>What <c>starling run</c> does with <c>--seeds</c>: every file with every seed, then a table and a figure.</summary>
internal sealed class StudyCommand(Terminal terminal, Displays displays, Catalogue catalogue)
{
    /// <summary>Runs the study, or what is missing of it.</summary>
    /// <param name="paths">Experiment files, the baseline first.</param>
    /// <param name="sets">Assignments, the same for all.</param>
    /// <param name="search">Values among which the best are chosen first, for all files: <c>KEY=A,B,…</c>.</param>
    /// <param name="seeds">Number of seeds.</param>
    /// <param name="folder">Its folder.</param>
    /// <param name="server">Runs it; null: this process does.</param>
    public async Task ExecuteAsync(
        ParseResult parsed, string[] paths, string[] sets, string[] search, int seeds, string folder, ServerConnection? server,
        CancellationToken cancellation)
    {
        SearchedKey[] keys = [.. search.Select(SearchedKey.Parse).Select(key => AsMeant(key, paths[0], sets))];
        var study = await Task.Run(() => Plan(LoadArms(paths, sets, keys)), cancellation);
        foreach (var warning in study.Warnings)
            terminal.Error.WriteLine($"warning: {warning}");
        var isSilent = displays.IsQuiet(parsed) || displays.IsJson(parsed);
        StudyTable table;
        using (var display = new StudyDisplay(terminal, study))
        {
            if (!isSilent)
                display.Started();
            try
            {
                table = await study.RunAsync(Ended, cancellation);
            }
            catch (OperationCanceledException)
            {
                terminal.Error.WriteLine("Run the same command again to resume the study. Completed work is kept.");
                throw;
            }

            void Ended(StudyStep step)
            {
                if (displays.IsJson(parsed))
                    JsonLines.Write(terminal, new { Event = "finished", step.Run.Arm, step.Run.Experiment.Seed, step.IsTrial });
                else if (!isSilent)
                    display.Ended(step);
            }
        }

        if (displays.IsQuiet(parsed))
            terminal.Out.WriteLine(folder);
        else if (displays.IsJson(parsed))
            JsonLines.Write(terminal, Json(table));
        else
            terminal.Out.WriteLine($"\n{table}\ntable and figure: {folder}");

        Study Plan(PlannedArm[] arms)
        {
            var outputs = StudyPackage.Results.Append(StudyFile.Name).Append(StudyPackage.Name).Select(name => Path.Combine(folder, name));
            foreach (var (path, arm) in paths.Zip(arms))
                InputGuard.For(path, arm.Experiment).Check("--out", outputs);
            return new(folder, arms, seeds, ServedBy(terminal, server));
        }
    }

    /// <summary>Runs experiments on a server; null without one: this process does.</summary>
    public static RunOne? ServedBy(Terminal terminal, ServerConnection? server) =>
        server is null ? null : new RemoteRuns(terminal, server).Run;

    /// <summary>The lines of <c>--json</c>, one for each arm.</summary>
    public static IEnumerable<object> Json(StudyTable table) => table.Comparison.Rows.Select((row, i) => Json(
        row, table.Comparison, [.. table.Differences.Where(key => key.Values[i] != key.Values[0]).Select(key => key.Name)]));

    private static object Json(ArmRow row, ArmComparison comparison, string[] differsIn) => new
    {
        Event = "compared",
        Arm = row.Name,
        row.Seeds,
        row.Diverged,
        Measure = comparison.Measure.Column,
        Result = row.Mean,
        Deviation = row.Results is null ? (double?)null : row.Deviation,
        Difference = row.Difference?.Mean,
        row.Difference?.Low,
        row.Difference?.High,
        row.Verdict,
        comparison.Target,
        RoundsToTarget = double.IsFinite(row.RoundsToTarget) ? row.RoundsToTarget : (double?)null,
        row.Bytes,
        row.Gradients,
        Reason = row.Obstacle?.Explanation,
        DiffersIn = differsIn,
    };

    // KEY=[A,B] is one value if the key takes that list, and otherwise two.
    private SearchedKey AsMeant(SearchedKey key, string path, string[] sets)
    {
        if (key.Unwrapped is not { } unwrapped)
            return key;
        try
        {
            _ = ExperimentFile.Load(path, [.. sets, SearchedKey.Ignored, $"{key.Key}={key.Values[0]}"], catalogue);
            return key;
        }
        catch (InputException e)
        {
            return e.Faults.Any(fault => fault.StartsWith($"--set {key.Key}=", StringComparison.Ordinal)) ? unwrapped : key;
        }
    }

    private PlannedArm[] LoadArms(string[] paths, string[] sets, SearchedKey[] search)
    {
        var (arms, faults, recent) = (new List<PlannedArm>(), new List<string>(), new RecentSource());
        foreach (var path in paths)
        {
            try
            {
                var values = SearchedKey.Combinations([.. ExperimentFile.LoadSearch(path), .. search]);
                var triesSeeds = values.DistinctBy(one => one.GetValueOrDefault("seed")).Count() > 1;
                var candidates = values.Select((one, i) => Load(path, sets, one, triesSeeds, recent, loadsData: i == 0));
                arms.Add(new(NameOf(path, paths), Path.GetFileName(path), [.. candidates])
                {
                    Untuned = Untuned(path, sets, values[0].Keys),
                });
            }
            catch (InputException e)
            {
                faults.AddRange(e.Faults.Select(fault => SearchedKey.Named(fault, search)));
            }
        }

        return faults.Count == 0 ? [.. arms] : throw new InputException([.. faults.Distinct()]);
    }

    // The data of the first candidate are checked now, so that no fault of the last file appears hours later.
    private Candidate Load(
        string path, string[] sets, IReadOnlyDictionary<string, string> values, bool triesSeeds, RecentSource recent, bool loadsData)
    {
        // A tuned seed would move the seeds that the study reports.
        var tuned = values.Where(value => value.Key != "seed" || !triesSeeds).Select(value => $"{value.Key}={value.Value}");
        string[] assignments = [.. sets, SearchedKey.Ignored, .. tuned];
        var file = CheckedFile.Load("run", [path], assignments, catalogue, loadsData ? recent : null).Single();
        return new(values, file.Experiment with { Recent = recent });
    }

    // Null if no key is tuned, or if the file is valid only with the tuned values.
    private Experiment? Untuned(string path, string[] sets, IEnumerable<string> tuned)
    {
        try
        {
            return tuned.Any() ? ExperimentFile.Load(path, [.. sets, SearchedKey.Ignored], catalogue) : null;
        }
        catch (InputException)
        {
            return null;
        }
    }

    // Files of the same name get their folders before it.
    private static string NameOf(string path, string[] paths)
    {
        var name = Path.GetFileNameWithoutExtension(path);
        return paths.Count(other => Path.GetFileNameWithoutExtension(other) == name) == 1 ? name
            : Path.ChangeExtension(path, null).Replace('\\', '/');
    }
}

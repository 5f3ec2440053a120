namespace Starling.Runs.Studies.Execution;

/// <summary>
/// Repeats round 1 of the stored runs that a study would keep. That reveals inputs that no record has, such as a database or an
/// environment variable. If two repetitions agree with each other but not with the run, its arm is trained again.
/// </summary>
/// <param name="catalogue">The study's components.</param>
/// <param name="time">Measures the time limits.</param>
internal sealed class FirstRoundCheck(Catalogue catalogue, TimeProvider time)
{
    // After this time, only one cell of each remaining arm is checked. A command that trains nothing should end quickly.
    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(1), _limitWithoutTraining = TimeSpan.FromSeconds(2);

    private readonly List<string> _notes = [];

    /// <summary>What could not be checked, one sentence each.</summary>
    public IReadOnlyList<string> Notes => _notes;

    /// <summary>Checks the oldest suitable run of each cell, and returns whether it has marked any run as outdated.</summary>
    /// <param name="study">The study's directory.</param>
    /// <param name="needs">What its runs need, including the tuning runs.</param>
    public bool MarkOutdated(string study, IReadOnlyList<RunNeed> needs, CancellationToken cancellation)
    {
        RunNeed[] oldest = [.. needs.Where(IsSuitable).GroupBy(need => need.Cell).Select(FindOldest)];
        if (oldest.Length == 0)
            return false;

        // The user's code may keep state in a worker, which must not reach the study's runs.
        using var workers = catalogue.Program?.Workers?.CreateSeparate();
        var limit = needs.All(need => need.Action == RunAction.Keep) ? _limitWithoutTraining : _limit;
        var start = time.GetTimestamp();
        StoredRun[] stored = [.. new KnownRuns(study).All, .. new KnownRuns(Path.Combine(study, Study.TrialFolder)).All];
        var outdated = new HashSet<string>();
        foreach (var arm in oldest.GroupBy(need => need.Arm))
        {
            var cells = arm.Where((_, i) => i == 0 || time.GetElapsedTime(start) < limit);
            var outcome = cells.Select(need => Check(need, workers, cancellation)).FirstOrDefault(one => one != Outcome.Agrees);
            if (outcome == Outcome.Changed)
                outdated.UnionWith(arm.Select(need => need.Stored!.Manifest.Name));
        }

        foreach (var run in stored.Where(run => outdated.Contains(run.Manifest.Name)))
            run.MarkOutdated();
        return outdated.Count > 0;
    }

    // The name of a run directory begins with its time, and ends with a hash.
    private static RunNeed FindOldest(IEnumerable<RunNeed> needs) =>
        needs.OrderBy(need => string.Concat(Path.GetFileName(need.Stored!.Folder.Path).Split('-').Take(2)), StringComparer.Ordinal).First();

    // Another machine may round differently, and a repetition would overwrite the files that Python code has saved.
    private bool IsSuitable(RunNeed need)
    {
        if (need.Stored is not { Manifest: { Inputs: { } inputs, MixedKernels: false } } run)
            return false;
        var callsUserCode = catalogue.Program?.Workers is null
            ? inputs.CallsPlugIn || inputs.Assemblies is not null
            : inputs is { CallsPlugIn: true, WroteFiles: false } && inputs.Python == catalogue.Program.PythonSignature;
        var hasRound = (run.HasEnded && run.Manifest.Rounds > 0) || run.HasCheckpoint;
        return callsUserCode && hasRound && Configuration.Of(run.Text).Contains(("device", "cpu"));
    }

    private Outcome Check(RunNeed need, IPlugInWorkers? workers, CancellationToken cancellation)
    {
        var folder = need.Stored!.Folder;
        try
        {
            var hash = Repeat(workers);
            if (hash == MetricsCsv.Read(folder.Metrics)[0].StateHash)
                return Outcome.Agrees;

            // New workers also reveal a value that is drawn when the code is imported.
            using var others = catalogue.Program?.Workers?.CreateSeparate();
            if (hash == Repeat(others))
                return Outcome.Changed;
            _notes.Add(
                $"{need.Arm}: round 1 gives another result each time, so a changed input may go unnoticed. Its stored runs are kept; draw "
                + "only from the global random generators.");
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            var cause = e.Message.Split('\n')[0].TrimEnd('.');
            _notes.Add($"{need.Cell}: round 1 of a stored run could not be repeated, so a changed input may go unnoticed: {cause}.");
        }

        return Outcome.Unknown;

        string? Repeat(IPlugInWorkers? own) =>
            new RunRepetition(folder.Path, "run", own?.OpenCatalogue(cancellation) ?? catalogue).HashFirstRound(cancellation);
    }

    private enum Outcome
    {
        Agrees,
        Changed,
        Unknown,
    }
}

namespace Starling.Runs.Studies.Execution;

/// <summary>
/// Repeats round 1 of stored runs before a study adds to them. That reveals inputs that no record has, such as a database or an
/// environment variable. A run that differs is marked with a file, and is not replaced, because its code may just not be repeatable.
/// </summary>
/// <param name="program">The study's Python plug-in.</param>
/// <param name="time">Measures <see cref="TimeLimit"/>.</param>
internal sealed class FirstRoundCheck(ProgramSource program, TimeProvider time)
{
    private readonly List<string> _notes = [];

    /// <summary>After this time, only one cell of each remaining arm is checked.</summary>
    public static TimeSpan TimeLimit { get; } = TimeSpan.FromMinutes(1);

    /// <summary>What could not be checked, and what agrees again; one sentence each.</summary>
    public IReadOnlyList<string> Notes => _notes;

    /// <summary>Checks the oldest suitable run of each cell.</summary>
    /// <param name="study">The study's directory.</param>
    /// <param name="needs">What its runs need, including the tuning runs.</param>
    public void Run(string study, IReadOnlyList<RunNeed> needs, CancellationToken cancellation)
    {
        RunNeed[] oldest = [.. needs.Where(IsSuitable).GroupBy(need => need.Cell).Select(FindOldest)];
        if (oldest.Length == 0)
            return;

        // The user's code may keep state in a worker, which must not reach the study's runs.
        using var workers = program.Workers!.CreateSeparate();
        var start = time.GetTimestamp();
        var checkedArms = new HashSet<string>();
        foreach (var need in oldest)
        {
            var isFirstOfArm = checkedArms.Add(need.Arm);
            if (isFirstOfArm || time.GetElapsedTime(start) < TimeLimit)
                CheckRun(study, need, workers, cancellation);
        }
    }

    // The name of a run directory begins with its time, and ends with a hash.
    private static RunNeed FindOldest(IEnumerable<RunNeed> needs) =>
        needs.OrderBy(need => string.Concat(Path.GetFileName(need.Stored!.Folder.Path).Split('-').Take(2)), StringComparer.Ordinal).First();

    // Another machine may round differently, and a repetition would overwrite the files that the user's code has saved.
    private bool IsSuitable(RunNeed need)
    {
        if (need.Stored is not { Manifest: { Inputs: { CallsPlugIn: true, WroteFiles: false } inputs, MixedKernels: false } } run)
            return false;
        var isOnCpu = Configuration.Of(run.Text).Contains(("device", "cpu"));
        var hasRound = (run.HasEnded && run.Manifest.Rounds > 0) || run.HasCheckpoint;
        return inputs.Python == program.PythonSignature && isOnCpu && hasRound;
    }

    private void CheckRun(string study, RunNeed need, IPlugInWorkers workers, CancellationToken cancellation)
    {
        var run = need.Stored!;
        bool agrees;
        try
        {
            agrees = new RunRepetition(run.Folder.Path, "run", workers.OpenCatalogue(cancellation)).RepeatsFirstRound(cancellation);
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            var cause = e.Message.Split('\n')[0].TrimEnd('.');
            _notes.Add($"{need.Cell}: round 1 of a stored run could not be repeated, so a changed input may go unnoticed: {cause}.");
            return;
        }

        if (!agrees)
        {
            FirstRoundMarks.Add(run, need.Cell);
        }
        else if (FirstRoundMarks.Remove(study, run, need.Cell))
        {
            _notes.Add(
                $"{need.Cell}: round 1 gives the stored result again. Runs that were added while it did not may still differ; "
                + "`starling verify` on the study checks them.");
        }
    }
}

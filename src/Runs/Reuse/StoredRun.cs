namespace Starling.Runs.Reuse;

/// <summary>A run directory that a study might reuse.</summary>
internal sealed class StoredRun(RunFolder folder, Manifest manifest)
{
    private const string OutdatedMark = "outdated.txt";

    public RunFolder Folder => folder;

    /// <summary>Whether a study has found that the user's code now reads something else, although no record shows it.</summary>
    public bool IsOutdated => File.Exists(folder.In(OutdatedMark));

    public Manifest Manifest => manifest;

    public bool IsComplete => manifest.Hashes.Final is not null;

    public bool HasEnded => manifest.Status is "complete" or "diverged";

    public bool HasCheckpoint => File.Exists(folder.Checkpoint);

    /// <summary>The value of <c>rounds</c>, which a run that stopped early has not reached.</summary>
    public int PlannedRounds =>
        int.TryParse(Configuration.ReadKeys(Text).GetValueOrDefault("rounds"), CultureInfo.InvariantCulture, out var rounds)
            ? rounds
            : manifest.Rounds;

    /// <summary>See <see cref="ComputeFamily"/>.</summary>
    public string Family => field ??= ComputeFamily(Text);

    public RunInputs Inputs => field ??= RunInputs.Read(folder, manifest, Text);

    /// <summary>The resolved experiment file.</summary>
    public string Text => field ??= File.ReadAllText(folder.Experiment);

    /// <summary>Reads a run. Returns null if it lacks its files, as it does while it is created or if its process was killed.</summary>
    public static StoredRun? Read(RunFolder folder)
    {
        if (RunFolder.Lacks(folder.Manifest) || RunFolder.Lacks(folder.Experiment))
            return null;
        var run = new StoredRun(folder, Manifest.Read(folder.Manifest));
        return run.HasEnded && RunFolder.Lacks(folder.Metrics) ? null : run;
    }

    /// <summary>Hashes the keys of a resolved file that stay the same when a study replaces a run.</summary>
    public static string ComputeFamily(string text) =>
        Configuration.GroupOf(Configuration.ReadKeys(text).Where(key => key.Key is not ("rounds" or "model.cpu_backend" or "corrections")));

    public void MarkOutdated() =>
        AtomicFile.Write(folder.In(OutdatedMark), "Round 1 of this arm gave another result later, so its study no longer uses this run.\n");

    public bool HasKernelsOf(RunSetup setup) => manifest.KernelSignature == setup.Kernels;

    /// <summary>Lists the input files of an experiment whose copies the run lacks, so that it could not be verified.</summary>
    public IEnumerable<string> ListMissingCopies(RunSetup setup) =>
        setup.File.Inputs.Select(input => input.Name).Where(name => !File.Exists(Path.Combine(folder.Inputs, name)));

    /// <summary>Whether an experiment differs from this one only by having more rounds.</summary>
    public bool IsShorterThan(RunSetup setup) =>
        ResolvedFile.IsOf(setup.File.HashWithoutRounds, Text) && PlannedRounds < setup.Experiment.Rounds;

    /// <summary>Lists the keys in which an experiment differs from this one, other than those that limit its resources.</summary>
    public IEnumerable<(string Key, string Before, string Now)> ListChangedKeys(RunSetup setup)
    {
        var before = Configuration.ReadKeys(Text);
        var now = Configuration.ReadKeys(setup.File.Text);
        return Configuration.Differing([before, now]).Where(key => key is not ("parallelism" or "max_memory"))
            .Select(key => (key, Configuration.ValueOf(key, before), Configuration.ValueOf(key, now)));
    }
}

namespace Starling.Runs.Studies;

/// <summary>The runs that a folder has already, by what they ran.</summary>
internal sealed class KnownRuns
{
    private readonly Dictionary<string, Manifest> _runs = [];

    /// <summary>Looks through a folder of run directories, DIRECTORY/NAME/ID; it may be missing.</summary>
    public KnownRuns(string directory)
    {
        if (!Directory.Exists(directory))
            return;
        foreach (var path in Directory.EnumerateDirectories(directory).SelectMany(Directory.EnumerateDirectories).Order())
        {
            // A process that was killed may have left a directory without its files.
            var folder = new RunFolder(path);
            if (!RunFolder.Lacks(folder.Manifest) && !RunFolder.Lacks(folder.Experiment))
                Add(path);
        }
    }

    /// <summary>Number of run directories.</summary>
    public int Count => _runs.Count;

    /// <summary>Adds a run directory, or reads it anew.</summary>
    public void Add(string path) => _runs[Path.GetFullPath(path)] = Manifest.Read(new RunFolder(path).Manifest);

    /// <summary>The run of an experiment, a complete one before others; null where there is none.</summary>
    public RunFolder? Find(RunSetup setup) => Find(setup, setup.File.Hash, manifest => manifest.KernelSignature == setup.Kernels);

    /// <summary>The complete run of an experiment, whatever kernels computed it; null where there is none.</summary>
    public RunFolder? FindComplete(RunSetup setup) => new[] { setup.File.Hash, setup.File.HashWithoutBackend }.Distinct()
        .Select(hash => Find(setup, hash, manifest => manifest.Hashes.Final is not null)).FirstOrDefault(run => run is not null);

    // A server records no plug-in for an experiment that needs none. The file of a translated module has the hash of its code.
    private static bool HasSameCode(Manifest run, RunSetup setup) =>
        run.Program is null ? !setup.File.NeedsProgram : run.Program.Sha256 == setup.Experiment.Catalogue.Program?.Sha256;

    // The hash of an experiment has the names of its files alone: links or first parameters may have changed under them.
    private RunFolder? Find(RunSetup setup, string hash, Func<Manifest, bool> fits) => _runs
        .Where(run => run.Value.Hashes.Experiment == hash && HasSameCode(run.Value, setup) && fits(run.Value))
        .Where(run => !Heterogeneity.HasOtherGap(run.Value, setup))
        .OrderBy(run => run.Value.Hashes.Final is null).ThenByDescending(run => run.Key, StringComparer.Ordinal)
        .Select(run => new RunFolder(run.Key))
        .Where(folder => setup.File.Program is not { Imported: { } imported } program || imported.MatchRecorded(folder.Inputs, program))
        .FirstOrDefault(folder => setup.File.Inputs.All(input => IsIn(folder, input)));

    private static bool IsIn(RunFolder folder, ResolvedInput input) =>
        new ResolvedInput(input.Name, Path.Combine(folder.Inputs, input.Name)) is var copy
        && File.Exists(copy.Path) && copy.Hash() == input.Hash();
}

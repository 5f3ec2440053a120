using System.Text.Json.Serialization;

namespace Starling.Experiments.RunDirectory;

/// <summary>The field <c>inputs</c> of a manifest. <see cref="RunInputs"/> combines it with the other fields.</summary>
internal sealed record ManifestInputs
{
    /// <summary>The SHA-256 of each file that the experiment names, by its name in the <c>inputs</c> directory.</summary>
    public IReadOnlyDictionary<string, string> Files { get; init; } = new Dictionary<string, string>();

    /// <summary>The modules of a Python plug-in that the experiment uses, by their names in that directory.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, ModuleVersion>? Modules { get; init; }

    /// <summary>The SHA-256 of a translated module's nodes and loss, or null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? LayerGraph { get; init; }

    /// <summary>The SHA-256 of its constants and saved buffers, or null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Constants { get; init; }

    /// <inheritdoc cref="ResolvedFile.NeedsProgram"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool NeedsPlugIn { get; init; }

    /// <summary>Whether the plug-in's code runs in the rounds. If it does not, only what it computed during set-up counts.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool CallsPlugIn { get; init; }

    /// <summary>
    /// The <see cref="ProgramSource.PythonSignature"/> if Python computes a part of a round, or <c>mixed</c> if several did. Null
    /// otherwise, and if an earlier version started the run.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Python { get; init; }

    /// <summary>Whether a Python plug-in has written a file. Null if that is not known, as on a server.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? WroteFiles { get; init; }

    /// <summary>The times that the run was resumed with other inputs, oldest first, or null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ManifestEdit>? Edits { get; init; }

    /// <summary>Why the run may mix versions of its inputs, one sentence each, or null. The observations have them too.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Warnings { get; init; }

    /// <summary>Describes the inputs of a loaded experiment, as far as its workers have reported them.</summary>
    public static ManifestInputs From(RunSetup setup)
    {
        var program = setup.File.Program;
        var graph = setup.Architecture.Graph?.ComputeHashes();
        var callsPlugIn = IsPlugInCalled(setup);
        return new()
        {
            Files = setup.File.HashNamedFiles(),
            Modules = program?.Imported?.CreateRecord(program),
            LayerGraph = graph?.Nodes,
            Constants = graph?.Constants,
            NeedsPlugIn = setup.File.NeedsProgram,
            CallsPlugIn = callsPlugIn,
            Python = callsPlugIn ? program!.PythonSignature : null,
            WroteFiles = program?.Opened?.HasWritten,
        };
    }

    /// <summary>Describes the inputs of a run that an earlier version made, from its copies.</summary>
    /// <param name="program">The plug-in in its manifest.</param>
    /// <param name="maxBytes">Larger files are left out.</param>
    public static ManifestInputs FromCopies(RunFolder folder, ManifestProgram? program, long maxBytes = long.MaxValue)
    {
        var files = new SortedDictionary<string, string>(StringComparer.Ordinal);
        var modules = new SortedDictionary<string, ModuleVersion>(StringComparer.Ordinal);
        (string Nodes, string Constants)? graph = null;
        foreach (var copy in ListCopies(folder).Where(copy => copy.Length <= maxBytes))
        {
            var name = Path.GetRelativePath(folder.Inputs, copy.FullName).Replace(Path.DirectorySeparatorChar, '/');
            if (name == GraphFile.Name)
                graph = HashGraph(copy.FullName);
            else if (copy.Extension == ".py")
                modules[name] = ModuleVersion.From(copy.Length == 0 ? [] : SharedFile.ReadAllBytes(copy.FullName));
            else if (copy.Extension != ".pyc" && name != program?.Name && copy.Length > 0)
                files[name] = FileHashes.Compute(copy.FullName).Sha256;
        }

        var usesPlugIn = program is null ? modules.Count > 0 : !program.IsUnused;
        return new()
        {
            Files = files,
            Modules = usesPlugIn ? modules : null,
            LayerGraph = graph?.Nodes,
            Constants = graph?.Constants,
            CallsPlugIn = usesPlugIn,
        };
    }

    /// <summary>Whether the code of an experiment's plug-in runs after set-up.</summary>
    public static bool IsPlugInCalled(RunSetup setup)
    {
        if (setup.File.Program is not { } program)
            return false;
        var catalogue = setup.Experiment.Catalogue;
        var model = catalogue.Models.Named(setup.Experiment.Model.Kind);
        var isTranslated = setup.Architecture.Graph is { Origin.IsTask: false };
        if (!(isTranslated || Catalogue.BuiltIn.Models.Contains(model)) || setup.Architecture.Dependencies is not null)
            return true;

        // A Python dataset is read once, whereas the samples of a task are read in every round.
        var isReadOnce = program.Workers is not null && setup.Data.Train.Task is null;
        var setUpOnly = Catalogue.BuiltIn with
        {
            Models = catalogue.Models,
            Sources = isReadOnce ? catalogue.Sources : Catalogue.BuiltIn.Sources,
        };
        return !PlugInUse.SelectKinds(setup.Experiment, catalogue).SequenceEqual(PlugInUse.SelectKinds(setup.Experiment, setUpOnly));
    }

    // A run directory may come from someone else, so links are not followed.
    private static FileInfo[] ListCopies(RunFolder folder)
    {
        var inputs = new DirectoryInfo(folder.Inputs);
        var options = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };
        return inputs.Exists ? inputs.GetFiles("*", options) : [];
    }

    private static (string Nodes, string Constants) HashGraph(string path)
    {
        try
        {
            return GraphFile.Open(path).ComputeHashes();
        }
        catch (InputException)
        {
            // The metrics of the run can still be compared, but a study must not keep it.
            return ("damaged", "damaged");
        }
    }
}

/// <summary>The inputs with which a run was resumed.</summary>
/// <param name="Round">The first round that used them, 1-based.</param>
/// <param name="Hashes">The hash of each input that differs from the one with which the run started, by name.</param>
internal sealed record ManifestEdit(int Round, IReadOnlyDictionary<string, string> Hashes);

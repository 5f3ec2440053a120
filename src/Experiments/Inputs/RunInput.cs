namespace Starling.Experiments.Inputs;

/// <summary>A kind of thing that a run depends on. Changes are listed in this order.</summary>
internal enum InputKind
{
    /// <summary>A file or directory that the experiment names.</summary>
    NamedFile,

    /// <summary>A Python module of the user's, including the plug-in's own file.</summary>
    Module,

    /// <summary>A .NET program or class library of the user's.</summary>
    Assembly,

    /// <summary>The plug-in as a whole. It is listed as changed only if no module is.</summary>
    PlugIn,

    /// <summary>A file that a Python plug-in has read.</summary>
    OpenedFile,

    /// <summary>The inputs that changed when the run was resumed.</summary>
    Edits,

    /// <summary>The nodes and the loss of a translated module.</summary>
    LayerGraph,

    /// <summary>The constants and saved buffers of a translated module.</summary>
    Constants,

    /// <summary>The tensors of a task that are not trained.</summary>
    FrozenTensors,

    Samples,

    Partition,

    InitialParameters,

    /// <summary>See <see cref="TrialHash"/>. It follows from the entries above, so it is named only if they are unchanged.</summary>
    Trial,

    /// <summary>The resolved experiment file.</summary>
    Keys,

    /// <summary>The kernel signature.</summary>
    Kernels,

    /// <summary>See <see cref="ManifestInputs.Python"/>.</summary>
    Python,
}

/// <summary>One thing that a run depends on.</summary>
/// <param name="Name">A file's recorded name, or words such as "the initial parameters".</param>
/// <param name="Hash">Its version.</param>
internal sealed record RunInput(InputKind Kind, string Name, string Hash)
{
    /// <summary>Its name in messages.</summary>
    public string Label => IsOnlyBuild ? $"the build of {Name} (its code cannot be compared)" : GetLabel(Name);

    /// <summary>Whether it is an assembly that differs from another build, but perhaps not in its code.</summary>
    public bool IsOnlyBuild { get; init; }

    /// <summary>Whether it is a part of a plug-in, or something that a plug-in has read.</summary>
    public bool IsOfPlugIn => Kind is InputKind.Module or InputKind.PlugIn or InputKind.OpenedFile;

    /// <summary>Whether it is a file of the user's, rather than something that set-up has computed.</summary>
    public bool IsFile => IsOfPlugIn || Kind is InputKind.NamedFile or InputKind.Assembly;

    /// <summary>Whether it describes the machine. Runs from different machines are still runs of one experiment.</summary>
    public bool IsOfMachine => Kind is InputKind.Kernels or InputKind.Python;

    /// <summary>Whether it may differ between the seeds of one experiment.</summary>
    public bool DependsOnSeed => Kind is InputKind.Constants or InputKind.FrozenTensors or InputKind.Samples or InputKind.Partition
        or InputKind.InitialParameters or InputKind.Trial or InputKind.Keys;

    /// <summary>Returns the <see cref="Label"/> for a <see cref="Name"/>.</summary>
    public static string GetLabel(string name) => name == NotebookFile.Name ? "the notebook's definitions" : OpenedFiles.ShortenName(name);

    /// <summary>Joins the labels of some inputs for a message, as in "mine.py and the samples".</summary>
    public static string JoinLabels(IEnumerable<string> labels)
    {
        string[] all = [.. labels.Distinct()];
        return all.Length < 2 ? string.Concat(all) : $"{string.Join(", ", all[..^1])} and {all[^1]}";
    }
}

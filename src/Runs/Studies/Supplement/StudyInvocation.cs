namespace Starling.Runs.Studies.Supplement;

/// <summary>The arguments of a study that study.json does not record.</summary>
/// <param name="Files">The experiment files, the baseline first.</param>
/// <param name="Sets">The values of <c>--set</c>.</param>
/// <param name="Tune">The values of <c>--tune</c>.</param>
/// <param name="Vary">The values of <c>--vary</c>.</param>
internal sealed record StudyInvocation(IReadOnlyList<InvokedFile> Files, string[] Sets, string[] Tune, string[] Vary)
{
    /// <summary>Whether the baseline is named by its algorithm or its entry of <c>arms</c>, and not after its file.</summary>
    public bool NamesBaseline => Files[0].HasArms || Vary.Any(text => SweepRules.SelectsAlgorithm(SearchedKey.Parse(text, "--vary").Key));

    /// <summary>Names the arm of a file on a command line. Files of the same name get their folders before it.</summary>
    public static string NameArm(string path, IEnumerable<string> paths)
    {
        var name = Path.GetFileNameWithoutExtension(path);
        var isUnique = paths.Count(other => Path.GetFileNameWithoutExtension(other) == name) == 1;
        return isUnique ? name : Path.ChangeExtension(path, null).Replace('\\', '/');
    }
}

/// <summary>An experiment file of a study.</summary>
/// <param name="Path">Its full path.</param>
/// <param name="Arm">The name that <c>starling.study</c> gives it, or null on the command line.</param>
/// <param name="Sets">Like <c>--set</c>, for this file only.</param>
/// <param name="Tune">Like <c>--tune</c>, for this file only.</param>
/// <param name="IgnoredKeys">Its dotted keys that overrides rule out in the whole study.</param>
internal sealed record InvokedFile(string Path, string? Arm, string[] Sets, string[] Tune, string[] IgnoredKeys)
{
    /// <summary>Whether it stands for the entries of its key <c>arms</c>.</summary>
    public bool HasArms { get; init; }
}

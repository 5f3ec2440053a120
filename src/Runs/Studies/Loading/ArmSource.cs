namespace Starling.Runs.Studies.Loading;

/// <summary>What an arm of a study is read from.</summary>
/// <param name="Path">Its experiment file, which several arms may share.</param>
/// <param name="Name">Its name in the table.</param>
/// <param name="Sets">Its overrides, without the values of a setting or of a tuning candidate.</param>
internal sealed record ArmSource(string Path, string Name, string[] Sets)
{
    /// <summary>The override with which <c>--vary</c> selects its algorithm, or null. It is one of <see cref="Sets"/>.</summary>
    public string? AlgorithmOverride { get; init; }

    /// <summary>Whether it is an entry of its file's <c>arms</c>.</summary>
    public bool IsEntry { get; init; }

    /// <summary>Whether other arms have the same file.</summary>
    public bool SharesFile => IsEntry || AlgorithmOverride is not null;

    public SearchedKey[] Tuned { get; init; } = [];

    /// <summary>Why its tuned keys could not be read, or null. It is reported together with the errors of the other arms.</summary>
    public InputException? Failure { get; init; }

    /// <summary>Distinguishes it from the other arms in messages.</summary>
    public string Label => SharesFile ? Name : Path;

    public string[] ListSets(Setting setting) => [.. Sets, SearchedKey.Ignored, .. ListAssignments(setting)];

    public static IEnumerable<string> ListAssignments(Setting setting) => setting.Values.Select(value => $"{value.Key}={value.Value}");
}

namespace Starling.Files.Inputs;

/// <summary>Divides the files of a directory by the words in their names, as in north_train.csv and north/test.csv.</summary>
internal sealed partial class FileSplits
{
    private const string WordEnd = @"(?:(?!\p{L})|(?<=\p{Ll})(?=\p{Lu}))";

    private readonly ILookup<string, string> _trainingByStem;

    /// <param name="names">The files. If all belong to one split, their names say nothing, and all are trained on.</param>
    /// <param name="asStored">Whether only whole words count, as the Parquet files of a stored run may require.</param>
    public FileSplits(IReadOnlyList<string> names, bool asStored = false)
    {
        var splits = names.ToLookup(name => FindSplit(name, asStored));
        _trainingByStem = splits["train"].ToLookup(FindStem);

        // "dev" and "val" are also common in the names of real clients.
        var areCertain = asStored || splits["train"].Any(SplitWord().IsMatch) || !splits["train"].Any();
        var validation = splits["validation"].Where(name => areCertain || IsOwned(name) || FindStem(name) == "");
        Tests = splits.Count > 1 ? [.. splits["test"]] : [];
        Training = splits.Count > 1 ? [.. names.Except(Tests).Except(validation)] : names;
    }

    public IReadOnlyList<string> Training { get; }

    public IReadOnlyList<string> Tests { get; }

    /// <summary>Whether a name is nothing but a word such as train or test.</summary>
    public static bool IsSplit(string name) => SplitWord().IsMatch(name) && FindStem(name) == "";

    /// <summary>Returns the training file whose name differs from a test file's only in the split word, or else the test file.</summary>
    public string FindOwner(string test) => IsOwned(test) ? _trainingByStem[FindStem(test)].First() : test;

    private static string FindSplit(string name, bool asStored)
    {
        var words = asStored
            ? name.ToLowerInvariant().Split('/', '-', '_', '.', ' ')
            : [.. SplitWord().Matches(name).Select(match => match.Groups["word"].Value.ToLowerInvariant())];
        if (words.Contains("test") && (asStored || words[^1] != "train"))
            return "test";
        return words.Intersect(["validation", "valid", "val", "dev"]).Any() && (asStored || words[^1] != "train") ? "validation" : "train";
    }

    private static string FindStem(string name) =>
        string.Concat(SplitWord().Replace(Names.RemoveExtensions(Names.Composed(name)), "").Where(char.IsLetterOrDigit)).ToLowerInvariant();

    private bool IsOwned(string name) => _trainingByStem[FindStem(name)].Count() == 1;

    // A word ends at anything but a letter, or at a capital, as in northTest.
    [GeneratedRegex(
        @"(?:(?<!\p{L})|(?<=\p{Ll})(?=\p{Lu}))(?i:(?<word>train|test|validation|valid|val|dev)(?:ing)?(?:set|data)?)"
        + WordEnd)]
    private static partial Regex SplitWord();
}

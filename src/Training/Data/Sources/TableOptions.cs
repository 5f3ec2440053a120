namespace Starling.Training.Data.Sources;

/// <summary>The keys that the sources csv, parquet and external have for tables.</summary>
internal static class TableOptions
{
    public static Option Header { get; } = Option.Flag(
        "header", true,
        "Whether a CSV file names its columns. If not, they are named by position, from 1, and the label is by default the last.") with
    { IsLater = true };

    public static IReadOnlyList<Option> Cells { get; } =
    [
        new("ignore_columns", OptionKind.Words, "Columns that are not features, such as an ID.")
        {
            IsLater = true,
            DefaultText = "none",
            Validate = CheckIgnored,
        },
        new("categories", OptionKind.Mapping, "The columns to encode one-hot. With auto, all that contain text.")
        {
            IsLater = true,
            Words = [TableRules.Auto],
            Entry = new("values", OptionKind.Words, "") { Keyword = TableRules.Auto },
            PatternText = "a mapping from columns to a list of their values or auto",
            DefaultText = "none",
            Validate = CheckCategories,
        },
        new("missing", OptionKind.Mapping, "What happens to missing values: they are filled, or their rows are dropped.")
        {
            IsLater = true,
            Words = [TableRules.Mean, TableRules.Drop],
            Entry = new("value", OptionKind.Number, "") { Min = -3e38, Max = 3e38 },
            PatternText = "a mapping from columns to numbers",
            DefaultText = "missing values in numeric columns are rejected",
            Validate = CheckMissing,
        },
        new("missing_values", OptionKind.Words, "Further texts or numbers that mark a missing feature or label, such as -999.")
        {
            IsLater = true,
            DefaultText = "only empty cells, ?, NA, N/A and NaN are missing values",
            Validate = v => v.Forbid("images cannot have data.missing_values; remove one of the two keys", "data.image"),
        },
        new("relabel", OptionKind.Mapping, "Merges or renames labels. Other labels stay as they are.")
        {
            IsLater = true,
            PatternText = "a mapping from labels to their replacements",
            DefaultText = "none",
        },
    ];

    /// <summary>Whether a value of <c>data.categories</c> leaves some values to the training samples.</summary>
    public static bool HasAuto(object? categories) =>
        categories is string || (categories is OptionValues columns && columns.Any(column => column.Value is string));

    /// <summary>Checks a setting whose values are computed from the training samples.</summary>
    /// <param name="v">The experiment.</param>
    /// <param name="key">The dotted key.</param>
    /// <param name="word">Its value.</param>
    /// <param name="example">Explicit values in its place.</param>
    public static void CheckFitted(Validation v, string key, string word, string example)
    {
        var setting = $"{key[(key.IndexOf('.', StringComparison.Ordinal) + 1)..]}: {word}";
        v.Declare(Trait.PublicPreprocessing.RuledOut("computes statistics from them").By(setting).WithRemedy($"use {example}"));
        if (v.SimulatedClients == 0 && FindObstacleAtSites(v) is { } obstacle)
            v.Reject(key, $"{word} computes statistics from {obstacle}; give explicit values: {example}");
    }

    private static string? FindObstacleAtSites(Validation v)
    {
        if (!v.Lists(Trait.NoLocalData, ClaimKind.Provides))
            return "simulated clients, but there are none";
        if (v.IsSet("secure_aggregation"))
            return "each site's samples, which secure_aggregation does not mask";
        return v.ExternalClients < 2 ? "at least two sites" : null;
    }

    private static void CheckIgnored(Validation v)
    {
        var ignored = v.Get<ValueList<string>>("data.ignore_columns")!.Select(Names.KeyOf);
        if (v.Get<ValueList<string>>("data.columns")?.IntersectBy(ignored, Names.KeyOf).FirstOrDefault() is { } both)
            v.Reject("data.ignore_columns", $"'{both}' is also in data.columns; remove it from one of the two lists");
    }

    private static void CheckCategories(Validation v)
    {
        const string Key = "data.categories";
        const string Example = "{ ward: [a, b, c] }";
        v.Forbid("images cannot have data.categories; remove one of the two keys", "data.image");
        if (!HasAuto(v.Get<object>(Key)))
            return;
        if (v.SimulatedClients == 0)
            v.Reject(Key, $"the values of categories may be private, so they are not collected from sites; list them, as in {Example}");
        else
            CheckFitted(v, Key, TableRules.Auto, Example);
    }

    private static void CheckMissing(Validation v)
    {
        v.Forbid("images cannot have data.missing; remove one of the two keys", "data.image");
        if (v.Get<string>("data.missing") == TableRules.Mean)
            CheckFitted(v, "data.missing", TableRules.Mean, "{ weight: 70 }");
    }
}

namespace Starling.Files.Tables;

/// <summary>How a CSV or Parquet table is read: the keys of the <c>data</c> section that concern its columns and cells.</summary>
/// <param name="Label">The name of the label column.</param>
internal sealed record TableRules(string Label)
{
    public const string DefaultLabel = "label";
    public const string Auto = "auto";
    public const string Mean = "mean";
    public const string Drop = "drop";

    /// <summary>Whether a line names the columns. Otherwise they are named by their position, from 1.</summary>
    public bool HasHeader { get; init; } = true;

    /// <summary>The column that names each row's client, or null.</summary>
    public string? ClientColumn { get; init; }

    /// <summary>Whether a table without the <see cref="ClientColumn"/> is an error.</summary>
    public bool NeedsClients { get; init; } = true;

    /// <summary>The feature columns in the order wanted, or null for all other columns in file order.</summary>
    public IReadOnlyList<string>? Columns { get; init; }

    /// <summary>Whether the experiment lists the features, so that none of them is there by accident.</summary>
    public bool AreColumnsListed { get; init; }

    /// <summary>Whether one file has all training samples, so that a column which it leaves empty has no values.</summary>
    public bool HasOneFile { get; init; }

    public IReadOnlyList<string> IgnoredColumns { get; init; } = [];

    /// <summary>Null, <see cref="Auto"/>, or <see cref="OptionValues"/> with that word or a list of values for each column.</summary>
    public object? Categories { get; init; }

    /// <summary>Null, <see cref="Mean"/>, <see cref="Drop"/>, or <see cref="OptionValues"/> with a number for each column.</summary>
    public object? Missing { get; init; }

    /// <summary>The cells that are gaps, besides those of <see cref="TableCells.IsGap"/>.</summary>
    public IReadOnlyList<string> MissingValues { get; init; } = [];

    /// <summary>The replacement of each label, or null.</summary>
    public OptionValues? Relabel { get; init; }

    /// <summary>Whether the features are also kept as float64.</summary>
    public bool KeepsDigits { get; init; }

    public TableUse Use { get; init; }

    /// <summary>Without a header, the number of columns that a file must have, or null if the first file decides.</summary>
    public int? Width { get; init; }

    public TextRules Text { get; init; } = TextRules.Utf8;

    /// <summary>Whether the features may hold gaps and codes of categories, which must be encoded before a model sees them.</summary>
    public bool NeedsEncoding => Categories is not null || Missing is not null;

    /// <summary>Whether some rules apply to single cells of the features, which therefore cannot be read as whole arrays.</summary>
    public bool HasCellRules => NeedsEncoding || MissingValues.Count > 0;

    /// <summary>Whether only the basic keys of a table are used. A text label such as NA is then a class, and not a gap.</summary>
    public bool IsPlain => HasHeader && !HasCellRules && Relabel is null && IgnoredColumns.Count == 0;

    /// <summary>Takes the rules from the options of a data source.</summary>
    public static TableRules From(OptionValues options) => new(options.TextOrNull("label") ?? DefaultLabel)
    {
        HasHeader = options["header"] is not false,
        Columns = options.List<string>("columns"),
        AreColumnsListed = options["columns"] is not null,
        IgnoredColumns = options.List<string>("ignore_columns") ?? [],
        Categories = options["categories"],
        Missing = options["missing"],
        MissingValues = options.List<string>("missing_values") ?? [],
        Relabel = options["relabel"] as OptionValues,
    };
}

/// <summary>What a table is read for.</summary>
internal enum TableUse
{
    Simulation,

    /// <summary>An external client trains on it, whose user cannot change the experiment.</summary>
    Site,

    /// <summary>A model is applied to it. It needs no labels, and an unusable row is no error.</summary>
    Prediction,
}

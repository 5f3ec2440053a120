namespace Starling.Files;

/// <summary>A table of numbers with one column set apart as the label, and perhaps another that names clients.</summary>
/// <param name="Columns">Names of the feature columns, in the file's order.</param>
/// <param name="Rows">Number of rows.</param>
/// <param name="Features">The features, row by row, finite.</param>
/// <param name="Labels">The label of each row, finite in float32; empty where labels are text.</param>
internal sealed record CsvTable(IReadOnlyList<string> Columns, int Rows, float[] Features, double[] Labels)
{
    /// <summary>The features before rounding to float32, if <see cref="CsvFeatures.KeepsDigits"/> is set; otherwise null.</summary>
    public double[]? Exact { get; init; }

    /// <summary>The label of each row where labels are text; else null.</summary>
    public string[]? TextLabels { get; init; }

    /// <summary>The client of each row as the file names it, where a column does; else null.</summary>
    public string[]? Clients { get; init; }

    /// <summary>Whether numbers have decimal commas.</summary>
    public bool HasDecimalCommas { get; init; }

    /// <summary>What a person should know of lines above the names of the columns; null: there were none.</summary>
    public string? Above { get; init; }

    /// <summary>Reads a file whose first line names the columns: separated by commas, semicolons, tabs or bars, quoted where a cell needs
    /// it. Features are finite numbers, or true and false.</summary>
    /// <param name="path">The file.</param>
    /// <param name="label">Name of the label's column.</param>
    /// <param name="clients">Name of the column that names clients; null: there is none.</param>
    /// <exception cref="InputException">The file is missing or damaged, a column is absent, has no name or has text, or cells are wrong
    /// (up to 20 are named by line and column).</exception>
    public static CsvTable Read(string path, string label, string? clients = null) =>
        InputFile.Read(path, file => Read(path, file, TextRules.Utf8, label, clients));

    /// <summary>Reads an open file; see <see cref="Read(string, string, string?)"/>.</summary>
    internal static CsvTable Read(
        string path, Stream file, TextRules rules, string label, string? clients, CsvFeatures features = default) =>
        TextFile.Read(path, file, rules, text => Read(path, text, label, clients, rules.LaterRules, features));

    /// <summary>Reads a table from text; see <see cref="Read(string, string, string?)"/>.</summary>
    internal static CsvTable Read(
        string path, TextReader text, string label, string? clients = null, LaterRules? laterRules = null, CsvFeatures features = default)
    {
        var header = CsvHeader.Read(path, text, label, clients, features.Columns);
        var rows = new CsvRows(path, header, laterRules ?? LaterRules.OfNew, features.KeepsDigits);
        CsvText.ForEachRow(text, header.Start.Separator, rows.Add);
        return rows.ToTable();
    }
}

/// <summary>How the features of a table are read.</summary>
/// <param name="Columns">The feature columns in the order wanted, or null for all other columns in file order.</param>
/// <param name="KeepsDigits">Whether the features are also kept as float64.</param>
internal readonly record struct CsvFeatures(IReadOnlyList<string>? Columns, bool KeepsDigits);

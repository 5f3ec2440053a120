namespace Starling.Files;

/// <summary>What the columns of a table of samples are.</summary>
/// <param name="Start">The line that names them.</param>
/// <param name="Label">Which of them is the label.</param>
/// <param name="Clients">Which of them names clients, or -1.</param>
internal sealed record CsvHeader(CsvStart Start, int Label, int Clients)
{
    private const int Shown = 20;

    /// <summary>The columns with features.</summary>
    public int[] Features { get; private init; } =
        [.. Enumerable.Range(0, Start.Columns.Length).Where(column => column != Label && column != Clients && !Start.IsUnnamed(column))];

    /// <summary>Reads up to the line that names the columns, and finds those of the label and of clients.</summary>
    /// <exception cref="InputException">A column is missing or stands there twice; all faults at once.</exception>
    public static CsvHeader Read(string path, TextReader text, string label, string? clients, IReadOnlyList<string>? columns)
    {
        var start = CsvStart.Find(text, [label])
            ?? throw new InputException($"{path}: the file is empty; its first line must name the columns.");
        var faults = new List<string>();
        var labelAt = Find(path, start, label, "data.label", faults);
        var clientsAt = clients is null ? -1 : Find(path, start, clients, "data.partition.column", faults);
        if (labelAt >= 0 && labelAt == clientsAt)
            faults.Add($"{path}: column '{label}' cannot be both label and client; change data.label or data.partition.column.");
        var header = new CsvHeader(start, labelAt, clientsAt);
        if (columns is not null && faults.Count == 0)
            header = header.Selecting(path, columns, faults);
        if (faults.Count == 0 && header.Features.Length == 0)
            faults.Add(
                $"{path}: the file has no columns other than '{label}'{(clients is null ? "" : $" and '{clients}'")}; add at least one "
                + "feature column.");
        return faults.Count == 0 ? header : throw new InputException([.. faults.Take(Shown)]);
    }

    private CsvHeader Selecting(string path, IReadOnlyList<string> columns, List<string> faults)
    {
        int[] chosen = [.. columns.Select(name => Find(path, Start, name, "data.columns", faults))];
        if (faults.Count == 0 && (chosen.Contains(Label) || chosen.Contains(Clients) || chosen.Distinct().Count() < chosen.Length))
            faults.Add("data.columns: list each feature column once, and do not include the label column or the client column.");
        return this with { Features = chosen };
    }

    private static int Find(string path, CsvStart start, string name, string key, List<string> faults)
    {
        var at = Names.Find(start.Columns, name);
        if (at < 0)
            faults.Add(Missing(path, start, name, key));
        else if (Array.LastIndexOf(start.Columns, start.Columns[at]) > at)
            faults.Add($"{path}: two columns are named '{name}'; rename or remove one.");
        return at;
    }

    // A name may be a number, such as the pixels of a table of images, but not all of a table whose label has none.
    private static string Missing(string path, CsvStart start, string name, string key)
    {
        string[] named = [.. start.Columns.Where((_, column) => !start.IsUnnamed(column))];
        return named.Length > 0 && Array.TrueForAll(named, CsvNumbers.IsNumber)
            ? $"{path}: the first line contains numbers instead of column names; add a header that includes '{name}'."
            : named is [var words] && Names.Find(words.Split(' ', '"'), name) >= 0
                ? $"{path}: the column names in line {start.Line} are separated by spaces; use commas, semicolons, tabs or vertical bars "
                    + "as the delimiter (NumPy: delimiter=\",\"; R: write.csv)."
            : named.Length < 2
                ? $"{path}: line {start.Line} is not a header, and no later line contains '{name}'; add a header with comma-separated "
                    + $"column names, or set {key}."
                : $"{path}: there is no column '{name}'; set {key} to one of {string.Join(", ", named.Take(Shown))}.";
    }
}

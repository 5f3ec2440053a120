namespace Starling.Training.Data.Sources;

/// <summary>A table of numbers: a column with labels, perhaps one that names clients, and features.</summary>
public static class CsvSource
{
    /// <summary>The catalogue entry for <c>data.source: csv</c>.</summary>
    public static Kind<SourceData, DataTask> Kind { get; } = new(
        "csv",
        "A CSV file with a header row.",
        [
            SourceOptions.FileOrClients(FileFormat.Csv),
            SourceOptions.Label, SourceOptions.Encoding, SourceOptions.TestFraction, .. SourceOptions.Shape, .. SourceOptions.PerhapsDealt,
        ],
        (o, task) => Load(FileRules.Of(o, task), o.Text("label"), task.PartitionOptions.TextOrNull("column")));

    private static SourceData Load(FileRules rules, string label, string? column)
    {
        var tables = ClientFiles.Read(
            rules.Path, (path, file) => CsvTable.Read(path, file, rules.Text, label, column), rules.LaterRules.IsStored);
        var columns = tables[0].Content.Columns;
        if (tables.FirstOrDefault(table => !table.Content.Columns.SequenceEqual(columns)) is { Path: { } other })
        {
            throw new InputException(
                $"{other}: the columns differ from those of {tables[0].Path}; all files must have the same columns in the same order.");
        }

        var source = ClientFiles.Load(rules, [.. tables.Select(table => new ClientSamples(
            column is null ? table.Client : null, Stored(rules, table.Path, label, table.Content)))]);
        source = source with { Notes = [.. NotesOf(rules.Path, tables), .. source.Notes] };
        return column is null
            ? source
            : source.OwnedBy([.. tables.SelectMany(table => table.Content.Clients!)], $"{rules.Path}, column '{column}'");
    }

    private static IEnumerable<string> NotesOf(string path, IReadOnlyList<(string Path, string? Client, CsvTable Content)> tables)
    {
        (string Path, string? Client, CsvTable Content)[] titled = [.. tables.Where(table => table.Content.Above is not null)];
        if (titled is [var (first, _, table), ..])
        {
            yield return $"{first}: {table.Above}{(titled.Length > 1 ? $"; {titled.Length - 1} more files have such lines" : "")}.";
        }

        if (tables.Any(table => table.Content.HasDecimalCommas))
            yield return $"{path}: numbers are read with decimal commas.";
    }

    private static StoredSamples Stored(FileRules rules, string path, string label, CsvTable table)
    {
        var image = ImageAxes.Of(rules, path, [table.Rows, table.Columns.Count]);
        var labels = new StoredLabels($"{path}, column '{label}'", table.Labels, table.TextLabels);
        return new(table.Features, table.Columns.Count, image, labels with { IsInteger = labels.AreClasses });
    }
}

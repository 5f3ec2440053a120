namespace Starling.Training.Data.Sources;

/// <summary>A table: a column with labels, perhaps one that names clients, and features.</summary>
public static class CsvSource
{
    /// <summary>The catalogue entry for <c>data.source: csv</c>.</summary>
    public static Kind<SourceData, DataTask> Kind { get; } = new(
        "csv",
        "A CSV file with one sample per row.",
        [
            SourceOptions.FileOrClients(FileFormat.Csv),
            SourceOptions.TestFile(FileFormat.Csv) with { IsLater = true }, SourceOptions.Label,
            new("columns", OptionKind.Words, "The feature columns.") { IsLater = true, DefaultText = "all other columns, in file order" },
            TableOptions.Header, .. TableOptions.Cells,
            SourceOptions.Encoding, SourceOptions.TestFraction, .. SourceOptions.Shape, .. SourceOptions.PerhapsDealt,
        ],
        (o, task) => Load(FileRules.From(o, task), o, task))
    { Traits = [Trait.Columns.Provided] };

    private static SourceData Load(FileRules rules, OptionValues options, DataTask task)
    {
        var reader = new TableReader(TableSamples.CreateRules(rules, options, task));
        var files = ClientFiles.Read(
            rules.Path, (path, file) => CsvTable.Read(path, file, reader, reader.Rules), !rules.Run.Has(Rule.ArchiveNames), rules.HeldOut);
        ParsedTable? test = null;
        if (options.TextOrNull("test_path") is { } testPath)
            test = InputFile.Read(testPath, file => CsvTable.Read(testPath, file, reader, reader.CreateTestRules(task.NeedsClientTests)));
        return TableSamples.Load(rules, reader, [.. files.Select(file => new OwnedTable(file.Client, file.Content))], test);
    }
}

namespace Starling.Training.Data.Sources;

/// <summary>Reads the files of an external client with the columns, classes and precision of an experiment.</summary>
/// <param name="inputs">What the server has said about them.</param>
/// <param name="label">The label column that the user chose, or null.</param>
/// <param name="report">Receives notes on how a file was read.</param>
internal sealed class SiteReader(SiteInputs inputs, string? label, Action<string> report)
{
    /// <summary>The feature columns of the first table, if the experiment names none. Further tables are matched with them.</summary>
    public IReadOnlyList<string>? OwnColumns { get; private set; }

    /// <summary>The feature columns of the last table, or null.</summary>
    public IReadOnlyList<string>? Columns { get; private set; }

    /// <summary>How those became features, or null.</summary>
    public TableEncoding? Encoding { get; private set; }

    public IReadOnlyList<string>? ClassNames => inputs.ClassNames.Count > 0 ? inputs.ClassNames : null;

    /// <summary>Whether only tables with a header are accepted, and only the experiment's columns are read.</summary>
    public bool RequiresNames { get; init; }

    /// <summary>Whether samples stay as they were parsed: one float64 feature per column, with NaN for gaps.</summary>
    public bool IsForStatistics { get; init; }

    /// <summary>What is being checked. After an exception, it tells the server the cause without quoting data.</summary>
    public SiteCheck Checking { get; set; }

    private bool KeepsDigits { get; set; }

    /// <summary>Reads all samples of a CSV, Parquet or NPZ file, or of a directory of such files.</summary>
    /// <param name="path">The file.</param>
    /// <param name="rules">The keys of the experiment for tables.</param>
    /// <param name="image">The image shape that the model expects, or null.</param>
    /// <param name="testPath">The test file, which is skipped in a directory, or null.</param>
    /// <exception cref="InputException">The file is damaged, or lacks a column, or has an unknown label.</exception>
    public Dataset Read(string path, TableRules rules, ImageShape? image, string? testPath = null)
    {
        Checking = SiteCheck.File;
        KeepsDigits = IsForStatistics ? image is null : inputs.DoubleColumns.Count > 0;
        var heldOut = new HeldOutFiles(testPath, RunOrigin.New);
        var files = ClientFiles.Read(path, (name, file) => ReadFile(name, file, rules, image), heldOut: heldOut);
        foreach (var note in heldOut.ListNotes("--test-data"))
            report($"note: {note}");
        var parts = files.Select(file => new ClientSamples(file.Client, file.Content with { Exact = null }));
        var samples = ClientFiles.Load(new(path, LabelUse.AsStored), [.. parts]).Samples;
        return KeepsDigits ? RestoreDigits(samples, [.. files.SelectMany(file => file.Content.ToDoubles())]) : samples;
    }

    private StoredSamples ReadFile(string path, Stream file, TableRules rules, ImageShape? image)
    {
        var isTable = SiteTable.IsTable(path, file);
        if (RequiresNames && !(isTable && rules.HasHeader))
            throw RejectColumns($"{path}: --allow limits the columns, so they are never read by position; use a table with a header.");
        return isTable
            ? ReadTable(path, new(path, file), rules with { Use = TableUse.Site, KeepsDigits = KeepsDigits })
            : NumberClasses(ReadArrays(path, file, image, new(rules.MissingValues)).Relabel(new TableReader(rules).Relabelling));
    }

    private static IEnumerable<float> ListValues(StoredSamples samples)
    {
        foreach (var value in samples.ToDoubles().Concat(samples.Labels.Numbers))
            yield return (float)value;
    }

    private InputException RejectColumns(string message)
    {
        Checking = SiteCheck.Columns;
        return new(message);
    }

    private InputException RejectLabels(string message)
    {
        Checking = SiteCheck.Labels;
        return new(message);
    }

    private StoredSamples ReadArrays(string path, Stream file, ImageShape? image, GapMarkers markers)
    {
        using var reader = NpzReader.Open(path, file, FileFormat.Npz);
        reader.RequireOnly(FileFormat.Npz, FileFormat.Npz.Arrays.Contains);

        // Images with their channels last have the right number of features, but in another order.
        var rules = new FileRules(path, LabelUse.AsStored, Image: image is { Channels: > 1 } ? image : null);
        var samples = NpzArrays.Read(rules, reader, path, "X", "y");
        if (inputs.Columns.Count > 0)
            report($"note: {path} has no column names, so its features are read by position as {Names.List(inputs.Columns, "columns")}.");
        if (markers.InspectArray(path, ListValues(samples)) is { } marked)
            report($"note: {marked}");
        return KeepsDigits ? samples with { Exact = reader.ReadAsDouble("X").Data } : samples;
    }

    /// <summary>Whether a header has the numbers that pandas writes above columns without names.</summary>
    public static bool AreNumbered(IReadOnlyList<string> columns) => columns.Contains("0");

    private StoredSamples ReadTable(string path, SiteTable file, TableRules rules)
    {
        string[] labels = label is null ? [.. new[] { inputs.LabelColumn, TableRules.DefaultLabel }.Where(name => name != "")] : [label];
        rules = rules.HasHeader ? MatchHeader(path, file.ReadHeader(labels), labels, rules) : rules with { Label = labels[0] };
        var (table, reader) = file.Read(rules with { AreColumnsListed = rules.AreColumnsListed || inputs.Columns.Count > 0 });
        Columns = table.Columns;
        if (rules.HasHeader && inputs.Columns.Count == 0)
            OwnColumns ??= reader.WrittenNames ?? table.Columns;
        if (table.Renamed is { } renamed)
            report($"note: {renamed}");
        if (table.Dropped.Count > 0)
            report($"note: {TableSamples.NameDropped(rules)} are dropped: {path} lost {table.Dropped.Count} of {table.AllRows}.");
        var samples = NumberClasses(TableSamples.ToSamples(new(path), table));
        return rules.NeedsEncoding ? Encode(path, samples, reader) : samples;
    }

    private StoredSamples Encode(string path, StoredSamples samples, TableReader reader)
    {
        Encoding = TableEncoding.Declare(reader.Columns);
        var parsed = samples.WithAllDigits().WithTargets();
        foreach (var (i, column) in reader.Columns.Index())
        {
            if (column.Values.Count > 0 && Encoding.LocateCodes(reader, i).All(position => position < 0))
            {
                throw RejectColumns(
                    $"{path}: column '{column.Name}' has {Names.List(column.Values, "values")}, but none of the experiment's "
                    + $"categories; use {Names.List(column.DeclaredValues ?? [], "values")}, or have data.categories list yours.");
            }
        }

        foreach (var note in Encoding.DescribeUnknown(reader, parsed, $"rows of {path}"))
            report($"note: {note}");
        return IsForStatistics ? samples : new(Encoding.Encode(reader, parsed).Storage, Encoding.Width, null, samples.Labels);
    }

    private TableRules MatchHeader(string path, string[] header, string[] labels, TableRules rules)
    {
        if (Array.Find(labels, name => Names.Find(header, name) >= 0) is { } found)
            return rules with { Label = found, Columns = ChooseColumns(path, RepeatedNames.MakeUnique(header), rules.Columns) };
        if (label is not null || !rules.IsPlain || !IsSample(header))
            throw RejectLabels($"{path}: there is no column '{labels[0]}'; set --label to one of {Names.List(header, "columns")}.");
        report($"note: {path} has no header, so its columns are read by position, with the label in the last one.");
        return rules with { HasHeader = false };
    }

    // pandas writes 0, 1, 2, … above columns without names.
    private bool IsSample(string[] cells) =>
        cells.Length > 1 && Array.TrueForAll(cells[..^1], CsvNumbers.IsNumber)
        && (CsvNumbers.IsNumber(cells[^1]) || inputs.ClassNames.Contains(cells[^1]))
        && !cells.Index().All(cell => cell.Item == $"{cell.Index}");

    // Null stands for all columns in file order.
    private string[]? ChooseColumns(string path, string[] header, IReadOnlyList<string>? required)
    {
        var wanted = RepeatedNames.MakeUnique(required ?? OwnColumns ?? inputs.Columns);
        var needsNames = required is not null || RequiresNames;
        if (RequiresNames && wanted.Length == 0)
            throw RejectColumns($"{path}: --allow limits the columns, but the experiment names none; have them listed in data.columns.");
        var found = header.Select(Names.KeyOf).ToHashSet();
        string[] missing = [.. wanted.Where(name => !found.Contains(Names.KeyOf(name)))];

        // A file that has exactly these columns in this order needs no selection, which is slow for very wide tables.
        var isSame = header.Length == wanted.Length + 1 && header.Where(wanted.ToHashSet().Contains).SequenceEqual(wanted);
        if (wanted.Length == 0 || (isSame && !needsNames))
            return null;
        if (missing.Length == 0)
            return wanted;
        var areNamed = !AreNumbered(header) && !AreNumbered(wanted);
        if (missing.Length < wanted.Length || needsNames || areNamed)
        {
            throw RejectColumns(
                $"{path}: the model needs the columns {Names.List(missing, "columns")}, which this file lacks; add or rename them.");
        }

        report($"note: {path} has none of the columns {Names.List(wanted, "columns")}, so its features are read by position.");
        return null;
    }

    private StoredSamples NumberClasses(StoredSamples samples)
    {
        var labels = samples.Labels;
        if (inputs.ClassNames.Count == 0)
        {
            return labels.Texts is not [var text, ..] ? samples : throw RejectLabels(
                $"{labels.Where}: '{text}' is text, but the experiment does not name its classes; store the labels as integers from 0, "
                + "or have them listed in the experiment's data.class_names.");
        }

        var known = new Spellings(inputs.ClassNames.Select(Names.Composed), RunOrigin.New);
        var texts = Array.ConvertAll(labels.ToTexts(), Names.Composed);
        if (Array.Find(texts, text => known.Find(text) < 0) is not { } unknown)
            return samples with { Labels = new(labels.Where, [.. texts.Select(known.Find)]) { IsInteger = true } };

        var classes = Names.List(inputs.ClassNames, "classes");
        if (!labels.AreClasses || labels.Largest >= inputs.ClassNames.Count)
            throw RejectLabels($"{labels.Where}: '{unknown}' is not one of the experiment's classes; use {classes}.");
        report($"note: {labels.Where}: the labels are read as indices of the classes {classes}, starting at 0.");
        return samples;
    }

    private Dataset RestoreDigits(Dataset samples, double[] values)
    {
        var requested = inputs.DoubleColumns.ToHashSet();
        var isDouble = Enumerable.Range(0, samples.Features).Select(column => IsForStatistics || requested.Contains(column));
        var features = DoubleFeatures.Keeping(values, [.. isDouble]);
        return samples.Classes > 0
            ? Dataset.From(features, samples.Features, samples.Labels.ToArray(), samples.Classes, image: null)
            : Dataset.From(features, samples.Features, samples.Targets.ToArray(), image: null);
    }
}

/// <summary>What can be wrong with the files of an external client.</summary>
internal enum SiteCheck
{
    None,
    File,
    Columns,
    Labels,
}

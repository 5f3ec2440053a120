using Starling.Files.Parquet;

namespace Starling.Experiments.Prediction;

/// <summary>The samples of a table, an NPZ file or images, prepared as a model's training samples were.</summary>
/// <param name="Samples">The usable rows. Their targets are placeholders.</param>
/// <param name="Positions">The position of each among all rows.</param>
/// <param name="Rows">The number of all rows.</param>
internal sealed record PredictionInput(Dataset Samples, int[] Positions, int Rows, IReadOnlyList<string> Notes)
{
    /// <summary>The image file of each row, or null if the rows are those of one file.</summary>
    public IReadOnlyList<string>? Files { get; init; }

    /// <summary>Whether the samples were PNG or JPEG images, whose pixels now range from 0 to 1.</summary>
    public bool IsDecoded { get; init; }

    // The column that each feature of a table comes from.
    private IReadOnlyList<string>? Columns { get; init; }

    /// <exception cref="InputException">The file is missing or damaged, lacks a column, or has no usable row.</exception>
    public static PredictionInput Read(string path, SavedModel model)
    {
        var description = model.Description;
        var input = PredictionImages.AreAt(path)
            ? new PredictionImages(path, model).ReadFiles()
            : InputFile.Read(path, file => ReadFile(path, file, model));
        if (model.Image is { } image && image.Size != input.Samples.Features)
            throw new InputException($"{path}: the samples have {input.Samples.Features} features, but the model needs {image.Size}.");
        if (input.DescribeScale(model) is { } scale)
            input = input.AddNote(scale);
        if (description.Normalisation is not { } statistics)
            return input;
        var samples = input.Samples;
        if (model.Image is null && statistics.Mean.Count != samples.Features)
            throw new InputException($"{path}: the samples have {samples.Features} features, but the model needs {statistics.Mean.Count}.");
        var by = Normalisation.Given(statistics.ToSection(), new(samples.Features, 0, model.Image), samples.IsDouble);
        input = input with { Samples = samples.Normalised(by) };
        if (model.Image is null && DistantFeatures.Describe(input.Samples, input.Columns) is { } distant)
            input = input.AddNote(distant);
        return input;
    }

    public PredictionInput AddNote(string note) => this with { Notes = [.. Notes, note] };

    private string? DescribeScale(SavedModel model)
    {
        var source = model.Description.Settings.GetValueOrDefault("data.source");
        if (Catalogue.BuiltIn.Sources.All(kind => kind.Name != source))
            return $"The model was trained on {source}, whose code predict does not run; apply any of its transforms to the samples first.";
        if (model.Image is null)
            return null;
        var hasOwnScale = source is "csv" or "npz" or "federated-npz" or "external" or "libsvm" or "leaf";
        if (IsDecoded && hasOwnScale)
            return $"Pixels are read as values from 0 to 1; check that the training data ({source}) had the same scale.";
        return IsDecoded || hasOwnScale ? null : $"The model was trained on {source}; give pixels as values from 0 to 1.";
    }

    private static PredictionInput ReadFile(string path, Stream file, SavedModel model)
    {
        if (!SiteTable.IsTable(path, file))
            return ReadArray(path, file, model);
        var source = new SiteTable(path, file);
        if (source.Parquet is not { } table || FindArrayColumns(table, model) is not { } columns)
            return ReadTable(path, source, model.Description);
        if (table.Rows == 0)
            throw new InputException($"{path}: there are no rows in the file.");
        if (columns is [{ Holds: ParquetColumn.Pictures } images])
            return new PredictionImages(path, model).ReadColumn(table, images);
        var (features, width) = table.ReadFeatures<float>(columns);
        var exact = NeedsDigits(model.Description) ? table.ReadFeatures<double>(columns).Values : null;
        return new(CreateSamples(features, exact, width), [.. Enumerable.Range(0, table.Rows)], table.Rows, []);
    }

    // Returns the feature columns if they have images or lists, which cannot be read as cells.
    private static ParquetColumn[]? FindArrayColumns(ParquetTable table, SavedModel model)
    {
        if (model.Description.Columns is not { } wanted)
        {
            var images = table.Columns.Where(column => column.Holds == ParquetColumn.Pictures && table.HoldsImages(column)).ToArray();
            return images.Length == 1 ? images : null;
        }

        string[] names = [.. table.Columns.Select(column => column.Name)];
        var positions = wanted.Select(name => Names.Find(names, name)).ToArray();
        if (positions.Contains(-1) || model.Description.Table?.CreateRules().NeedsEncoding == true)
            return null;
        var columns = Array.ConvertAll(positions, position => table.Columns[position]);
        var areNumeric = Array.TrueForAll(columns, column => column.Holds is ParquetColumn.Numbers or ParquetColumn.Lists);
        var hasLists = Array.Exists(columns, column => column.Holds == ParquetColumn.Lists);
        return columns is [{ Holds: ParquetColumn.Pictures }] || (areNumeric && hasLists) ? columns : null;
    }

    // Training has then kept some features in float64 until they were normalised.
    private static bool NeedsDigits(ModelDescription description) =>
        description.Normalisation is { } statistics
        && !description.Settings.ContainsKey("data.image")
        && Normalisation.Given(statistics.ToSection(), new(statistics.Mean.Count, 0, null)).FindBlurred() >= 0;

    private static PredictionInput ReadTable(string path, SiteTable source, ModelDescription description)
    {
        var rules = (description.Table?.CreateRules() ?? new(TableRules.DefaultLabel)) with
        {
            Columns = description.Columns,
            Use = TableUse.Prediction,
            KeepsDigits = NeedsDigits(description),
        };
        List<string> notes = [];
        if (description.Columns is null)
        {
            notes.Add($"The model has no column names, so the features of {path} are read by position.");
            rules = rules with { HasHeader = rules.HasHeader && !MissingHeader.IsSample(source.ReadHeader([rules.Label])) };
        }

        var (table, reader) = source.Read(rules);
        var samples = CreateSamples(table.Features, table.Exact, table.Columns.Count);
        if (table.Above is { } above)
            notes.Add($"{path}: {above}.");
        if (table.Renamed is { } renamed)
            notes.Add(renamed);
        if (table.FirstDrop is { } first)
            notes.Add($"{table.Dropped.Count} of {table.AllRows} rows are unusable, so their output is empty. The first is {first}.");
        IReadOnlyList<string> columns = table.Columns;
        if (rules.NeedsEncoding)
        {
            var encoding = TableEncoding.Declare(reader.Columns);
            notes.AddRange(encoding.DescribeUnknown(reader, samples, "rows"));
            notes.AddRange(DescribeGaps(encoding, samples));
            samples = encoding.Encode(reader, samples);
            columns = [.. encoding.ListFeatures().Select(column => column.Name)];
        }

        return new(samples, [.. table.ListPositions()], table.AllRows, notes) { Columns = columns };
    }

    private static IEnumerable<string> DescribeGaps(TableEncoding encoding, Dataset parsed)
    {
        var statistics = ColumnStatistics.Compute(parsed, [.. Enumerable.Range(0, parsed.Count)]);
        var sparse = encoding.Columns.Where((_, i) => 2 * statistics[i].Count < parsed.Count);
        foreach (var names in sparse.GroupBy(column => column.Categories is null, column => column.Name))
        {
            var treatment = names.Key ? "filled with the value from training" : "encoded as the category for missing values";
            yield return $"Most cells of these columns are missing, and were {treatment}: {Names.List([.. names], "columns")}. "
                + "The predictions may be less accurate than in the run.";
        }
    }

    private static PredictionInput ReadArray(string path, Stream file, SavedModel model)
    {
        using var npz = NpzReader.Open(path, file, FileFormat.Npz);
        string[] usual = ["X", "test_X", "test_images"];
        var name = npz.Names is [var only] ? only : usual.FirstOrDefault(npz.Contains, usual[0]);
        var array = NpzArrays.ReadFeatures(npz, path, name);

        // Images with their channels last have the right number of features, but in another order.
        ImageAxes.Detect(new(path, Image: model.Image is { Channels: > 1 } image ? image : null), $"{path}, array '{name}'", array.Shape);
        var exact = NeedsDigits(model.Description) ? npz.ReadAsDouble(name).Data : null;
        var samples = CreateSamples(array.Data, exact, NpzArrays.Width(array.Shape));
        List<string> notes = [];
        if (new GapMarkers(model.Description.Table?.MissingValues ?? []).InspectArray(path, array.Data) is { } marked)
            notes.Add(marked);
        if (npz.Names.Count > 2)
            notes.Add($"{path}: the predictions are for the array '{name}'.");
        if (model.Description.Columns is { } columns)
            notes.Add($"{path} has no column names, so its features are read by position as {Names.List(columns, "columns")}.");
        return new(samples, [.. Enumerable.Range(0, samples.Count)], samples.Count, notes);
    }

    private static Dataset CreateSamples(float[] features, double[]? exact, int width)
    {
        var labels = new StoredLabels("", new double[features.Length / width]);
        return (new StoredSamples(features, width, null, labels) { Exact = exact }).WithAllDigits().WithTargets();
    }
}

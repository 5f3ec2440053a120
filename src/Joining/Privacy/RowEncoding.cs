using System.Globalization;
using Starling.Experiments.Setup.Data;
using Starling.Files.Tables;
using Starling.Training.Data.Sources;

namespace Starling.Joining.Privacy;

/// <summary>A row that fits the experiment.</summary>
/// <param name="Cells">For each column, its number, or the position of its category. An unknown category is −1.</param>
/// <param name="Label">The index of its class, or its target.</param>
internal readonly record struct PrivateRow(ReadOnlyMemory<float> Cells, float Label);

/// <summary>Applies the experiment's preprocessing to one row at a time. Nothing is fitted, and a row never causes an error.</summary>
internal sealed class RowEncoding
{
    private readonly Dictionary<string, float> _relabelled;
    private readonly GapMarkers _markers;
    private readonly bool _takesIndices;
    private readonly Spellings _classes;
    private readonly Spellings _relabelledKeys;
    private readonly Spellings?[] _categories;
    private readonly Normalisation? _normalisation;
    private readonly double[]? _classWeights;

    /// <exception cref="InputException">The keys of the experiment do not fit each other.</exception>
    public RowEncoding(OfferedExperiment offer)
    {
        var data = offer.Experiment.Data;
        var reader = new TableReader(TableRules.From(data.Options));
        reader.Begin("data.columns", RepeatedNames.MakeUnique(offer.FindValues("data.columns") ?? []));
        _markers = reader.Markers;
        Rules = reader.Rules with { Label = offer.Label };
        Input = ExternalSource.ShapeOf(data.Options);
        Columns = TableEncoding.Declare(reader.Columns).Columns;
        if (Columns.Count > 0 && Columns.Sum(column => column.CountFeatures()) != Input.Features)
            throw new PrivacyRefusal("data.columns", "they do not match data.features; have both corrected");
        _classes = NumberValues(offer.FindValues("data.class_names") ?? []);
        _takesIndices = !_classes.Values.Any(CsvNumbers.IsNumber);

        // If the server's texts were parsed for each matching row, the loading time would count those rows.
        _relabelled = (Rules.Relabel ?? OptionValues.None).ToDictionary(
            entry => TableCells.Canonicalise(entry.Name), entry => ParseLabel(TableCells.Canonicalise((string)entry.Value!)));
        _relabelledKeys = new(_relabelled.Keys, RunOrigin.New);
        _categories = [.. Columns.Select(column => column.Categories is null ? null : NumberValues(column.Categories))];
        _normalisation = data.Normalise is null ? null : Normalisation.Given(data.Normalise, Input);
        _classWeights = (ClassWeights.Find(offer.Experiment) as IEnumerable<double>)?.ToArray();
        if (offer.Experiment.Model.HasClasses != Input.Classes > 0)
            throw new PrivacyRefusal("model.loss", "it does not match data.classes; have one of them corrected");
    }

    public TableRules Rules { get; }

    public InputShape Input { get; }

    /// <summary>The feature columns. Empty if the experiment names none.</summary>
    public IReadOnlyList<EncodedColumn> Columns { get; }

    /// <summary>Returns one sample of zeros, which the rest of the client gets in place of the site's rows.</summary>
    public Dataset CreatePlaceholder() => CreateDataset(new float[Input.Features], label: 0);

    /// <summary>Returns a row of zeros, which takes the time of a row that does not fit.</summary>
    public PrivateRow CreateEmptyRow() => new(new float[Rules.Categories is null ? Input.Features : Columns.Count], Label: 0);

    /// <summary>Returns the value for <see cref="PrivateRow.Cells"/>, or NaN if the cell does not fit.</summary>
    public float ParseCell(int column, string cell, char separator)
    {
        // A listed category, such as NA for Namibia, is no gap.
        var position = _categories[column]?.Find(TableCells.Canonicalise(cell, separator)) ?? -1;
        var isGap = (_markers.Contains(cell, separator) || TableCells.IsGap(cell)) && position < 0;
        if (isGap && Rules.Missing is TableRules.Drop)
            return float.NaN;
        if (_categories[column] is not null)
            return isGap ? Columns[column].CountFeatures() - 1 : position;
        return isGap ? (float)(Columns[column].Fill ?? double.NaN) : ParseNumber(cell, separator);
    }

    /// <summary>Returns the row, or null if a cell or the label does not fit.</summary>
    public PrivateRow? CreateRow(ReadOnlyMemory<float> cells, string label, char separator)
    {
        var isGap = _markers.Contains(label, separator);
        label = TableCells.Canonicalise(label, separator);
        var parsed = ParseLabel(label);
        var value = _relabelled.GetValueOrDefault(_relabelledKeys.Respell(label), isGap ? float.NaN : parsed);
        var isFinite = float.IsFinite(value);
        foreach (var cell in cells.Span)
            isFinite &= float.IsFinite(cell);
        return isFinite ? new(cells, value) : null;
    }

    /// <summary>Returns a row as the model sees it. Expanding all rows would let a server count them by filling memory.</summary>
    /// <exception cref="NotFiniteNumberException">A normalised feature overflows.</exception>
    public Dataset CreateSample(PrivateRow row)
    {
        var features = Rules.Categories is null ? row.Cells.ToArray() : ExpandCategories(row.Cells.Span);
        try
        {
            _normalisation?.Apply(features, features.Length);
        }
        catch (InputException e)
        {
            throw new NotFiniteNumberException(e.Message);
        }

        var sample = CreateDataset(features, _normalisation?.Targets?.Apply(row.Label) ?? row.Label);
        return _classWeights is null ? sample : sample.WithClassWeights(_classWeights);
    }

    private static Spellings NumberValues(IReadOnlyList<string> values) => new(TableEncoding.ListCanonical(values), RunOrigin.New);

    private static float ParseNumber(string cell, char separator) =>
        new CsvNumbers(separator).ReadOrFlag(cell, line: 1, out var value) is null ? (float)value : float.NaN;

    private float ParseLabel(string label)
    {
        if (Input.Classes == 0)
            return ParseNumber(label, ',');
        var index = _classes.Find(label);
        if (index < 0)
        {
            var isIndex = int.TryParse(label, CultureInfo.InvariantCulture, out index) && _takesIndices;
            if (!isIndex)
                return float.NaN;
        }

        return index >= 0 && index < Input.Classes ? index : float.NaN;
    }

    private float[] ExpandCategories(ReadOnlySpan<float> cells)
    {
        var features = new float[Input.Features];
        var start = 0;
        for (var column = 0; column < cells.Length; column++)
        {
            if (_categories[column] is null)
                features[start] = cells[column];
            else if (cells[column] >= 0)
                features[start + (int)cells[column]] = 1;
            start += Columns[column].CountFeatures();
        }

        return features;
    }

    private Dataset CreateDataset(float[] features, float label) => Input.Classes == 0
        ? Dataset.OfTargets(features, features.Length, [label], Input.Image)
        : Dataset.OfFloats(features, features.Length, [(int)label], Input.Classes, Input.Image);
}

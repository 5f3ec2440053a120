namespace Starling.Files.Tables;

/// <summary>A cell that needs a key of the experiment file, or a correction.</summary>
/// <param name="Place">Its file, line and column.</param>
/// <param name="Problem">Why it is not a number.</param>
internal sealed record TableFinding(string Place, string Problem)
{
    public override string ToString() => $"{Place}: {Problem}";
}

/// <summary>A feature column over all files of a dataset. It gives each category a code, in the order of their first appearance.</summary>
internal sealed class FeatureColumn
{
    /// <summary>The most values that <c>categories: auto</c> encodes.</summary>
    public const int MaxCategories = 200;

    // Test samples may have further values. Beyond this number, the column is certainly no category.
    private const int MaxCodes = 100_000;

    private readonly Dictionary<string, int> _codes = [];
    private readonly Dictionary<string, int> _spellings = [];
    private readonly Dictionary<string, int>.AlternateLookup<ReadOnlySpan<char>> _lookup;
    private readonly List<string> _values = [];
    private readonly HashSet<string> _listed = [];
    private readonly HashSet<float> _numbersBesideText = [];

    private FeatureColumn(string name)
    {
        Name = name;
        _lookup = _spellings.GetAlternateLookup<ReadOnlySpan<char>>();
    }

    public string Name { get; }

    /// <summary>Whether <c>data.categories</c> names the column, so that its numbers are categories too.</summary>
    public bool IsDeclared { get; private set; }

    /// <summary>The values that <c>data.categories</c> lists for it, or null.</summary>
    public IReadOnlyList<string>? DeclaredValues { get; private set; }

    /// <summary>The number that <c>data.missing</c> gives for it, or null.</summary>
    public double? DeclaredFill { get; private set; }

    /// <summary>The canonical value of each code.</summary>
    public IReadOnlyList<string> Values => _values;

    public bool IsCategorical => IsDeclared || _values.Count > 0;

    /// <summary>Whether it has so many values that no more are collected. The table is then rejected.</summary>
    public bool IsFull => _values.Count >= MaxCodes;

    public bool HasNumbers { get; set; }

    /// <summary>Whether its numbers count the rows, as those of an ID do.</summary>
    public bool CountsRows { get; set; }

    public TableFinding? FirstText { get; set; }

    public TableFinding? FirstGap { get; set; }

    /// <summary>Whether a number in it is a gap because of <c>data.missing_values</c>.</summary>
    public bool HasNumericMarker { get; set; }

    /// <summary>The first cell that is meant as a number, but cannot be used as one.</summary>
    public TableFinding? FirstInvalid { get; set; }

    /// <summary>The first cell such as Infinity.</summary>
    public TableFinding? FirstNonFinite { get; set; }

    /// <summary>All spellings of such cells.</summary>
    public HashSet<string> NonFiniteCells { get; } = [];

    /// <summary>Whether its texts and the numbers of <see cref="CountNumber"/> are more than <see cref="MaxCategories"/>.</summary>
    public bool HasTooManyValues => _values.Count + _numbersBesideText.Count > MaxCategories;

    /// <summary>Creates the feature columns with what the rules declare for them.</summary>
    /// <exception cref="InputException">The rules name another column, or contradict each other.</exception>
    public static FeatureColumn[] CreateAll(IReadOnlyList<string> names, TableRules rules)
    {
        FeatureColumn[] columns = [.. names.Select(name => new FeatureColumn(name))];
        if (!rules.NeedsEncoding)
            return columns;
        if (names.CountBy(name => name).FirstOrDefault(name => name.Value > 1).Key is { } repeated)
            throw new InputException($"data: two columns are named '{repeated}'; rename or remove one.");
        foreach (var (column, values) in MatchEntries("data.categories", rules.Categories, columns))
            column.DeclareValues(values as IReadOnlyList<string>);
        foreach (var (column, fill) in MatchEntries("data.missing", rules.Missing, columns))
            column.DeclaredFill = (double)fill!;
        return columns;
    }

    /// <summary>Counts a number of a column that also has text.</summary>
    public void CountNumber(float number)
    {
        if (!HasTooManyValues && !float.IsNaN(number))
            _numbersBesideText.Add(number);
    }

    /// <summary>Whether a cell is one of <see cref="DeclaredValues"/>.</summary>
    public bool ListsValue(ReadOnlySpan<char> cell, char separator) => _listed.Contains(TableCells.Canonicalise(cell, separator));

    public bool TryGetCode(ReadOnlySpan<char> cell, out int code) => _lookup.TryGetValue(cell, out code);

    /// <summary>Returns the code for a spelling that has not occurred before.</summary>
    public int AddSpelling(ReadOnlySpan<char> cell, char separator)
    {
        var value = TableCells.Canonicalise(cell, separator);
        if (_codes.TryAdd(value, _values.Count))
            _values.Add(value);
        return _lookup[cell] = _codes[value];
    }

    /// <summary>Returns the error for a column with more than <see cref="MaxCategories"/> values.</summary>
    public string DescribeExcess() =>
        $"column '{Name}' has more than {MaxCategories} different values, such as {Names.List([_values[0]], "values")}";

    private static IEnumerable<(FeatureColumn Column, object? Value)> MatchEntries(string key, object? mapping, FeatureColumn[] columns)
    {
        var names = Array.ConvertAll(columns, column => column.Name);
        var positions = names.Index().ToDictionary(name => name.Item, name => name.Index);
        var matched = new HashSet<int>();
        foreach (var (name, value) in mapping as OptionValues ?? OptionValues.None)
        {
            if (!positions.TryGetValue(name, out var position))
                position = Names.Find(names, name);
            if (position < 0)
                throw new InputException($"{key}: '{name}' is not a feature column; remove it, or use {Names.List(names, "columns")}.");
            if (!matched.Add(position))
                throw new InputException($"{key}: column '{names[position]}' is named twice; remove one entry.");
            yield return (columns[position], value);
        }
    }

    private void DeclareValues(IReadOnlyList<string>? values)
    {
        IsDeclared = true;
        DeclaredValues = values;
        foreach (var value in values ?? [])
        {
            if (!_listed.Add(TableCells.Canonicalise(value)))
                throw new InputException($"data.categories: column '{Name}' lists the value '{value}' twice; remove one.");

            // A listed value such as NA, the code of Namibia, is no gap.
            if (TableCells.IsGap(value))
                AddSpelling(value, ',');
        }
    }
}

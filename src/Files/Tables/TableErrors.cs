namespace Starling.Files.Tables;

/// <summary>Turns what was found in the columns of a dataset into one error, with the keys that would make it readable.</summary>
internal sealed partial class TableErrors
{
    private const int MaxListed = 20;

    private readonly TableReader _reader;
    private readonly List<string> _faults = [];
    private readonly List<string> _findings = [];
    private readonly List<FeatureColumn> _toEncode = [];
    private readonly List<FeatureColumn> _toIgnore = [];
    private readonly HashSet<string> _markers = [];
    private bool _hasGaps;
    private int _misleadingColumns;

    public TableErrors(TableReader reader)
    {
        _reader = reader;
        if (reader.MissingHeader is { } header)
            _findings.Add(header);
        foreach (var column in reader.Columns)
            CheckColumn(column);
        if (reader.FirstLabelGap is { } gap)
            _findings.Add($"{Shorten(gap)}, so the row has no label");
        _markers.UnionWith(reader.UndeclaredLabelMarkers);
    }

    /// <summary>Whether the table could be trained on, although some of its columns would mislead.</summary>
    public bool IsReadable => _faults.Count == 0 && _findings.Count == _misleadingColumns;

    private TableRules Rules => _reader.Rules;

    /// <summary>Returns one error for each column that needs a correction, and one for all that need a key.</summary>
    public List<string> List() => _findings.Count > 0 ? [.. _faults.Take(MaxListed), DescribeKeys()] : [.. _faults.Take(MaxListed)];

    private static string QuoteName(string name) =>
        name.Length > 0 && name.All(letter => char.IsLetterOrDigit(letter) || letter == '_')
        && !name.Equals("null", StringComparison.OrdinalIgnoreCase)
            ? name
            : $"'{name.Replace("'", "''", StringComparison.Ordinal)}'";

    private static string FormatList(IEnumerable<string> names) => $"[{string.Join(", ", names.Select(QuoteName))}]";

    private void CheckColumn(FeatureColumn column)
    {
        if (column.FirstNonFinite is { } nonFinite)
            SuggestMarkers(column, nonFinite, column.NonFiniteCells);
        if (column.FirstInvalid is { } invalid)
            _faults.Add($"{invalid}.");
        else if (column is { FirstText: { } text, HasNumbers: true })
            CheckMixed(column, text);
        else if (column.IsCategorical)
            CheckCategories(column);
        else if (column.CountsRows)
            LeaveOut(column, "counts the rows, as an ID does, and may give the label away", "list the features in data.columns");
        else if (column is { FirstGap: not null, HasNumbers: false, DeclaredFill: null, FirstNonFinite: null }
            && Rules.Use == TableUse.Simulation)
            LeaveOut(column, "has no values");
        else if (column is { FirstGap: { } gap, DeclaredFill: null } && Rules.Missing is not TableRules.Mean)
        {
            _findings.Add(Shorten(gap));
            _hasGaps = true;
        }
    }

    private void CheckMixed(FeatureColumn column, TableFinding text)
    {
        // A single word among many different numbers is a typing error or a marker, and not one of many codes.
        var words = column.Values.Count(value => !GapMarkers.IsUsual(value));
        if (words == 0)
        {
            SuggestMarkers(column, text, column.Values);
        }
        else if (words > 1 && column.HasTooManyValues)
        {
            _findings.Add($"{Shorten(text)}, and more than {FeatureColumn.MaxCategories} different values are too many for categories");
            _toIgnore.Add(column);
        }
        else
        {
            var key = column.HasTooManyValues ? "data.ignore_columns" : "data.categories";
            _faults.Add($"{text}, but other cells of the column are; correct it, list it in data.missing_values, "
                + $"or name the column in {key}.");
        }
    }

    private void SuggestMarkers(FeatureColumn column, TableFinding first, IEnumerable<string> markers)
    {
        _findings.Add(Shorten(first));
        _markers.UnionWith(markers);
        _hasGaps |= column is { HasNumbers: true, DeclaredFill: null } && Rules.Missing is not (TableRules.Mean or TableRules.Drop);
    }

    private void CheckCategories(FeatureColumn column)
    {
        var isEncoded = column.IsDeclared || Rules.Categories is TableRules.Auto;
        if (column.IsFull || (!isEncoded && column.HasTooManyValues))
        {
            _findings.Add(column.DescribeExcess());
            _toIgnore.Add(column);
        }
        else if (!column.IsDeclared && 2 * column.Values.Count(Date().IsMatch) > column.Values.Count)
        {
            var example = Names.List([column.Values[0]], "values");
            LeaveOut(column, $"holds dates, such as {example}", "name it in data.categories", isReadable: isEncoded);
        }
        else if (!isEncoded)
        {
            _findings.Add($"column '{column.Name}' contains text, such as {Names.List([column.Values[0]], "values")}");
            _toEncode.Add(column);
        }
    }

    // A column that the user can insist on is only misleading.
    private void LeaveOut(FeatureColumn column, string reason, string? howToKeep = null, bool isReadable = true)
    {
        _findings.Add($"column '{column.Name}' {reason}{(howToKeep is null ? "" : $" (to keep it, {howToKeep})")}");
        _toIgnore.Add(column);
        _misleadingColumns += howToKeep is not null && isReadable ? 1 : 0;
    }

    private string Shorten(TableFinding finding) => $"{finding}".Replace($"{_reader.FirstPath}, ", "", StringComparison.Ordinal);

    private string DescribeKeys()
    {
        List<string> lines = [$"{_reader.FirstPath}: the table needs more settings:"];
        lines.AddRange(_findings.Take(MaxListed).Select(finding => $"  {finding}"));
        if (_findings.Count > MaxListed)
            lines.Add($"  and {_findings.Count - MaxListed} more columns");
        lines.Add(Rules.Use == TableUse.Site
            ? "Ask the experiment's author to set these keys in its data section:"
            : "Set these keys in the data section:");
        lines.AddRange(ListKeys().Select(key => $"  {key}"));
        return string.Join('\n', lines);
    }

    private IEnumerable<string> ListKeys()
    {
        if (_reader.MissingHeader is not null)
            yield return "header: false";
        if (_toIgnore.Count > 0 && Rules.Columns is null)
            yield return $"ignore_columns: {FormatList(Rules.IgnoredColumns.Concat(_toIgnore.Select(column => column.Name)))}";
        else if (_toIgnore.Count > 0)
            yield return $"columns: {FormatList(_reader.Columns.Except(_toIgnore).Select(column => column.Name))}";
        if (_toEncode.Count > 0)
            yield return $"categories: {SuggestCategories()}";
        if (_markers.Count > 0)
            yield return $"missing_values: {FormatList(Rules.MissingValues.Concat(_markers.Order(StringComparer.Ordinal)))}";
        if (_hasGaps || (_reader.FirstLabelGap is not null && Rules.Missing is null))
            yield return $"missing: {(_hasGaps ? TableRules.Mean : TableRules.Drop)}";
    }

    private string SuggestCategories()
    {
        if (Rules is { Categories: null, Use: TableUse.Simulation })
            return TableRules.Auto;
        var columns = _reader.Columns.Where(column => column.IsDeclared).Concat(_toEncode);
        return $"{{ {string.Join(", ", columns.Select(column => $"{QuoteName(column.Name)}: {SuggestValues(column)}"))} }}";
    }

    private string SuggestValues(FeatureColumn column)
    {
        if (column.DeclaredValues is { } declared)
            return FormatList(declared);
        return Rules.Use == TableUse.Site ? FormatList(column.Values.Order(StringComparer.Ordinal)) : TableRules.Auto;
    }

    // 2026-03-02, 2.3.2026, 3/2/26, 2 March 2026 or Mar 2, 2026, perhaps with a time.
    [GeneratedRegex(
        @"^(\d{4}([-/.]\d\d?){2}|(\d\d?[-/.] ?){2}(\d\d){1,2}|(\d\d?[-. ]+\p{L}{3,9}|\p{L}{3,9}\.? \d\d?)[-., ]+(\d\d){1,2})([T ]|$)")]
    private static partial Regex Date();
}

namespace Starling.Files.Tables;

/// <summary>Collects the cells of one CSV or Parquet table, row by row.</summary>
/// <param name="path">The file, for messages.</param>
/// <param name="reader">Holds what all files of the dataset share.</param>
/// <param name="label">The name of the label column.</param>
/// <param name="separator">The file's delimiter, which decides whether a comma can be a decimal mark.</param>
internal sealed class TableRows(string path, TableReader reader, string label, char separator)
{
    private const int MaxFaults = 20;

    private readonly TableRules _rules = reader.Rules;
    private readonly CsvNumbers _numbers = new(separator);
    private readonly double[] _row = new double[reader.Columns.Length];
    private readonly List<float> _features = [];
    private readonly List<double> _exact = [];
    private readonly List<double> _labels = [];
    private readonly List<string> _texts = [];
    private readonly List<string> _clients = [];
    private readonly List<(int Row, string? Client)> _dropped = [];
    private readonly List<string> _faults = [];
    private readonly HashSet<string> _names = [];
    private int _line;
    private int _kept;
    private bool _isDropped;
    private string? _client;
    private TableFinding? _firstDrop;
    private (int Line, string Text)? _firstTextLabel;
    private int? _firstNumberLine;

    /// <summary>What messages call the numbers that <see cref="BeginRow"/> gets.</summary>
    public string LineName { get; init; } = "line";

    public bool HasTooManyFaults => _faults.Count >= MaxFaults;

    private bool IsForPrediction => _rules.Use == TableUse.Prediction;

    public void BeginRow(int line)
    {
        _line = line;
        _isDropped = false;
    }

    /// <summary>Sets a feature of a column that is not categorical.</summary>
    public void SetNumber(int feature, double value)
    {
        reader.Columns[feature].HasNumbers = true;
        _row[feature] = value;
    }

    /// <summary>Sets a feature from a trimmed cell.</summary>
    public void SetCell(int feature, ReadOnlySpan<char> cell)
    {
        var column = reader.Columns[feature];
        if (column.IsCategorical && (column.TryGetCode(cell, out var code) || column.IsFull))
            _row[feature] = code;
        else if (TableCells.IsGap(cell))
            _row[feature] = ReadGap(column, cell);
        else if (column.IsDeclared)
            _row[feature] = ReadCategory(column, cell);
        else if (_numbers.ReadOrFlag(cell, _line, out var value) is { } problem)
            _row[feature] = IsMarker(cell) ? ReadGap(column, cell) : ReadText(feature, cell, problem);
        else if (reader.Markers.Contains(value) && IsMarker(cell))
            _row[feature] = ReadGap(column, cell);
        else
        {
            SetNumber(feature, value);
            if (column.FirstText is not null)
                column.CountNumber((float)value);
        }
    }

    public void SetClient(ReadOnlySpan<char> cell, string column)
    {
        if (cell.IsEmpty)
            AddFault($"{Locate(column, _line)}: the cell is empty; every row needs a client.");
        _client = Intern(cell);
    }

    /// <summary>Keeps or drops the row. For a prediction, the label is ignored.</summary>
    public void EndRow(ReadOnlySpan<char> labelCell)
    {
        if (!IsForPrediction && !_isDropped)
            AddLabel(labelCell);
        if (_isDropped)
        {
            _dropped.Add((_kept + _dropped.Count, _client));
            return;
        }

        _kept++;
        if (_client is not null)
            _clients.Add(_client);
        if (_rules.KeepsDigits)
        {
            _exact.AddRange(_row.AsSpan());
            return;
        }

        foreach (var value in _row)
            _features.Add((float)value);
    }

    /// <summary>Ends a row whose cells do not fit the columns.</summary>
    public void RejectRow(string problem)
    {
        var finding = new TableFinding($"{path}, {LineName} {_line}", problem);
        if (!IsForPrediction)
        {
            AddFault($"{finding}.");
            return;
        }

        _firstDrop ??= finding;
        _dropped.Add((_kept + _dropped.Count, null));
    }

    public void AddFault(string fault)
    {
        if (!HasTooManyFaults && !_faults.Contains(fault))
            _faults.Add(fault);
    }

    /// <exception cref="InputException">There is no usable row, or a row or label is invalid.</exception>
    public ParsedTable ToTable()
    {
        CheckRows();
        var exact = _rules.KeepsDigits ? _exact.ToArray() : null;
        var features = exact is null ? [.. _features] : Array.ConvertAll(exact, value => (float)value);
        return new(path, reader.ColumnNames, _kept, features, _firstTextLabel is null ? [.. _labels] : [])
        {
            Exact = exact,
            LabelColumn = label,
            TextLabels = _firstTextLabel is null ? null : [.. _texts],
            Clients = _client is null ? null : [.. _clients],
            Dropped = _dropped,
            FirstDrop = _firstDrop,
            HasDecimalCommas = _numbers.HasCommas,
        };
    }

    private static string DescribeGap(ReadOnlySpan<char> cell) => cell.IsEmpty ? "the cell is empty" : $"'{cell}' is a missing value";

    private void CheckRows()
    {
        if (_numbers.Fault is { } mixed)
            AddFault($"{path}: {mixed}");
        if (_firstTextLabel is var (line, text) && _firstNumberLine is { } numberLine)
        {
            reader.UndeclaredLabelMarkers.UnionWith(_texts.Where(GapMarkers.IsUsual));
            if (TableCells.IsGap(text))
                reader.FirstLabelGap ??= new(Locate(label, line), DescribeGap(text));
            else if (_texts.TrueForAll(other => GapMarkers.IsUsual(other) || TableCells.IsGap(other)))
                reader.FirstLabelGap ??= new(Locate(label, line), $"'{text}' is not a number");
            else
                AddFault($"{Locate(label, line)}: '{text}' is text, but the label in {LineName} {numberLine} is a number; "
                    + "write all labels as numbers or all as text.");
        }

        if (_faults.Count > 0)
            throw new InputException([.. _faults, .. new TableErrors(reader).List()]);
        if (_kept == 0 && _firstDrop is not null)
            throw new InputException($"{_firstDrop}, and no other row is usable either; correct the column, or leave it out.");
        if (_kept == 0)
            throw new InputException($"{path}: there are no rows below the header.");
        if (_numbers.Doubt is { } doubt)
            _rules.Text.Run.Reject($"{path}: {doubt}");
    }

    private double ReadGap(FeatureColumn column, ReadOnlySpan<char> cell)
    {
        column.HasNumericMarker |= cell is [.., >= '0' and <= '9'];
        if (_rules.Missing is TableRules.Drop || (IsForPrediction && column is { IsDeclared: false, DeclaredFill: null }))
            DropRow(column.Name, DescribeGap(cell));
        else
            column.FirstGap ??= new(Locate(column.Name, _line), DescribeGap(cell));
        return double.NaN;
    }

    private bool IsMarker(ReadOnlySpan<char> cell) => reader.Markers.Contains(cell, separator);

    private double ReadCategory(FeatureColumn column, ReadOnlySpan<char> cell) =>
        IsMarker(cell) && !column.ListsValue(cell, separator) ? ReadGap(column, cell) : column.AddSpelling(cell, separator);

    private double ReadText(int feature, ReadOnlySpan<char> cell, string problem)
    {
        var column = reader.Columns[feature];
        if (IsForPrediction)
        {
            DropRow(column.Name, problem);
            return double.NaN;
        }

        if (CsvNumbers.IsNoNumber(cell))
        {
            column.FirstNonFinite ??= new(Locate(column.Name, _line), problem);
            column.NonFiniteCells.Add(Intern(cell));
            return double.NaN;
        }

        if (CsvNumbers.IsMalformed(cell))
        {
            column.FirstInvalid ??= new(Locate(column.Name, _line), problem);
            return double.NaN;
        }

        if (column is { FirstText: null, HasNumbers: true })
            CountEarlierNumbers(feature);
        column.FirstText ??= new(Locate(column.Name, _line), problem);
        return column.AddSpelling(cell, separator);
    }

    private void CountEarlierNumbers(int feature)
    {
        for (var at = feature; at < _kept * _row.Length; at += _row.Length)
            reader.Columns[feature].CountNumber(_rules.KeepsDigits ? (float)_exact[at] : _features[at]);
    }

    private void DropRow(string column, string problem)
    {
        _isDropped = true;
        _firstDrop ??= new(Locate(column, _line), problem);
    }

    private void AddLabel(ReadOnlySpan<char> cell)
    {
        var numbers = _numbers;
        if (reader.Relabelling?.FindReplacement(cell, separator) is { } replacement)
        {
            cell = replacement;
            numbers = new(',');
        }
        else if (IsMarker(cell))
        {
            reader.FirstMarkedLabel ??= cell.ToString();
            AddLabelGap(cell);
            return;
        }

        if (TableCells.IsGap(cell) && (!_rules.IsPlain || cell.IsEmpty || CsvNumbers.IsNoNumber(cell)))
            AddLabelGap(cell);
        else if (_firstTextLabel is not null && cell.SequenceEqual(_texts[^1]))
            _texts.Add(_texts[^1]);
        else if (numbers.Read(cell, _line, out var value) is not { } problem)
        {
            _labels.Add(value);
            _firstNumberLine ??= _line;
        }
        else if (CsvNumbers.IsNoNumber(cell))
        {
            reader.UndeclaredLabelMarkers.Add(Intern(cell));
            reader.FirstLabelGap ??= new(Locate(label, _line), problem);
        }
        else if (value != 0)
            AddFault($"{Locate(label, _line)}: {problem}.");
        else
        {
            _texts.Add(Intern(cell));
            _firstTextLabel ??= (_line, _texts[0]);
        }
    }

    // Labels are never imputed.
    private void AddLabelGap(ReadOnlySpan<char> cell)
    {
        if (_rules.Missing is null)
            reader.FirstLabelGap ??= new(Locate(label, _line), DescribeGap(cell));
        else
            DropRow(label, DescribeGap(cell));
    }

    // A few names are repeated in many rows.
    private string Intern(ReadOnlySpan<char> text)
    {
        if (!_names.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(text, out var known))
        {
            known = text.ToString();
            _names.Add(known);
        }

        return known;
    }

    private string Locate(string column, int line) => $"{path}, {LineName} {line}, column '{column}'";
}

namespace Starling.Files;

/// <summary>Takes in the rows below the header of a table and remembers what is wrong with them.</summary>
internal sealed class CsvRows(string path, CsvHeader header, LaterRules laterRules, bool keepsDigits)
{
    private const int MaxFaults = 20;
    private readonly CsvNumbers _numbers = new(header.Start.Separator);
    private readonly List<float> _features = [];
    private readonly List<double>? _exact = keepsDigits ? [] : null;
    private readonly List<double> _labels = [];
    private readonly List<string> _texts = [];
    private readonly List<string> _clients = [];
    private readonly List<string> _faults = [];
    private readonly HashSet<string> _names = [];
    private readonly Dictionary<int, Words> _words = [];
    private int _rows;
    private int _longer;
    private (int Line, string Text)? _text;
    private int _numberLine;

    /// <summary>Takes in a row; false after too many faults.</summary>
    /// <param name="below">Line, 1 for the first below the header.</param>
    /// <param name="row">The row.</param>
    public bool Add(int below, CsvText.Row row)
    {
        var line = below + header.Start.Line;
        _rows++;
        if (header.Start.FaultOf(row) is { } fault)
        {
            _longer += row.Count == header.Start.Columns.Length + 1 ? 1 : 0;

            // A column without a name is the same fault in every row.
            fault = fault.StartsWith("column", StringComparison.Ordinal) ? $"{path}: {fault}." : $"{path}, line {line}: {fault}.";
            if (!_faults.Contains(fault))
                _faults.Add(fault);
            return _faults.Count < MaxFaults;
        }

        if (header.Clients >= 0)
            AddClient(row[header.Clients], line);
        AddLabel(row[header.Label], line);
        foreach (var column in header.Features)
        {
            if (header.Start.Separator == ',' && row.TryRead(column, out var number))
                AddFeature(number);
            else if (_numbers.ReadOrFlag(row[column], line, out var value) is { } problem)
                AddNoNumber(column, row[column], $"{Where(line, column)}: {problem}.");
            else
                AddFeature(value);
        }

        return _faults.Count < MaxFaults;
    }

    /// <summary>The table.</summary>
    /// <exception cref="InputException">There was no row, or something was wrong.</exception>
    public CsvTable ToTable()
    {
        foreach (var (column, (cells, word, first)) in _words)
        {
            if (cells == _rows && _rows > 1)
            {
                _faults[_faults.IndexOf(first)] = $"{path}, column '{header.Start.Columns[column]}': the column contains text, such as "
                    + $"'{word}', but features must be numbers; remove the column, or encode it as numbers.";
            }
        }

        if (_rows > 1 && _longer == _rows)
        {
            throw new InputException(
                $"{path}: every row has one more cell than the header. If R wrote row names, omit them with row.names=FALSE. If numbers "
                + "have decimal commas, use semicolons as the delimiter.");
        }

        if (_numbers.Fault is { } mixed)
            _faults.Add($"{path}: {mixed}");
        if (_text is var (line, text) && _numberLine > 0)
        {
            _faults.Add($"{Where(line, header.Label)}: '{text}' is text, but the label in line {_numberLine} is a number; "
                + "write all labels as numbers or all as text.");
        }

        if (_faults.Count > 0)
            throw new InputException([.. _faults.Take(MaxFaults)]);
        if (_rows == 0)
            throw new InputException($"{path}: there are no rows below the header.");
        if (_numbers.Doubt is { } doubt)
            laterRules.Reject($"{path}: {doubt}");
        var features = header.Features.Select(column => Names.Composed(header.Start.Columns[column]));
        return new([.. features], _rows, [.. _features], _text is null ? [.. _labels] : [])
        {
            Exact = _exact?.ToArray(),
            TextLabels = _text is null ? null : [.. _texts],
            Clients = header.Clients < 0 ? null : [.. _clients],
            HasDecimalCommas = _numbers.HasCommas,
            Above = header.Start.Above,
        };
    }

    private void AddFeature(double value)
    {
        _features.Add((float)value);
        _exact?.Add(value);
    }

    // A column of nothing but words is one fault.
    private void AddNoNumber(int column, ReadOnlySpan<char> cell, string fault)
    {
        var isWord = !cell.IsEmpty && !cell.ContainsAnyInRange('0', '9') && !CsvNumbers.IsNoNumber(cell);
        var (cells, word, first) = _words.TryGetValue(column, out var known) ? known : new(0, cell.ToString(), fault);
        if (isWord)
            _words[column] = new(cells + 1, word, first);
        if (!isWord || cells == 0 || cells < _rows - 1)
            _faults.Add(fault);
    }

    // What stands for a number and is not finite is no label of either kind.
    private void AddLabel(ReadOnlySpan<char> cell, int line)
    {
        var problem = _numbers.Read(cell, line, out var value);
        if (problem is null)
        {
            _labels.Add(value);
            _numberLine = _numberLine == 0 ? line : _numberLine;
        }
        else if (cell.IsEmpty || value != 0 || CsvNumbers.IsNoNumber(cell))
        {
            _faults.Add($"{Where(line, header.Label)}: {problem}.");
        }
        else
        {
            var text = Shared(cell);
            _texts.Add(text);
            _text ??= (line, text);
        }
    }

    private void AddClient(ReadOnlySpan<char> cell, int line)
    {
        if (cell.IsEmpty)
            _faults.Add($"{Where(line, header.Clients)}: the cell is empty; every row needs a client.");
        _clients.Add(Shared(cell));
    }

    // Few different names stand in many rows.
    private string Shared(ReadOnlySpan<char> text)
    {
        var names = _names.GetAlternateLookup<ReadOnlySpan<char>>();
        if (names.TryGetValue(text, out var known))
            return known;
        names.Add(text);
        return names.TryGetValue(text, out known) ? known : text.ToString();
    }

    private string Where(int line, int column) => $"{path}, line {line}, column '{header.Start.Columns[column]}'";

    // Of a column with words: their number, one of them, and the fault of the first.
    private sealed record Words(int Cells, string Word, string First);
}

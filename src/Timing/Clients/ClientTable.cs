namespace Starling.Timing.Clients;

/// <summary>
/// Columns of numbers about clients, from a CSV file whose first line names them, or from an NPZ file with the same names.
/// </summary>
internal sealed class ClientTable
{
    private const int MaxFaults = 20;

    private readonly string _path;
    private readonly Dictionary<string, double[]> _columns;

    private ClientTable(string path, Dictionary<string, double[]> columns) => (_path, _columns) = (path, columns);

    /// <summary>The options that name a file.</summary>
    public static IReadOnlyList<Option> Options(FileFormat format) =>
    [
        Option.File("path", "The trace file.", format),
        Option.Choice("format", "csv", "Format of the file.", "csv", "npz", "fedscale"),
    ];

    /// <summary>Reads a file with any number of rows.</summary>
    /// <param name="clientNames">The names of the clients, for the error if the file has a name in place of a number.</param>
    /// <exception cref="InputException">It cannot be read as the format that was said.</exception>
    public static ClientTable Read(OptionValues options, FileFormat format, IReadOnlyList<string>? clientNames = null)
    {
        var path = options.Text("path");
        return new(path, options.Text("format") == "csv" ? ReadCsv(path, format, clientNames ?? []) : ReadNpz(path, format));
    }

    /// <summary>Reads a file with a row for each client, ascending from 0.</summary>
    /// <exception cref="InputException">It cannot be read, or the clients are others.</exception>
    public static ClientTable OfEachClient(OptionValues options, FileFormat format, Population clients)
    {
        var path = options.Text("path");
        var table = options.Text("format") == "fedscale"
            ? new(path, FedScaleTraces.ReadSpeeds(path, clients))
            : Read(options, format, clients.Names);
        var ids = table.Column("client", min: 0);
        if (ids.Length == clients.Clients && ids.Index().All(id => id.Item == id.Index))
            return table;
        throw new InputException(
            $"{table._path}: column 'client' must count from 0 to {clients.Clients - 1}, one row per client; there are {ids.Length} rows.");
    }

    /// <summary>Whether there is such a column.</summary>
    public bool Has(string name) => _columns.ContainsKey(name);

    /// <summary>A column.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="min">The smallest value allowed.</param>
    /// <exception cref="InputException">There is none, or a value is smaller.</exception>
    public double[] Column(string name, double min)
    {
        if (!_columns.TryGetValue(name, out var values))
            throw new InputException($"{_path}: there is no column '{name}'; the columns are {string.Join(", ", _columns.Keys)}.");
        var wrong = Array.FindIndex(values, value => !(value >= min));
        return wrong < 0
            ? values
            : throw new InputException($"{_path}: '{name}' in row {wrong + 1} is {values[wrong]}; use {min} or more.");
    }

    /// <summary>A column of seconds, in nanoseconds.</summary>
    public long[] Times(string name) => Array.ConvertAll(Column(name, min: 0), Nanoseconds.FromSeconds);

    /// <summary>A column of speeds, in whole bits per second.</summary>
    public long[] Speeds(string name) => Array.ConvertAll(Column(name, min: 1), Nanoseconds.Round);

    private static Dictionary<string, double[]> ReadNpz(string path, FileFormat format)
    {
        using var npz = NpzReader.OpenOnly(path, format);
        var columns = npz.Names.ToDictionary(name => name, name => npz.ReadAsDouble(name).Data);
        return columns.Values.DistinctBy(column => column.Length).Count() <= 1
            ? columns
            : throw new InputException($"{path}: the arrays have different lengths; each needs one number per row.");
    }

    private static Dictionary<string, double[]> ReadCsv(
        string path, FileFormat format, IReadOnlyList<string> clientNames) => CsvText.Read(path, text =>
    {
        var start = CsvStart.Find(text, format.Arrays) ?? throw new InputException(
            $"{path}: the file is empty; its first line must name the columns {string.Join(", ", format.Arrays)}.");
        var (faults, numbers) = (new List<string>(), new CsvNumbers(start.Separator));
        var columns = ColumnsOf(path, start, format, faults);
        CsvText.ForEachRow(path, text, start, (line, row) =>
        {
            if (start.FaultOf(row) is { } fault)
                faults.Add($"{path}, line {line}: {fault}.");
            foreach (var (name, (column, values)) in columns)
            {
                var value = 0.0;
                if (column < row.Count && numbers.Read(row[column], line, out value) is { } problem)
                {
                    var explanation = name == "client" ? ExplainClient(row[column].ToString(), clientNames, problem) : problem;
                    faults.Add($"{path}, line {line}, column '{name}': {explanation}.");
                }

                values.Add(value);
            }

            return faults.Count < MaxFaults;
        });
        if ((numbers.Fault ?? numbers.Doubt) is { } unclear)
            faults.Add($"{path}: {unclear}");
        return faults.Count == 0
            ? columns.ToDictionary(column => column.Key, column => column.Value.Values.ToArray())
            : throw new InputException([.. faults.Take(MaxFaults)]);
    });

    private static string ExplainClient(string cell, IReadOnlyList<string> clientNames, string problem)
    {
        const string Rule = "clients are given by number";
        var client = Names.Find([.. clientNames.Select(Names.RemoveExtensions)], Names.RemoveExtensions(cell.Trim()));
        return client < 0 ? $"{problem}; {Rule}, from 0" : $"{Rule}; write {client} in place of {Names.List([cell], "names")}";
    }

    private static Dictionary<string, (int Column, List<double> Values)> ColumnsOf(
        string path, CsvStart start, FileFormat format, List<string> faults)
    {
        var columns = new Dictionary<string, (int, List<double>)>();
        foreach (var (column, name) in start.Columns.Index().Where(column => !start.IsUnnamed(column.Index)))
        {
            var array = Names.Find(format.Arrays, name);
            if (array < 0)
            {
                faults.Add(
                    $"{path}, line {start.Line}: unknown column '{name}'; "
                    + $"remove it, or rename it to one of {string.Join(", ", format.Arrays)}.");
            }
            else if (!columns.TryAdd(format.Arrays[array], (column, [])))
                faults.Add($"{path}, line {start.Line}: a column appears twice; remove one.");
        }

        return columns;
    }
}

namespace Starling.Runs.Scores;

/// <summary>Reads the rounds of a run as columns of numbers, with null where nothing was measured.</summary>
internal static class RunColumns
{
    public const string PersonalFile = "personal.csv";

    private static readonly Dictionary<string, RoundColumn> _standard = RoundRecord.Columns.ToDictionary(column => column.Name);

    // Every result has these, although a stored file may lack some.
    private static readonly string[] _required =
        [.. RoundRecord.Columns.Where(column => column.Unit != Unit.Text).Select(column => column.Name).Union(RoundCost.Columns)];

    /// <summary>Reads a metrics.csv.</summary>
    /// <param name="isWanted">Selects among the columns that not every run has.</param>
    /// <exception cref="InputException">It is missing or damaged.</exception>
    public static Dictionary<string, double?[]> Read(string path, Func<string, bool> isWanted)
    {
        if (RunFolder.Lacks(path))
            throw RunFolder.Lacking(path);
        var names = SelectNames(MetricsCsv.ReadNames(path), isWanted);
        var columns = names.Zip(MetricsCsv.ReadNumbers(path, names)).ToDictionary();
        return columns["round"].Contains(null)
            ? throw new InputException($"{path}: a row has no round number; the file is corrupt.")
            : columns;
    }

    /// <summary>Like <see cref="Read"/>, for rounds that are in memory.</summary>
    public static Dictionary<string, double?[]> From(IReadOnlyList<RoundRecord> records, Func<string, bool> isWanted) =>
        SelectNames(records.SelectMany(record => record.Extra?.Keys ?? []), isWanted)
            .ToDictionary(name => name, name => records.Select(record => ReadValue(record, name)).ToArray());

    public static double? ReadValue(RoundRecord record, string name)
    {
        if (!_standard.TryGetValue(name, out var column))
            return record.ExtraOf(name);
        return column.Of(record) is { } value ? Convert.ToDouble(value, CultureInfo.InvariantCulture) : null;
    }

    /// <summary>Adds the <see cref="MetricColumns.Fairness"/> of a run, if its personal.csv agrees with its metrics.csv.</summary>
    public static void AddFairness(Dictionary<string, double?[]> columns, RunFolder folder)
    {
        if (!columns.TryGetValue(Measure.PersonalAccuracy.Column, out var means) || !File.Exists(folder.In(PersonalFile)))
            return;
        string[][] lines = [.. SharedFile.ReadAllText(folder.In(PersonalFile)).ReplaceLineEndings("\n").Split('\n').Select(SplitCells)];
        var rows = lines.Skip(1).DistinctBy(cells => cells[0]).ToDictionary(cells => cells[0]);
        if (!ReadColumn($"{Measure.PersonalAccuracy.Column}_mean").SequenceEqual(means))
            return;
        foreach (var column in MetricColumns.Fairness)
            columns[column.Name] = ReadColumn(column.Name);

        double?[] ReadColumn(string name)
        {
            var place = Array.IndexOf(lines[0], name);
            var cells = Enumerable.Range(1, means.Length).Select(round => rows.GetValueOrDefault($"{round}")?.ElementAtOrDefault(place));
            return [.. cells.Select(cell => Configuration.ParseNumber(cell ?? ""))];
        }

        static string[] SplitCells(string line) => line.Split(',');
    }

    private static string[] SelectNames(IEnumerable<string> names, Func<string, bool> isWanted) =>
        [.. _required.Union(names.Distinct().Where(name => !_standard.ContainsKey(name) && isWanted(name)))];
}

namespace Starling.Training.Data;

/// <summary>Finds the features that count the rows, as an ID does. If the rows were sorted, they give the label away.</summary>
internal static class RowCounters
{
    private const int MinRows = 30, MaxRows = 5000, MaxValues = 1 << 20;

    /// <summary>Returns how many of the first rows <see cref="Find"/> needs, or 0 if they are too few or too wide.</summary>
    public static int CountNeededRows(int rows, int width) =>
        Math.Min(Math.Min(rows, MaxRows), MaxValues / width) is >= MinRows and var needed ? needed : 0;

    /// <param name="values">The first rows, shape (rows, width).</param>
    /// <param name="allRows">The number of rows that were numbered.</param>
    public static IEnumerable<int> Find(double[] values, int width, int allRows) =>
        from feature in Enumerable.Range(0, values.Length == 0 ? 0 : width)
        where double.IsInteger(values[feature]) && values[feature] != values[width + feature]
        let column = Enumerable.Range(0, values.Length / width).Select(row => values[(row * width) + feature]).ToArray()
        where Array.TrueForAll(column, double.IsInteger) && CountsRows(column, allRows)
        select feature;

    /// <summary>Marks such columns of a reader, unless the experiment lists the features.</summary>
    /// <param name="values">The features of all rows, one after another. Only the first are read.</param>
    public static void Mark(TableReader reader, IEnumerable<double> values, int rows)
    {
        var width = reader.Columns.Length;
        if (reader.Rules.AreColumnsListed || reader.Rules.Use == TableUse.Prediction || width == 0)
            return;
        foreach (var feature in Find([.. values.Take(CountNeededRows(rows, width) * width)], width, rows))
            reader.Columns[feature].CountsRows = true;
    }

    /// <inheritdoc cref="Mark(TableReader, IEnumerable{double}, int)"/>
    public static void Mark(TableReader reader, IReadOnlyList<ParsedTable> tables) => Mark(
        reader, tables.SelectMany(table => table.Exact ?? table.Features.Select(value => (double)value)), tables.Sum(table => table.Rows));

    // The rows of an ID may be shuffled, thinned by a split, or numbered again in each file.
    private static bool CountsRows(double[] values, int samples)
    {
        var steps = values.Zip(values.Skip(1), (before, after) => after - before).ToArray();
        if (Array.TrueForAll(steps, step => step > 0) || Array.TrueForAll(steps, step => step < 0))
            return true;
        if (steps.Count(step => step is >= 1 and <= 5) >= 0.98 * steps.Length)
            return true;
        return values.Max() - values.Min() < 1.5 * samples && values.Distinct().Count() == values.Length;
    }
}

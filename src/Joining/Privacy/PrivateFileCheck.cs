using Starling.Files.Npz;
using Starling.Files.Tables;

namespace Starling.Joining.Privacy;

/// <summary>Examines the file of a private site before it connects, so that no server can choose what is asked about the rows.</summary>
internal static class PrivateFileCheck
{
    private const int MaxRows = 1000;

    /// <summary>Returns the name of a column whose values are very large or very small, or null.</summary>
    /// <exception cref="InputException">The table is not UTF-8.</exception>
    public static string? FindExtremeColumn(string path)
    {
        if (!PrivateFile.IsNpz(path))
            InputFile.Read(path, file => TextFile.Decode(path, file, ReadToEnd));
        try
        {
            var columns = PrivateFile.IsNpz(path) ? ReadArray(path) : InputFile.Read(path, file => ReadTable(path, file));
            return columns.FirstOrDefault(column => IsExtreme(column.Values)).Name;
        }
        catch (InputException)
        {
            // The reader reports a wrong header, once it knows the experiment.
            return null;
        }
    }

    private static bool ReadToEnd(TextReader text)
    {
        var buffer = new char[1 << 12];
        var count = 1;
        while (count > 0)
            count = text.Read(buffer);
        return true;
    }

    // The median depends little on any one row.
    private static bool IsExtreme(IEnumerable<double> values) =>
        values.Select(Math.Abs).Where(value => value > 0).ToArray() is [_, ..] magnitudes
        && FeatureScale.IsExtreme(ColumnStatistics.ComputeMedian(magnitudes));

    private static (string Name, IEnumerable<double> Values)[] ReadTable(string path, Stream file)
    {
        using var lines = PrivateFile.ReadLines(file).GetEnumerator();
        var header = PrivateFile.ReadHeader(path, lines);
        List<string[]> rows = [];
        while (rows.Count < MaxRows && lines.MoveNext())
            rows.Add(PrivateFile.SplitLine(lines.Current, header.Separator));
        var numbers = new CsvNumbers(header.Separator);
        return [.. header.Columns.Select((name, i) => ($"column '{name}'", rows.Select(row => Parse(row.ElementAtOrDefault(i)))))];

        double Parse(string? cell) => numbers.Read(cell, line: 1, out var value) is null ? value : 0;
    }

    private static (string Name, IEnumerable<double> Values)[] ReadArray(string path)
    {
        using var npz = NpzReader.OpenOnly(path, FileFormat.Npz);
        var values = PrivateFile.ReadNumbers(path, npz, "X");
        if (npz.Header("X").Shape is not [var rows, var width])
            return [("the array X", values.Take(MaxRows * MaxRows).Select(value => (double)value))];
        var first = Enumerable.Range(0, (int)Math.Min(rows, MaxRows));
        return [.. Enumerable.Range(0, (int)width).Select(i => ($"feature {i}", first.Select(row => (double)values[(row * width) + i])))];
    }
}

namespace Starling.Runs.Views;

/// <summary>Sums the entries of a large table into the cells of its heat map.</summary>
/// <param name="rows">Rows of the table.</param>
/// <param name="columns">Columns of the table.</param>
internal sealed class HeatMapSums(int rows, int columns)
{
    private readonly int _rowsEach = HeatMap.Each(rows), _columnsEach = HeatMap.Each(columns);
    private readonly int _width = Cells(columns);
    private readonly double[] _sums = new double[Cells(rows) * Cells(columns)];
    private readonly int[] _counts = new int[Cells(rows) * Cells(columns)];

    /// <summary>Adds an entry.</summary>
    public void Add(int row, int column, double value)
    {
        var cell = (row / _rowsEach * _width) + (column / _columnsEach);
        _sums[cell] += value;
        _counts[cell]++;
    }

    /// <summary>The mean of the entries that were added; cells without any are empty.</summary>
    public HeatMap Means() =>
        HeatMap.FromValues(rows, columns, [.. _sums.Zip(_counts, (sum, count) => count == 0 ? double.NaN : sum / count)]);

    /// <summary>The sum of the entries that were added to each cell.</summary>
    public HeatMap Sums() => HeatMap.FromValues(rows, columns, _sums);

    /// <summary>The share of the table's entries that were added; cells without any are empty.</summary>
    public HeatMap Shares() => HeatMap.FromValues(rows, columns, [.. _counts.Select((count, cell) => count == 0
        ? double.NaN
        : (double)count / (Size(cell / _width, _rowsEach, rows) * Size(cell % _width, _columnsEach, columns)))]);

    private static int Cells(int count) => (count + HeatMap.Each(count) - 1) / HeatMap.Each(count);

    // Rows or columns of a cell: the last one may have fewer.
    private static int Size(int cell, int each, int count) => Math.Min(each, count - (cell * each));
}

namespace Starling.Reports.Views;

/// <summary>
/// A table of numbers, downsampled to at most 200 × 200 cells. For a larger table, each cell covers several rows and columns.
/// </summary>
/// <param name="Rows">Rows of the table, such as clients.</param>
/// <param name="Columns">Columns of the table, such as rounds.</param>
/// <param name="RowsEach">Table rows per cell. The last cell can cover fewer.</param>
/// <param name="ColumnsEach">Table columns per cell. The last cell can cover fewer.</param>
/// <param name="Max">The value that a cell of 255 represents.</param>
/// <param name="Cells">
/// The cells in row-major order. 0 means no value, and 1 to 255 represent values from 0 to <paramref name="Max"/>.
/// </param>
public sealed record HeatMap(int Rows, int Columns, int RowsEach, int ColumnsEach, double Max, byte[] Cells)
{
    /// <summary>Maximum number of cells per row and per column.</summary>
    public const int MostCells = 200;

    private const int Steps = 254;

    /// <summary>How many of the table's rows a cell stands for.</summary>
    /// <param name="count">Rows or columns of the table.</param>
    internal static int Each(int count) => Math.Max(1, (count + MostCells - 1) / MostCells);

    internal static HeatMap FromValues(int rows, int columns, double[] values)
    {
        var max = values.Where(double.IsFinite).DefaultIfEmpty().Max();
        return new(rows, columns, Each(rows), Each(columns), max, Array.ConvertAll(values, value => !double.IsFinite(value)
            ? (byte)0
            : (byte)(1 + Math.Round(max > 0 ? Steps * value / max : 0))));
    }
}

/// <summary>Adds up entries of a large table by the cells of its picture.</summary>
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

    /// <summary>The sum of the entries in each of the table's rows, the mean over the rows of a cell.</summary>
    public HeatMap MeansOverRows() =>
        HeatMap.FromValues(rows, columns, [.. _sums.Select((sum, cell) => sum / Size(cell / _width, _rowsEach, rows))]);

    /// <summary>The share of the table's entries that were added; cells without any are empty.</summary>
    public HeatMap Shares() => HeatMap.FromValues(rows, columns, [.. _counts.Select((count, cell) => count == 0
        ? double.NaN
        : (double)count / (Size(cell / _width, _rowsEach, rows) * Size(cell % _width, _columnsEach, columns)))]);

    private static int Cells(int count) => (count + HeatMap.Each(count) - 1) / HeatMap.Each(count);

    // Rows or columns of a cell: the last one may have fewer.
    private static int Size(int cell, int each, int count) => Math.Min(each, count - (cell * each));
}

using System.Buffers;
using System.Numerics;

namespace Starling.Training.Data;

/// <summary>The features of a table, with categories encoded and gaps filled as they are read. A category takes four bytes.</summary>
/// <param name="parsed">One value per column, as in <see cref="ParsedTable.Features"/>.</param>
/// <param name="encoding">The encoding.</param>
/// <param name="reader">The reader that assigned the codes.</param>
internal sealed class EncodedFeatures(IFeatures parsed, TableEncoding encoding, TableReader reader) : IFeatures
{
    private readonly int _width = encoding.Width;

    private readonly Column[] _columns =
    [
        .. encoding.Columns.Select((column, i) => new Column(
            column.CountFeatures(),
            column.Categories is null ? null : encoding.LocateCodes(reader, i),
            RoundFill(column.Fill ?? double.NaN, parsed))),
    ];

    public int Count => parsed.Count;

    public long Bytes => parsed.Bytes;

    public void Gather(ReadOnlySpan<int> rows, Span<float> into) => EncodeRows(rows, into);

    public void Gather(ReadOnlySpan<int> rows, Span<double> into) => EncodeRows(rows, into);

    public IFeatures Subset(ReadOnlySpan<int> rows) => new EncodedFeatures(parsed.Subset(rows), encoding, reader);

    public IFeatures Normalised(Normalisation by)
    {
        var values = DenseFeatures.Allocate<float>(reader.FirstPath!, Count, _width);
        EncodeRows<float>([.. Enumerable.Range(0, Count)], values);
        by.Apply(values, _width);
        return new FloatFeatures(values, _width);
    }

    // As with normalisation, the hash covers the stored data. Runs that fill gaps differently then have the same test set.
    public void AddTo(IncrementalHash hash)
    {
        parsed.AddTo(hash);
        foreach (var value in reader.Columns.SelectMany(column => column.Values))
            hash.AppendData(Encoding.UTF8.GetBytes($"{value.Length}:{value}"));
    }

    private static double RoundFill(double fill, IFeatures parsed) => parsed is DoubleFeatures ? fill : (float)fill;

    private void EncodeRows<T>(ReadOnlySpan<int> rows, Span<T> into)
        where T : INumber<T>
    {
        var cells = ArrayPool<double>.Shared.Rent(_columns.Length);
        into[..(rows.Length * _width)].Clear();
        var start = 0;
        foreach (ref readonly var row in rows)
        {
            parsed.Gather(new(in row), cells);
            for (var i = 0; i < _columns.Length; i++)
            {
                var column = _columns[i];
                var isGap = double.IsNaN(cells[i]);
                if (column.Positions is null)
                    into[start] = T.CreateTruncating(isGap ? column.Fill : cells[i]);
                else if (isGap)
                    into[start + column.Width - 1] = T.One;
                else if (column.Positions[(int)cells[i]] is >= 0 and var position)
                    into[start + position] = T.One;
                start += column.Width;
            }
        }

        ArrayPool<double>.Shared.Return(cells);
    }

    private readonly record struct Column(int Width, int[]? Positions, double Fill);
}

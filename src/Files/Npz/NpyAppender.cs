namespace Starling.Files.Npz;

/// <summary>
/// An array on the disk that grows by rows and is never held in memory: an NPY file whose first dimension is brought up to date by
/// <see cref="Flush"/>, so that it can be read at any time and continued after an interruption.
/// </summary>
/// <typeparam name="T">Element type.</typeparam>
internal sealed class NpyAppender<T> : IDisposable
    where T : unmanaged
{
    // Several small rows go to the system together; to look for the end first would send each by itself.
    private const int BufferSize = 1 << 15;

    private readonly FileStream _stream;
    private readonly long[] _rowShape;
    private readonly long _rowBytes;
    private readonly int _headerLength;
    private bool _isAtEnd;

    /// <summary>Creates the file, or takes it up again after its first <paramref name="rows"/> rows and drops what follows them.</summary>
    /// <param name="path">The file.</param>
    /// <param name="rowShape">Shape of one row, for example (d) or (N, d); at least one element.</param>
    /// <param name="rows">Rows to keep; 0 begins anew.</param>
    /// <exception cref="InputException">The file holds fewer rows than are to be kept.</exception>
    /// <exception cref="IOException">The directory is missing or the disk is full.</exception>
    public NpyAppender(string path, ReadOnlySpan<long> rowShape, long rows = 0)
    {
        _rowShape = rowShape.ToArray();
        CheckLength(path, _rowShape, rows);
        _rowBytes = MeasureRow(_rowShape);
        _headerLength = MeasureHeader(_rowShape);
        _stream = new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.Read, BufferSize);
        _stream.SetLength(_headerLength + (rows * _rowBytes));
        Flush();
    }

    /// <summary>Checks that a file can be continued after this many rows, without changing it.</summary>
    /// <exception cref="InputException">The file is missing, or has fewer rows.</exception>
    public static void CheckLength(string path, long[] rowShape, long rows)
    {
        var length = File.Exists(path) ? new FileInfo(path).Length : 0;
        if (rows > 0 && length < MeasureHeader(rowShape) + (rows * MeasureRow(rowShape)))
        {
            throw new InputException(
                $"{path}: the file has fewer than {rows} rows, so it is damaged; start the run again from the beginning.");
        }
    }

    /// <summary>Reads the first element of each row, including an incomplete last row. The header's shape is ignored.</summary>
    public static List<T> ReadFirstColumn(string path, long[] rowShape)
    {
        using var file = File.OpenHandle(path);
        List<T> column = [];
        var element = new byte[Unsafe.SizeOf<T>()];
        long offset = MeasureHeader(rowShape);
        while (RandomAccess.Read(file, element, offset) == element.Length)
        {
            column.Add(MemoryMarshal.Read<T>(element));
            offset += MeasureRow(rowShape);
        }

        return column;
    }

    /// <summary>Elements of a row of a file, or null where there is none.</summary>
    /// <exception cref="InputException">It is no such file.</exception>
    public static long? WidthOf(string path) => !File.Exists(path) ? null : InputFile.Read(path, stream =>
        NpyHeader.Read(stream, path).Header.Shape[1..].Aggregate(1L, (product, length) => checked(product * length)));

    /// <summary>Complete rows written so far.</summary>
    public long Rows => (_stream.Length - _headerLength) / _rowBytes;

    /// <summary>Appends elements in row-major order; a row may come in parts.</summary>
    public void Append(ReadOnlySpan<T> values)
    {
        if (!_isAtEnd)
            _stream.Seek(0, SeekOrigin.End);
        _isAtEnd = true;
        _stream.Write(MemoryMarshal.AsBytes(values));
    }

    /// <summary>Reads a row again.</summary>
    /// <param name="row">Row, 0-based.</param>
    /// <returns>Its elements in row-major order.</returns>
    public T[] Read(long row)
    {
        var values = new T[_rowBytes / Unsafe.SizeOf<T>()];
        _isAtEnd = false;
        _stream.Seek(_headerLength + (row * _rowBytes), SeekOrigin.Begin);
        _stream.ReadExactly(MemoryMarshal.AsBytes(values.AsSpan()));
        return values;
    }

    /// <summary>Brings the header up to date and everything to the disk.</summary>
    public void Flush()
    {
        var header = HeaderFor(Rows).ToBytes(_headerLength);
        _isAtEnd = false;
        _stream.Seek(0, SeekOrigin.Begin);
        _stream.Write(header);
        DiskFlush.FlushStream(_stream);
    }

    /// <summary>Closes the file as it is; see <see cref="Flush"/>.</summary>
    public void Dispose() => _stream.Dispose();

    private static long MeasureRow(long[] rowShape) =>
        Unsafe.SizeOf<T>() * rowShape.Aggregate(1L, (product, length) => checked(product * length));

    private static int MeasureHeader(long[] rowShape) => new NpyHeader(NpyTypes.For<T>(), [long.MaxValue, .. rowShape]).ToBytes().Length;

    private NpyHeader HeaderFor(long rows) => new(NpyTypes.For<T>(), [rows, .. _rowShape]);
}

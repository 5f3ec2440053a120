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
        _rowBytes = Unsafe.SizeOf<T>() * _rowShape.Aggregate(1L, (product, length) => checked(product * length));
        _headerLength = HeaderFor(long.MaxValue).ToBytes().Length;
        _stream = new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.Read, BufferSize);
        var wanted = _headerLength + (rows * _rowBytes);
        if (rows > 0 && _stream.Length < wanted)
        {
            _stream.Dispose();
            throw new InputException(
                $"{path}: the file has fewer than {rows} rows, so it is damaged; start the run again from the beginning.");
        }

        _stream.SetLength(wanted);
        Flush();
    }

    /// <summary>Elements of a row of a file, or null where there is none.</summary>
    /// <exception cref="InputException">It is no such file.</exception>
    public static long? WidthOf(string path) => !File.Exists(path) ? null : InputFile.Read(path, stream =>
        NpyHeader.Read(new(stream), path).Header.Shape[1..].Aggregate(1L, (product, length) => checked(product * length)));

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

    private NpyHeader HeaderFor(long rows) => new(NpyTypes.For<T>(), [rows, .. _rowShape]);
}

namespace Starling.Python.Protocol;

/// <summary>Reads or writes consecutive values in shared memory. Positions count numbers of 4 bytes, so raw bytes must come last.</summary>
internal sealed class AreaCursor(SharedMemory memory, long start)
{
    private long _position = start;

    /// <summary>Returns a new cursor at an offset from this one.</summary>
    public AreaCursor At(long offset) => new(memory, _position + offset);

    public void Write<T>(ReadOnlySpan<T> numbers)
        where T : unmanaged
    {
        memory.Write(_position, numbers);
        _position += numbers.Length;
    }

    public void Read<T>(Span<T> numbers)
        where T : unmanaged
    {
        memory.Read(_position, numbers);
        _position += numbers.Length;
    }

    public void WriteVector(Vector x) => Write(x.Storage is FlatStorage ? x.Values : x.ToArray());

    /// <summary>Reads a new vector. It is on the device of <paramref name="model"/> if it has the same length.</summary>
    public Vector ReadVector(int length, Vector model)
    {
        var x = new Vector(new FlatStorage(length));
        Read(x.Writable);
        return model.Storage is FlatStorage || length != model.Length ? x : model.Like(x.Values);
    }
}

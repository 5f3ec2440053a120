using System.IO.MemoryMappedFiles;

namespace Starling.Python.Protocol;

/// <summary>A file that a worker has created, mapped into this process. Places count numbers of 4 bytes.</summary>
internal sealed class SharedMemory : IDisposable
{
    private readonly MemoryMappedFile _file;
    private readonly MemoryMappedViewAccessor _view;

    /// <exception cref="IOException">The file cannot be opened.</exception>
    /// <exception cref="UnauthorizedAccessException">It belongs to another user.</exception>
    public SharedMemory(string path)
    {
        var stream = new FileStream(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete, 0);
        _file = MemoryMappedFile.CreateFromFile(stream, null, 0, MemoryMappedFileAccess.ReadWrite, HandleInheritability.None, false);
        _view = _file.CreateViewAccessor();
    }

    // The handle's own WriteSpan and ReadSpan copy one number at a time.
    public void Write<T>(long place, ReadOnlySpan<T> numbers)
        where T : unmanaged => numbers.CopyTo(GetSpan<T>(place, numbers.Length));

    public void Read<T>(long place, Span<T> numbers)
        where T : unmanaged => GetSpan<T>(place, numbers.Length).CopyTo(numbers);

    /// <summary>Returns numbers without copying them. The span is valid until the memory is disposed.</summary>
    public unsafe Span<T> GetSpan<T>(long place, int count)
        where T : unmanaged
    {
        var handle = _view.SafeMemoryMappedViewHandle;
        var offset = 4 * place;
        ObjectDisposedException.ThrowIf(handle.IsClosed, this);
        ArgumentOutOfRangeException.ThrowIfNegative(place);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(offset + ((long)count * sizeof(T)), (long)handle.ByteLength, nameof(count));
        return new((byte*)handle.DangerousGetHandle() + offset, count);
    }

    public void Dispose()
    {
        _view.Dispose();
        _file.Dispose();
    }
}

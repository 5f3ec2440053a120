using System.IO.MemoryMappedFiles;

namespace Starling.Python;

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

    public void Write<T>(long place, ReadOnlySpan<T> numbers)
        where T : unmanaged => _view.SafeMemoryMappedViewHandle.WriteSpan((ulong)(4 * place), numbers);

    public void Read<T>(long place, Span<T> numbers)
        where T : unmanaged => _view.SafeMemoryMappedViewHandle.ReadSpan((ulong)(4 * place), numbers);

    public void Dispose()
    {
        _view.Dispose();
        _file.Dispose();
    }
}

using Microsoft.Win32.SafeHandles;

namespace Starling.Rounds.States;

/// <summary>
/// Encoded states in a file without a name: the system keeps in memory what fits and frees the disk when the process ends, however it ends.
/// May be used from several threads, but a place by one at a time.
/// </summary>
/// <param name="folder">Where the file takes its space; created with the first state.</param>
internal sealed class StateFile(string folder)
{
    private static int _opened;

    // Places that are free again, by their length: states of one kind have few.
    private readonly Dictionary<int, Stack<long>> _free = [];
    private SafeFileHandle? _file;
    private long _end;
    private bool _isClosed;

    /// <summary>Writes a state. Returns null if the file has been closed, which must not fail the thread of another experiment.</summary>
    /// <exception cref="IOException">The disk is full, or the directory is not writable.</exception>
    public FilePlace? Write(ReadOnlySpan<byte> state)
    {
        try
        {
            var place = Take(state.Length);
            RandomAccess.Write(_file!, state, place.Offset);
            return place;
        }
        catch (ObjectDisposedException)
        {
            return null;
        }
        catch (IOException e)
        {
            throw new IOException(
                $"{folder}: client states that do not fit in memory cannot be written here ({e.Message}); free up disk space.", e);
        }
    }

    /// <exception cref="OperationCanceledException">The file has been closed.</exception>
    public WireBuffer Read(FilePlace place)
    {
        var state = new WireBuffer(place.Length);
        try
        {
            for (var read = 0; read < place.Length;)
            {
                var count = RandomAccess.Read(_file!, state.Bytes[read..], place.Offset + read);
                read += count > 0 ? count : throw new IOException($"A state of {place.Length} bytes cannot be read back from {folder}.");
            }
        }
        catch (ObjectDisposedException)
        {
            throw new OperationCanceledException("The experiment has been unloaded.");
        }

        return state;
    }

    /// <summary>Frees the disk space at once.</summary>
    public void Close()
    {
        lock (_free)
        {
            _isClosed = true;
            _file?.Dispose();
        }
    }

    public void Free(FilePlace place)
    {
        lock (_free)
            _free[place.Length].Push(place.Offset);
    }

    private FilePlace Take(int length)
    {
        lock (_free)
        {
            ObjectDisposedException.ThrowIf(_isClosed, this);
            _file ??= OpenNameless();
            if (!_free.TryGetValue(length, out var places))
                _free[length] = places = [];
            if (!places.TryPop(out var offset))
            {
                offset = _end;
                _end += length;
            }

            return new(offset, length);
        }
    }

    private SafeFileHandle OpenNameless()
    {
        Directory.CreateDirectory(folder);
        var number = Interlocked.Increment(ref _opened);
        var path = Path.Combine(folder, $"states-{Environment.ProcessId}-{Environment.TickCount64}-{number}.tmp");
        var file = File.OpenHandle(path, FileMode.CreateNew, FileAccess.ReadWrite, FileShare.Delete);
        File.Delete(path);
        return file;
    }
}

/// <summary>Where a state stands in the file.</summary>
/// <param name="Offset">Its first byte.</param>
/// <param name="Length">Its length in bytes.</param>
internal readonly record struct FilePlace(long Offset, int Length);

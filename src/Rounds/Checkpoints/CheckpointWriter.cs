using System.Text;

namespace Starling.Rounds.Checkpoints;

/// <summary>
/// Writes a file of a checkpoint: format and version, values in little-endian order, and at the end the SHA-256 of all before it.
/// The file appears under its name only when it is complete and on the disk.
/// </summary>
internal sealed class CheckpointWriter : IDisposable
{
    /// <summary>First bytes of every file: name and version of the format.</summary>
    public const string Magic = "starling-checkpoint-2\n";

    private readonly AtomicFile _file;
    private readonly HashSink _hash;
    private readonly BinaryWriter _writer;

    public CheckpointWriter(string path)
    {
        _file = new AtomicFile(path);
        _hash = new(_file.Stream);

        // Hashing each small value separately would be a hundred times as slow.
        _writer = new BinaryWriter(new BufferedStream(_hash, 1 << 16));
        _writer.Write(Encoding.ASCII.GetBytes(Magic));
    }

    public void Write(int value) => _writer.Write(value);

    public void Write(long value) => _writer.Write(value);

    public void Write(string value) => Write(Encoding.UTF8.GetBytes(value));

    /// <summary>Writes bytes behind their number.</summary>
    public void Write(ReadOnlySpan<byte> bytes)
    {
        Write(bytes.Length);
        _writer.Write(bytes);
    }

    /// <summary>Writes an encoded state and gives its buffer back.</summary>
    public void Write(WireBuffer state)
    {
        Write(state.Bytes);
        state.Recycle();
    }

    /// <summary>Writes what somebody else writes, as one value.</summary>
    public void WriteBlock(Action<BinaryWriter> write)
    {
        using var block = new MemoryStream();
        using var writer = new BinaryWriter(block);
        write(writer);
        Write(block.GetBuffer().AsSpan(0, (int)block.Length));
    }

    /// <summary>Completes the file.</summary>
    /// <returns>Its length without the checksum, and the checksum in lower-case hexadecimal.</returns>
    public (long Bytes, string Hash) Commit()
    {
        _writer.Flush();
        var hash = _hash.FinishHash();
        _file.Stream.Write(Convert.FromHexString(hash));
        _file.Commit();
        return (_hash.Length, hash);
    }

    public void Dispose()
    {
        _hash.Dispose();
        _file.Dispose();
    }
}

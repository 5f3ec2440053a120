using System.Text;

namespace Starling.Rounds.Checkpoints;

/// <summary>Reads a file of a checkpoint, whose checksum has been verified first.</summary>
internal sealed class CheckpointReader : IDisposable
{
    private readonly string _path;
    private readonly BinaryReader _reader;
    private readonly long _end;

    /// <param name="path">The file.</param>
    /// <param name="expected">The checksum that it must have, or null for any that fits its content.</param>
    /// <exception cref="InputException">The file is of no checkpoint of this version, or is damaged or another one.</exception>
    public CheckpointReader(string path, string? expected = null)
    {
        _path = path;
        _reader = new BinaryReader(new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read, 1 << 20));
        _end = _reader.BaseStream.Length - SHA256.HashSizeInBytes;
        try
        {
            CheckFile(expected);
        }
        catch
        {
            // Windows could not delete the open file, which the error recommends.
            _reader.Dispose();
            throw;
        }
    }

    private long Left => _end - _reader.BaseStream.Position;

    public int ReadInt32() => Left >= 4 ? _reader.ReadInt32() : throw Damaged("it is truncated");

    public long ReadInt64() => Left >= 8 ? _reader.ReadInt64() : throw Damaged("it is truncated");

    public string ReadString() => Encoding.UTF8.GetString(_reader.ReadBytes(ReadLength()));

    /// <summary>Reads an encoded state.</summary>
    public WireBuffer ReadBuffer()
    {
        var buffer = new WireBuffer(ReadLength());
        _reader.BaseStream.ReadExactly(buffer.Bytes);
        return buffer;
    }

    /// <summary>Reads what <see cref="CheckpointWriter.WriteBlock"/> wrote.</summary>
    public void ReadBlock(Action<BinaryReader> read)
    {
        using var block = new BinaryReader(new MemoryStream(_reader.ReadBytes(ReadLength())));
        read(block);
    }

    public void Dispose() => _reader.Dispose();

    private void CheckFile(string? expected)
    {
        var magic = CheckpointWriter.Magic;
        var start = _reader.ReadBytes(magic.Length + 1);
        if (SealedFormat.IsNewer(magic, start))
        {
            throw new InputException(
                $"{_path}: this checkpoint was written by a newer version of Starling; resume with that version or a later one. "
                + "Nothing was changed.");
        }

        if (_end < magic.Length || !start.AsSpan().StartsWith(Encoding.ASCII.GetBytes(magic)))
            throw Damaged("it is not in this version's checkpoint format");
        _reader.BaseStream.Position = 0;
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        while (Left > 0)
            hash.AppendData(_reader.ReadBytes((int)Math.Min(Left, 1 << 16)));
        var found = hash.GetHashAndReset();
        if (!found.AsSpan().SequenceEqual(_reader.ReadBytes(found.Length))
            || (expected is not null && Convert.ToHexStringLower(found) != expected))
            throw Damaged("its checksum does not match");
        _reader.BaseStream.Position = magic.Length;
    }

    private int ReadLength()
    {
        var length = ReadInt32();
        return length >= 0 && length <= Left ? length : throw Damaged("it contains an invalid length");
    }

    private InputException Damaged(string why) =>
        new($"{_path}: this checkpoint cannot be used: {why}. Delete its directory to restart the run from the beginning.");
}

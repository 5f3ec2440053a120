namespace Starling.Experiments.Sites;

/// <summary>
/// A value that is received in parts, in a file that outlives connection and process: a head with hash and length, then the bytes received.
/// The file is not flushed to the disk; what a power loss destroys, the hash reveals.
/// </summary>
internal sealed class BlobFile : IDisposable
{
    private static readonly SealedFormat _format = new("starling-part-1\n", hashAt: 16, lengthAt: 48);
    private readonly FileStream _file;
    private readonly byte[] _sha256;

    private BlobFile(FileStream file, byte[] sha256, long length, long received) =>
        (_file, _sha256, Length, Received) = (file, sha256, length, received);

    /// <summary>Length of the whole value in bytes.</summary>
    public long Length { get; }

    /// <summary>Number of bytes received.</summary>
    public long Received { get; private set; }

    /// <summary>Whether all bytes have been received.</summary>
    public bool IsComplete => Received == Length;

    /// <summary>Opens the file of a value to continue it. A missing file, or one of another value, is started from its beginning.</summary>
    /// <param name="path">The file; its directory is created if missing.</param>
    /// <param name="sha256">SHA-256 announced, 32 bytes.</param>
    /// <param name="length">Length announced in bytes; the caller has checked that it is plausible.</param>
    public static BlobFile Open(string path, ReadOnlySpan<byte> sha256, long length)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        var file = new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
        try
        {
            var head = _format.Head(sha256, length);
            var found = new byte[head.Length];
            var read = file.ReadAtLeast(found, found.Length, throwOnEndOfStream: false);
            if (read < found.Length || !found.AsSpan().SequenceEqual(head) || file.Length > head.Length + length)
            {
                file.SetLength(0);
                file.Position = 0;
                file.Write(head);
            }

            return new(file, sha256.ToArray(), length, file.Length - head.Length);
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>Reads a complete value from its file.</summary>
    /// <param name="path">The file.</param>
    /// <param name="into">Receives the value; must have its length.</param>
    /// <returns>Whether the file holds a complete value of this length with the hash announced.</returns>
    public static bool TryRead(string path, Span<byte> into)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
        var head = new byte[_format.HeadBytes];
        if (file.Length != head.Length + into.Length)
            return false;
        file.ReadExactly(head);
        file.ReadExactly(into);
        return _format.Check(head, into) is null;
    }

    /// <summary>Appends the next bytes.</summary>
    /// <param name="offset">Their offset in the value.</param>
    /// <param name="data">The bytes.</param>
    /// <returns>False if they do not follow the bytes received or exceed the value's length; then nothing was written.</returns>
    public bool TryAppend(ulong offset, ReadOnlySpan<byte> data)
    {
        if (offset != (ulong)Received || data.Length > Length - Received)
            return false;
        _file.Position = _format.HeadBytes + Received;
        _file.Write(data);
        Received += data.Length;
        return true;
    }

    /// <summary>Reads the complete value.</summary>
    /// <param name="into">Receives <see cref="Length"/> bytes.</param>
    /// <returns>Whether its hash is the one announced.</returns>
    public bool TryRead(Span<byte> into)
    {
        _file.Position = _format.HeadBytes;
        _file.ReadExactly(into);
        return SHA256.HashData(into).AsSpan().SequenceEqual(_sha256);
    }

    /// <inheritdoc/>
    public void Dispose() => _file.Dispose();
}

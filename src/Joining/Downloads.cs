namespace Starling.Joining;

/// <summary>Downloads messages of the server, each into a file, so that the next connection continues where the last one broke.</summary>
/// <param name="folder">Folder of the files.</param>
internal sealed class Downloads(string folder) : IDisposable
{
    private readonly Dictionary<ByteString, BlobFile> _open = [];

    public bool IsComplete => _open.Values.All(file => file.IsComplete);

    /// <summary>Starts or continues to download some blobs; files of all others are deleted.</summary>
    /// <param name="maxBytes">Length of the longest blob allowed, in bytes.</param>
    /// <returns>The requests to send, one for each different blob.</returns>
    /// <exception cref="CodecException">A length or hash announced is impossible.</exception>
    public IReadOnlyList<Want> Begin(IReadOnlyList<Blob> blobs, long maxBytes)
    {
        Dispose();
        var wanted = blobs.DistinctBy(blob => blob.Sha256).ToArray();
        if (Array.Find(wanted, blob => !IsPossible(blob, maxBytes)) is { } wrong)
            throw new CodecException($"The server declared {wrong.Length} bytes, but the maximum is {maxBytes}.");
        DeleteAllBut([.. wanted.Select(blob => PathOf(blob.Sha256))]);
        foreach (var blob in wanted)
            _open[blob.Sha256] = BlobFile.Open(PathOf(blob.Sha256), blob.Sha256.Span, (long)blob.Length);
        return [.. wanted.Select(blob => new Want { Sha256 = blob.Sha256, Offset = (ulong)_open[blob.Sha256].Received })];
    }

    /// <summary>Appends a chunk to its blob; one that does not follow is ignored.</summary>
    /// <returns>Whether the blob is complete now.</returns>
    public bool Take(Chunk chunk) =>
        _open.TryGetValue(chunk.Sha256, out var file) && file.TryAppend(chunk.Offset, chunk.Data.Span) && file.IsComplete;

    /// <summary>Reads a complete blob.</summary>
    /// <exception cref="CodecException">Its SHA-256 differs from the one announced; the file is deleted.</exception>
    public WireBuffer Read(Blob blob)
    {
        var buffer = new WireBuffer((int)blob.Length);
        ReadInto(blob, buffer.Bytes);
        return buffer;
    }

    /// <summary>Returns a complete blob without using the pool of buffers.</summary>
    /// <inheritdoc cref="Read" path="/exception"/>
    public byte[] ReadBytes(Blob blob)
    {
        var bytes = new byte[blob.Length];
        ReadInto(blob, bytes);
        return bytes;
    }

    public void DeleteAll()
    {
        Dispose();
        if (Directory.Exists(folder))
            Directory.Delete(folder, recursive: true);
    }

    public void Dispose()
    {
        foreach (var file in _open.Values)
            file.Dispose();
        _open.Clear();
    }

    private static bool IsPossible(Blob blob, long maxBytes) =>
        blob.Sha256.Length == BlobLimits.HashBytes && blob.Length <= (ulong)maxBytes;

    private void ReadInto(Blob blob, Span<byte> bytes)
    {
        if (_open[blob.Sha256].TryRead(bytes))
            return;
        Dispose();
        File.Delete(PathOf(blob.Sha256));
        throw new CodecException("The data from the server does not match its declared SHA-256.");
    }

    private void DeleteAllBut(HashSet<string> kept)
    {
        if (!Directory.Exists(folder))
            return;
        foreach (var path in Directory.EnumerateFiles(folder).Where(path => !kept.Contains(path)))
            File.Delete(path);
    }

    private string PathOf(ByteString sha256) => Path.Combine(folder, Convert.ToHexStringLower(sha256.Span) + ".part");
}

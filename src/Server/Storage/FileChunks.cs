namespace Starling.Server.Storage;

/// <summary>Files kept as rows of at most 1 MiB each.</summary>
internal sealed class FileChunks(IRecordStore rows)
{
    private const int ChunkBytes = 1 << 20;

    /// <param name="table">Inputs or files of a run.</param>
    /// <param name="number">The file's number in its list.</param>
    /// <param name="content">Read to its end.</param>
    public StoredFile Store(string experiment, Table table, int number, string name, Stream content)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var piece = new byte[ChunkBytes];
        long length = 0;
        for (var round = 0; content.ReadAtLeast(piece, ChunkBytes, throwOnEndOfStream: false) is > 0 and var read; round++)
        {
            hash.AppendData(piece, 0, read);
            rows.Write(new(experiment, table, number, round), piece.AsSpan(0, read));
            length += read;
        }

        return new(name, length, Convert.ToHexStringLower(hash.GetHashAndReset()));
    }

    /// <summary>A file's content, piece by piece.</summary>
    public IEnumerable<byte[]> Read(string experiment, Table table, int number)
    {
        for (var round = 0; rows.Read(new(experiment, table, number, round)) is { } row; round++)
        {
            var piece = row.Bytes.ToArray();
            row.Recycle();
            yield return piece;
        }
    }
}

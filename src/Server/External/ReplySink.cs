using Starling.Protos.V1;

namespace Starling.Server.External;

/// <summary>Where the message of a reply is received: in a file, or, being keys or shares of a secure sum, in memory alone.</summary>
internal sealed class ReplySink : IDisposable
{
    private readonly BlobFile? _file;
    private readonly ByteString? _sha256;
    private int _received;

    public ReplySink(BlobFile file) => _file = file;

    /// <param name="announced">The caller has checked that its length is plausible.</param>
    public ReplySink(Blob announced) => (InMemory, _sha256) = (new byte[announced.Length], announced.Sha256);

    /// <summary>The bytes; null where they are in a file.</summary>
    public byte[]? InMemory { get; }

    public long Length => _file?.Length ?? InMemory!.Length;

    public long Received => _file?.Received ?? _received;

    public bool IsComplete => Received == Length;

    /// <inheritdoc cref="BlobFile.TryAppend"/>
    public bool TryAppend(ulong offset, ReadOnlySpan<byte> data)
    {
        if (_file is not null)
            return _file.TryAppend(offset, data);
        if (offset != (ulong)_received || !data.TryCopyTo(InMemory.AsSpan(_received)))
            return false;
        _received += data.Length;
        return true;
    }

    /// <inheritdoc cref="BlobFile.TryRead(Span{byte})"/>
    public bool TryRead(Span<byte> into)
    {
        InMemory?.CopyTo(into);
        return _file?.TryRead(into) ?? _sha256!.Span.SequenceEqual(SHA256.HashData(into));
    }

    public void Dispose() => _file?.Dispose();
}

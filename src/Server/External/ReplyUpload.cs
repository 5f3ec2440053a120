using Starling.Protos.V1;

namespace Starling.Server.External;

/// <summary>Receives the message of a client's reply into its sink. Not thread-safe.</summary>
internal sealed class ReplyUpload
{
    private (Reply Reply, ReplySink File)? _current;
    private ByteString? _previous;

    /// <summary>Starts receiving the message that a reply announces.</summary>
    /// <param name="file">Holds what an earlier stream has received of it.</param>
    /// <returns>The request for the missing bytes.</returns>
    public Want Begin(Reply reply, ReplySink file)
    {
        _current = (reply, file);
        return new() { Sha256 = reply.Message.Sha256, Offset = (ulong)file.Received };
    }

    /// <summary>Adds the next chunk.</summary>
    /// <exception cref="RpcException">It is not the next one of the message that was requested.</exception>
    public void Add(Chunk chunk)
    {
        if (chunk.Data.Length is 0 or > BlobLimits.ChunkBytes)
            throw Incoming.Violation($"A chunk of {chunk.Data.Length} bytes was sent; 1 to {BlobLimits.ChunkBytes} are allowed.");
        if (_current is not var (reply, file) || reply.Message.Sha256 != chunk.Sha256)
        {
            // The client sent it before it knew that its order was replaced, or that the reply was complete from an earlier stream.
            if (chunk.Sha256 == _previous)
                return;
            throw Incoming.Violation("The client sent a chunk of a blob that was not requested.");
        }

        if (!file.TryAppend(chunk.Offset, chunk.Data.Span))
            throw Incoming.Violation($"A chunk at byte {chunk.Offset} was sent; byte {file.Received} of {file.Length} is next.");
    }

    /// <summary>The reply and its file once all bytes are there, else null. The caller disposes of the file.</summary>
    public (Reply Reply, ReplySink File)? TakeComplete()
    {
        if (_current is not { File.IsComplete: true } complete)
            return null;
        (_current, _previous) = (null, complete.Reply.Message.Sha256);
        return complete;
    }

    /// <summary>Stops receiving. The file keeps what has come, for the client's next stream.</summary>
    public void Abandon()
    {
        if (_current is not var (reply, file))
            return;
        file.Dispose();
        (_current, _previous) = (null, reply.Message.Sha256);
    }
}

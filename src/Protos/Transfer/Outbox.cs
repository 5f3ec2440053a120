using Grpc.Core;
using Starling.Protos.V1;

namespace Starling.Protos.Transfer;

/// <summary>
/// Queue of what one end of a stream sends: messages first, then chunks of blobs. The next message is written only after flow control has
/// accepted the last one, so that a stream buffers at most one chunk.
/// </summary>
/// <param name="wrap">Wraps a chunk in a message.</param>
/// <typeparam name="TMessage">Type of the messages in this direction.</typeparam>
public sealed class Outbox<TMessage>(Func<Chunk, TMessage> wrap)
    where TMessage : class
{
    private const int MaxMessages = 256;
    private readonly Queue<TMessage> _messages = new();
    private readonly LinkedList<(BlobSource Blob, int Offset)> _blobs = new();
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _isClosed;

    /// <summary>Queues a message.</summary>
    /// <returns>False if more than 256 messages are queued, because the other end does not read.</returns>
    public bool Post(TMessage message)
    {
        var waiting = 0;
        Change(() =>
        {
            _messages.Enqueue(message);
            waiting = _messages.Count;
        });
        return waiting <= MaxMessages;
    }

    /// <summary>Queues a blob from an offset on. A blob that is queued already is restarted at the offset.</summary>
    public void Send(BlobSource blob, int offset) => Change(() =>
    {
        _blobs.Remove(_blobs.FirstOrDefault(queued => queued.Blob.Sha256 == blob.Sha256));
        if (offset < blob.Length)
            _blobs.AddLast((blob, offset));
    });

    /// <summary>Removes all blobs from the queue.</summary>
    public void StopBlobs() => Change(_blobs.Clear);

    /// <summary>Ends <see cref="Run"/> once all queued messages have been sent; queued blobs are dropped.</summary>
    public void Close() => Change(() => _isClosed = true);

    /// <summary>Writes the queue to a stream until <see cref="Close"/>.</summary>
    /// <param name="to">The stream.</param>
    /// <param name="cancellation">Stops at once.</param>
    public async Task Run(IAsyncStreamWriter<TMessage> to, CancellationToken cancellation)
    {
        while (true)
        {
            var (next, changed, isClosed) = Take();
            if (next is not null)
                await to.WriteAsync(next, cancellation);
            else if (isClosed)
                return;
            else
                await changed.WaitAsync(cancellation);
        }
    }

    private void Change(Action change)
    {
        TaskCompletionSource changed;
        lock (_messages)
        {
            change();
            (changed, _changed) = (_changed, new(TaskCreationOptions.RunContinuationsAsynchronously));
        }

        changed.TrySetResult();
    }

    private (TMessage? Next, Task Changed, bool IsClosed) Take()
    {
        lock (_messages)
        {
            if (_messages.TryDequeue(out var message))
                return (message, _changed.Task, _isClosed);
            if (_isClosed || _blobs.First is not { } first)
                return (null, _changed.Task, _isClosed);
            var (blob, offset) = first.Value;
            var chunk = blob.ChunkAt(offset);
            offset += chunk.Data.Length;
            if (offset < blob.Length)
                first.Value = (blob, offset);
            else
                _blobs.RemoveFirst();
            return (wrap(chunk), _changed.Task, _isClosed);
        }
    }
}

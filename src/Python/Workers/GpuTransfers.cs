using System.Collections.Concurrent;

namespace Starling.Python.Workers;

/// <summary>Copies numbers between the host and the GPU of a worker. Thread-safe.</summary>
internal sealed class GpuTransfers(GpuLink link) : IDisposable
{
    private const int TransferLength = 1 << 22;

    // A longer download makes the worker wait, and with it every lane.
    private const int MailboxLength = 1 << 14;

    private readonly ConcurrentBag<Mailbox> _idleMailboxes = [];
    private SharedMemory? _transfer;

    public void Upload(WorkerStorage into, ReadOnlySpan<float> values)
    {
        using var lease = link.Lease(into.Cancellation);
        for (var start = 0; start < values.Length; start += TransferLength)
        {
            var count = Math.Min(TransferLength, values.Length - start);
            ProvideTransferArea().Write(0, values.Slice(start, count));
            link.Queue.Add(into.Origin, "upload", into.Uses, into.Slice(start, count));
            link.Send(into.Cancellation);
        }

        GC.KeepAlive(into);
    }

    public void Download(WorkerStorage from, Span<float> values)
    {
        if (values.Length <= MailboxLength)
        {
            Fetch("identity", from, others: [], values);
            return;
        }

        using var lease = link.Lease(from.Cancellation);
        var area = ProvideTransferArea();
        for (var start = 0; start < values.Length; start += TransferLength)
        {
            var count = Math.Min(TransferLength, values.Length - start);
            link.Queue.Add(from.Origin, "download", written: null, from.Slice(start, count));
            link.Send(from.Cancellation);
            area.Read(0, values.Slice(start, count));
        }

        GC.KeepAlive(from);
    }

    /// <summary>Runs a function of vector_operations.py that returns a small tensor, and waits only for the thread's lane.</summary>
    public void Fetch<T>(string name, WorkerStorage vector, object?[] others, Span<T> result)
        where T : unmanaged
    {
        var mailbox = _idleMailboxes.TryTake(out var idle) ? idle : CreateMailbox(vector.Cancellation);
        link.Queue.Add(vector.Origin, "fetch", written: null, [mailbox.Id, name, vector, .. others]);
        link.Await(link.Queue.AddSignal(vector.Origin), vector.Cancellation);
        mailbox.Memory.Read(0, result);
        _idleMailboxes.Add(mailbox);
        GC.KeepAlive(vector);
        GC.KeepAlive(others);
    }

    // A mailbox that another thread is still reading is left to the garbage collector.
    public void Dispose()
    {
        _transfer?.Dispose();
        while (_idleMailboxes.TryTake(out var mailbox))
            mailbox.Memory.Dispose();
    }

    // The caller holds the worker.
    private SharedMemory ProvideTransferArea() =>
        _transfer ??= link.Process.Map(WorkerCall.CreateTransferArea(TransferLength));

    private Mailbox CreateMailbox(CancellationToken experiment)
    {
        var id = link.CreateId();
        return new(id, link.Map(WorkerCall.CreateMailbox(id, MailboxLength), experiment));
    }

    private sealed record Mailbox(long Id, SharedMemory Memory);
}

namespace Starling.Server.Storage;

/// <summary>
/// Ends a silo's writes to its data directory. A silo stops without waiting for its work on the thread pool, which would otherwise change
/// the directory while the next server opens it, or while the caller deletes it. Thread-safe.
/// </summary>
internal sealed class WriteGate(TimeProvider time)
{
    // Publishing a run reads from the database, which may hang.
    private static readonly TimeSpan _closeTimeout = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly TaskCompletionSource _drained = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _writers;
    private volatile bool _isClosed;

    /// <summary>Whether further writes are rejected.</summary>
    public bool IsClosed => _isClosed;

    /// <summary>Begins a write or a deletion. Dispose the result when it has ended.</summary>
    /// <exception cref="OperationCanceledException">The gate is closed.</exception>
    public Scope Enter()
    {
        lock (_lock)
        {
            if (_isClosed)
                throw new OperationCanceledException("The server has stopped.");
            _writers++;
            return new Scope(this);
        }
    }

    /// <summary>Rejects further writes, and waits up to five seconds for those in progress.</summary>
    public async Task Close()
    {
        lock (_lock)
        {
            _isClosed = true;
            if (_writers == 0)
                return;
        }

        await _drained.Task.WaitAsync(_closeTimeout, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private void Exit()
    {
        lock (_lock)
        {
            _writers--;
            if (_isClosed && _writers == 0)
                _drained.SetResult();
        }
    }

    /// <summary>A write in progress.</summary>
    internal readonly struct Scope(WriteGate gate) : IDisposable
    {
        public void Dispose() => gate.Exit();
    }
}

namespace Starling.Python.Workers;

/// <summary>The exclusive use of a worker. The worker is killed if it has not been returned 5 seconds after a cancellation.</summary>
internal sealed class WorkerLease : IDisposable
{
    private readonly Lock _lock = new();
    private readonly Action<PythonProcess> _giveBack;
    private readonly CancellationTokenRegistration _registration;
    private Timer? _deadline;
    private bool _isReturned;

    public WorkerLease(PythonProcess process, Action<PythonProcess> giveBack, CancellationToken cancellation)
    {
        Process = process;
        process.LastBorrower = cancellation;
        _giveBack = giveBack;
        _registration = cancellation.Register(() => _deadline = new(_ => KillWorker(), null, GracePeriod, Timeout.InfiniteTimeSpan));
    }

    /// <summary>Most calls return in this time, and the worker then keeps its model and the vectors of other experiments.</summary>
    public static TimeSpan GracePeriod { get; } = TimeSpan.FromSeconds(5);

    public PythonProcess Process { get; }

    public void Dispose()
    {
        _registration.Dispose();
        _deadline?.Dispose();
        lock (_lock)
            _isReturned = true;
        _giveBack(Process);
    }

    private void KillWorker()
    {
        lock (_lock)
        {
            if (_isReturned)
                return;
            Process.OnOverdue?.Invoke();
            Process.Kill();
        }
    }
}

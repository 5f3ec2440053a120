using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;

namespace Starling.Python.Workers;

/// <summary>
/// Sends the queue of a GPU to its worker, and lets threads wait for their lanes. One of the waiting threads sends the operations of all of
/// them, and collects their signals. Thread-safe.
/// </summary>
/// <param name="process">The worker.</param>
/// <param name="workers">Lends it.</param>
/// <param name="failures">Decides what each experiment is told if the worker ends.</param>
internal sealed class GpuLink(PythonProcess process, ModelWorkers workers, GpuFailures failures)
{
    private static readonly TimeSpan _recheck = TimeSpan.FromMilliseconds(50);

    // After this time without a signal, polling once in a millisecond delays little, and frees two cores.
    private static readonly TimeSpan _eagerPolling = TimeSpan.FromMilliseconds(20);

    private readonly object _gate = new();
    private bool _isSending;
    private long _lastId;

    public GpuQueue Queue { get; } = new();

    /// <summary>The worker. Use it only with a <see cref="Lease(CancellationToken)"/>.</summary>
    public PythonProcess Process => process;

    /// <summary>Whether this thread is within a call of the worker, such as one of a Python algorithm.</summary>
    public bool HoldsWorker => NestedCalls.FindWorker(model: null) == process;

    /// <summary>Returns a number that no other tensor, mailbox or lane of the worker has.</summary>
    public long CreateId() => Interlocked.Increment(ref _lastId);

    /// <summary>Waits until this thread has the worker to itself. Returns null if it has that already.</summary>
    /// <param name="experiment">The experiment's token.</param>
    public WorkerLease? Lease(CancellationToken experiment) => Lease(isPoll: false, experiment, until: experiment);

    /// <summary>Makes a call that creates pinned memory, and maps that memory.</summary>
    public SharedMemory Map(WorkerCall call, CancellationToken experiment)
    {
        using var lease = Lease(experiment);
        return process.Map(call);
    }

    /// <summary>Waits until the GPU has reached a signal.</summary>
    public void Await(GpuSignal signal, CancellationToken experiment)
    {
        if (HoldsWorker)
            Poll(signal, experiment, until: experiment);
        else if (TryBecomeSender(signal, experiment))
            SendForAll(signal, experiment);
        if (!Queue.HasFinished(signal))
            AwaitCancelled(signal, experiment);
    }

    /// <summary>Sends the queue, and returns whether the GPU has reached any signal. The caller must hold the worker.</summary>
    public bool Send(CancellationToken experiment)
    {
        JsonElement signals;
        try
        {
            signals = process.Exchange(WorkerCall.RunOperations(Queue.Take(precedesCall: HoldsWorker), isAlone: true));
        }
        catch (StarlingException e) when (!failures.HasCause)
        {
            throw failures.RecordEnd(e, experiment);
        }

        foreach (var signal in signals.EnumerateArray())
            Queue.RecordFinished(new(signal[0].GetInt32(), signal[1].GetInt64()));
        if (signals.GetArrayLength() == 0)
            return false;
        lock (_gate)
            Monitor.PulseAll(_gate);
        return true;
    }

    // Returns false if another thread has collected the signal meanwhile, or if the experiment has been cancelled.
    private bool TryBecomeSender(GpuSignal signal, CancellationToken experiment)
    {
        lock (_gate)
        {
            while (!Queue.HasFinished(signal) && !experiment.IsCancellationRequested)
            {
                if (!_isSending)
                {
                    _isSending = true;
                    return true;
                }

                Monitor.Wait(_gate, _recheck);
            }

            return false;
        }
    }

    private void SendForAll(GpuSignal signal, CancellationToken experiment)
    {
        try
        {
            Poll(signal, experiment, until: experiment);
        }
        finally
        {
            lock (_gate)
            {
                _isSending = false;
                Monitor.PulseAll(_gate);
            }
        }
    }

    // Each poll returns its lease in time, so the lease would not notice a kernel that never ends and blocks other experiments.
    private void AwaitCancelled(GpuSignal signal, CancellationToken experiment)
    {
        using var grace = new CancellationTokenSource(WorkerLease.GracePeriod);
        var hasPolled = Poll(signal, experiment, until: grace.Token);
        if (Queue.HasFinished(signal))
            return;

        // Without polls, the worker is in a long call of another experiment, and the kernel has had no chance.
        if (hasPolled)
            failures.KillOverdue(experiment);
        throw new OperationCanceledException(experiment);
    }

    // Returns whether it has got the worker recently.
    [SuppressMessage("ApiDesign", "RS0030", Justification = "The caller is synchronous and waits for a GPU, whose time no test replaces.")]
    private bool Poll(GpuSignal signal, CancellationToken experiment, CancellationToken until)
    {
        var lastSignal = Stopwatch.GetTimestamp();
        var lastPoll = 0L;
        try
        {
            while (!Queue.HasFinished(signal) && !until.IsCancellationRequested)
            {
                if (PollOnce(experiment, until))
                    lastSignal = Stopwatch.GetTimestamp();
                else if (Stopwatch.GetElapsedTime(lastSignal) > _eagerPolling)
                    Thread.Sleep(1);
                lastPoll = Stopwatch.GetTimestamp();
            }
        }
        catch (OperationCanceledException e) when (e.CancellationToken == until && !failures.HasCause)
        {
            // The caller decides how to go on.
        }

        return lastPoll > 0 && Stopwatch.GetElapsedTime(lastPoll) < WorkerLease.GracePeriod / 2;
    }

    private bool PollOnce(CancellationToken experiment, CancellationToken until)
    {
        using var lease = Lease(isPoll: true, experiment, until);
        return Send(experiment);
    }

    private WorkerLease? Lease(bool isPoll, CancellationToken experiment, CancellationToken until)
    {
        if (HoldsWorker)
            return null;
        return workers.TryTake(process, isPoll, until) ? new(process, workers.Return, experiment) : throw failures.ReportLoss(experiment);
    }
}

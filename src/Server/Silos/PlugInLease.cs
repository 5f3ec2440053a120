namespace Starling.Server.Silos;

/// <summary>One experiment's use of a Python plug-in. Its calls are cancelled when the lease is disposed or the silo stops.</summary>
internal sealed class PlugInLease : IDisposable
{
    private readonly IPlugInWorkers _workers;
    private readonly Action<PlugInLease> _release;
    private readonly CancellationTokenSource _calls;
    private int _isDisposed;

    public PlugInLease(IPlugInWorkers workers, Action<PlugInLease> release, CancellationToken stopping)
    {
        _workers = workers;
        _release = release;
        _calls = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        Cancellation = _calls.Token;
    }

    /// <summary>Cancelled when the lease is disposed or the silo stops.</summary>
    public CancellationToken Cancellation { get; }

    /// <summary>Whether <see cref="PlugInCache.TryClaimGpus"/> has succeeded for it.</summary>
    public bool UsesGpus { get; set; }

    /// <summary>The id of its experiment, or null while a submission is validated.</summary>
    public string? Experiment { get; set; }

    /// <inheritdoc cref="IPlugInWorkers.HasFailedGpuAllocation"/>
    public bool HasFailedGpuAllocation => _workers.HasFailedGpuAllocation;

    /// <summary>Called when the GPU worker is killed because of another experiment.</summary>
    public Action? OnVectorsLost { get; set; }

    /// <summary>Imports the plug-in if necessary, and returns a catalogue with its classes.</summary>
    /// <exception cref="InputException">The plug-in cannot be imported.</exception>
    public Catalogue OpenCatalogue() => _workers.OpenCatalogue(Cancellation);

    /// <summary>Reports the files that the workers open for this experiment. Call it before <see cref="OpenCatalogue"/>.</summary>
    public void WatchFiles(Action<IReadOnlyList<OpenedFile>> report) => (_workers as IReportsOpenedFiles)?.WatchFiles(report, Cancellation);

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) == 1)
            return;
        _calls.Cancel();
        _calls.Dispose();
        _release(this);
    }
}

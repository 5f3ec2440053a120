namespace Starling.Server.Silos;

/// <summary>
/// The Python plug-ins that are in use on this silo: the server's own, and submitted ones. Experiments with the same code share its
/// workers, which end shortly after the last of them. Thread-safe.
/// </summary>
/// <param name="served">The server's own plug-in, if any, and its loader for submitted code.</param>
/// <param name="folder">The directory into which submitted code is unpacked.</param>
/// <param name="stopping">Cancelled when the silo stops.</param>
internal sealed class PlugInCache(Catalogue served, string folder, CancellationToken stopping) : IDisposable
{
    private const string GraphKey = "built-in models";

    // An experiment is loaded right after its validation, and then reuses the workers.
    private static readonly TimeSpan _idleTime = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Entry> _entries = [];
    private int _unpacked;

    /// <summary>Keeps a plug-in's workers available until the lease is disposed. Nothing is imported yet.</summary>
    /// <param name="code">Submitted code, or null for the server's own Python plug-in.</param>
    /// <param name="isSubmission">Whether the experiment is new. It must not see data that unused workers have read earlier.</param>
    public PlugInLease Acquire(PlugInCode? code, bool isSubmission)
    {
        // The hash does not cover the names of the files.
        var key = code is null ? "" : string.Join('\n', code.Files.Select(file => file.Name).Append(code.Sha256));
        return Acquire(key, () => code is null ? new(key, served.Program!.Workers!, Folder: null) : Unpack(key, code), isSubmission);
    }

    /// <summary>Keeps the workers of built-in models available until the lease is disposed.</summary>
    public PlugInLease AcquireGraphWorkers() =>
        Acquire(GraphKey, () => new(GraphKey, served.GraphWorkers!, Folder: null), retiresUnused: false);

    /// <summary>Reserves the silo's GPUs for a plug-in, unless another one uses them. A GPU has only one worker.</summary>
    /// <remarks>After a failed allocation, it also fails until that worker's experiments have ended, and then replaces it.</remarks>
    public bool TryClaimGpus(PlugInLease lease)
    {
        lock (_lock)
        {
            lease.UsesGpus = _entries.Values
                .Where(entry => !MayShareWorkers(entry, lease))
                .All(entry => !entry.Leases.Exists(other => other.UsesGpus) && entry.Workers.TryReleaseGpus());

            // The server's own workers open the GPUs at startup, before they have an entry.
            if (lease.UsesGpus && !_entries.ContainsKey(""))
                served.Program?.Workers?.TryReleaseGpus();
            if (lease.UsesGpus && !_entries.ContainsKey(GraphKey))
                served.GraphWorkers?.TryReleaseGpus();
            return lease.UsesGpus;
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            foreach (var entry in _entries.Values.ToArray())
                Evict(entry);
        }
    }

    private static bool MayShareWorkers(Entry entry, PlugInLease lease)
    {
        if (!entry.Leases.Contains(lease))
            return false;

        // An experiment has a lease for each device, and must not wait for itself.
        var hasStarted = lease.Experiment is { } id && entry.Leases.Exists(other => other.UsesGpus && other.Experiment == id);
        return hasStarted || !entry.Workers.HasFailedGpuAllocation;
    }

    private PlugInLease Acquire(string key, Func<Entry> createEntry, bool retiresUnused)
    {
        lock (_lock)
        {
            stopping.ThrowIfCancellationRequested();
            if (!_entries.TryGetValue(key, out var entry))
            {
                entry = _entries[key] = createEntry();
                entry.Workers.KillingGpuWorker += NotifyGpuUsers;
                entry.Workers.VectorsLost += NotifyOwner;
            }

            if (retiresUnused && entry.Leases.Count == 0)
                entry.Workers.RetireWorkers();
            var lease = new PlugInLease(entry.Workers, released => Release(entry, released), stopping);
            entry.Leases.Add(lease);
            return lease;
        }
    }

    private Entry Unpack(string key, PlugInCode code)
    {
        // A crash leaves unpacked code behind.
        if (_unpacked == 0)
            Folders.TryDeleteTree(folder);
        var home = Path.Combine(folder, $"{++_unpacked}");
        code.WriteTo(home);
        return new(key, served.CodeLoader!(Path.Combine(home, code.Name), code), home);
    }

    private void NotifyGpuUsers(object? sender, EventArgs arguments)
    {
        PlugInLease[] leases;
        lock (_lock)
            leases = [.. _entries.Values.Where(entry => entry.Workers == sender).SelectMany(entry => entry.Leases)];
        foreach (var lease in leases.Where(lease => lease.UsesGpus && !stopping.IsCancellationRequested))
            lease.OnVectorsLost?.Invoke();
    }

    // The caller may be inside the experiment's state cache, which unloading closes.
    private void NotifyOwner(object? sender, CancellationToken experiment) => _ = Task.Run(
        () =>
        {
            PlugInLease? owner;
            lock (_lock)
                owner = _entries.Values.SelectMany(entry => entry.Leases).FirstOrDefault(lease => lease.Cancellation == experiment);
            owner?.OnVectorsLost?.Invoke();
        },
        stopping);

    private void Release(Entry entry, PlugInLease lease)
    {
        lock (_lock)
        {
            entry.Leases.Remove(lease);
            entry.IdleTimer?.Dispose();
            entry.IdleTimer = new(_ => EvictIfUnused(entry), null, _idleTime, Timeout.InfiniteTimeSpan);
        }
    }

    private void EvictIfUnused(Entry entry)
    {
        lock (_lock)
        {
            if (entry.Leases.Count == 0 && ReferenceEquals(_entries.GetValueOrDefault(entry.Key), entry))
                Evict(entry);
        }
    }

    private void Evict(Entry entry)
    {
        _entries.Remove(entry.Key);
        entry.IdleTimer?.Dispose();
        entry.Workers.KillingGpuWorker -= NotifyGpuUsers;
        entry.Workers.VectorsLost -= NotifyOwner;
        if (entry.Folder is null)
        {
            entry.Workers.RetireWorkers();
            return;
        }

        entry.Workers.Dispose();
        Folders.TryDeleteTree(entry.Folder);
    }

    private sealed record Entry(string Key, IPlugInWorkers Workers, string? Folder)
    {
        public List<PlugInLease> Leases { get; } = [];

        public Timer? IdleTimer { get; set; }
    }
}

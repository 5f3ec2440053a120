namespace Starling.Training.Partitioning;

/// <summary>The internal representation of the assignment of samples to clients.</summary>
/// <param name="Clients">Number of clients.</param>
/// <param name="Count">Returns how many samples a client holds.</param>
/// <param name="Samples">Returns the samples of a client, in ascending order.</param>
/// <param name="AddTo">Adds everything that determines the assignment to a hash.</param>
internal sealed record Holdings(int Clients, Func<int, int> Count, Func<int, ReadOnlyMemory<int>> Samples, Action<IncrementalHash> AddTo)
{
    /// <inheritdoc cref="ClientPartition.IsShared"/>
    public bool IsShared { get; init; }

    /// <inheritdoc cref="ClientPartition.TotalSamples"/>
    public Lazy<long> TotalSamples { get; init; } = new(() => Enumerable.Range(0, Clients).Sum(client => (long)Count(client)));

    /// <summary>Sample s, or <c>samples[s]</c> where these are given, belongs to client <c>owners[s]</c>.</summary>
    public static Holdings FromOwners(ReadOnlySpan<int> owners, int clients, int[]? samples = null)
    {
        var offsets = new int[clients + 1];
        foreach (var owner in owners)
            offsets[owner + 1]++;
        for (var i = 0; i < clients; i++)
            offsets[i + 1] += offsets[i];
        var next = offsets.AsSpan(0, clients).ToArray();
        var order = new int[owners.Length];
        for (var sample = 0; sample < owners.Length; sample++)
            order[next[owners[sample]]++] = samples?[sample] ?? sample;
        return FromOrder(order, offsets) with { IsShared = samples is not null };
    }

    /// <summary>Client i holds the samples <c>held[i]</c>.</summary>
    public static Holdings FromLists(int[][] held)
    {
        var offsets = new int[held.Length + 1];
        var order = new int[held.Sum(samples => samples.Length)];
        for (var i = 0; i < held.Length; i++)
        {
            held[i].CopyTo(order, offsets[i]);
            Array.Sort(order, offsets[i], held[i].Length);
            offsets[i + 1] = offsets[i] + held[i].Length;
        }

        return FromOrder(order, offsets);
    }

    /// <summary>Returns another assignment for the same clients, which is computed from this one.</summary>
    /// <param name="difference">Identifies how it is computed. The hash covers these bytes after those of this assignment.</param>
    public Holdings Derive(Func<int, int> count, Func<int, ReadOnlyMemory<int>> samples, byte[] difference) =>
        new(Clients, count, samples, AddTo + (hash => hash.AppendData(difference))) { IsShared = IsShared };

    // One order of all samples, and the position at which each client's begin.
    private static Holdings FromOrder(int[] order, int[] offsets)
    {
        return new(offsets.Length - 1, Count, client => order.AsMemory(offsets[client], Count(client)), AddTo);

        int Count(int client) => offsets[client + 1] - offsets[client];

        void AddTo(IncrementalHash hash)
        {
            hash.AppendData(MemoryMarshal.AsBytes<int>(offsets));
            hash.AppendData(MemoryMarshal.AsBytes<int>(order));
        }
    }
}

namespace Starling.Training.Partitioning;

/// <summary>The shards of another partition in a different order.</summary>
/// <param name="shards">A permutation, shape (N). Client i holds what client <c>shards[i]</c> holds in <paramref name="all"/>.</param>
internal sealed class ReorderedHoldings(IHoldings all, int[] shards) : IHoldings
{
    public int Clients => all.Clients;

    public long TotalSamples => all.TotalSamples;

    public bool IsShared => all.IsShared;

    public int Count(int client) => all.Count(shards[client]);

    public ReadOnlyMemory<int> Samples(int client) => all.Samples(shards[client]);

    public void AddTo(IncrementalHash hash)
    {
        all.AddTo(hash);
        hash.AppendData(MemoryMarshal.AsBytes<int>(shards));
    }
}

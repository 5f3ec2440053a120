namespace Starling.Training.Partitioning;

/// <summary>One of every so many samples of each client, from its first on.</summary>
internal sealed class ThinnedHoldings(IHoldings all, int every) : IHoldings
{
    public int Clients => all.Clients;

    public long TotalSamples => Enumerable.Range(0, Clients).Sum(client => (long)Count(client));

    public bool IsShared => all.IsShared;

    public int Count(int client) => (all.Count(client) + every - 1) / every;

    public ReadOnlyMemory<int> Samples(int client)
    {
        var samples = all.Samples(client);
        return Enumerable.Range(0, Count(client)).Select(i => samples.Span[i * every]).ToArray();
    }

    public void AddTo(IncrementalHash hash)
    {
        all.AddTo(hash);
        hash.AppendData(Encoding.ASCII.GetBytes($"one of {every}"));
    }
}

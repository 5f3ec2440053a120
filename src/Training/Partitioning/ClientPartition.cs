namespace Starling.Training.Partitioning;

/// <summary>Which client holds which sample. Immutable; may be asked from several threads.</summary>
public sealed class ClientPartition
{
    private readonly IHoldings _holdings;
    private readonly Lazy<string> _sha256;

    private ClientPartition(IHoldings holdings)
    {
        _holdings = holdings;
        _sha256 = new(Hash);
    }

    /// <summary>
    /// What the partition makes of the training samples, such as noise that grows with the client. The default leaves them as they are.
    /// </summary>
    public Func<Dataset, Dataset> Change { get; private init; } = samples => samples;

    /// <summary>Number of clients.</summary>
    public int Clients => _holdings.Clients;

    /// <summary>Number of samples of all clients; one that several clients hold counts for each.</summary>
    public long TotalSamples => _holdings.TotalSamples;

    /// <summary>Whether several clients may hold the same sample.</summary>
    internal bool IsShared => _holdings.IsShared;

    /// <summary>SHA-256 of who holds what, in lower-case hexadecimal.</summary>
    public string Sha256 => _sha256.Value;

    /// <summary>The partition in which sample s belongs to client <c>owners[s]</c>: four bytes per sample and four per client.</summary>
    /// <param name="owners">The client of each sample, 0 to <paramref name="clients"/> − 1.</param>
    /// <param name="clients">Number of clients.</param>
    public static ClientPartition FromOwners(ReadOnlySpan<int> owners, int clients) => new(new DealtHoldings(owners, clients));

    /// <summary>The partition in which a sample may be held several times, or never; the pairs are ascending by sample.</summary>
    internal static ClientPartition FromPairs((int Sample, int Client)[] pairs, int clients) =>
        new(new DealtHoldings(Array.ConvertAll(pairs, pair => pair.Client), clients, Array.ConvertAll(pairs, pair => pair.Sample)));

    /// <summary>As <see cref="FromOwners"/>, where every client must hold a sample.</summary>
    /// <param name="owners">The client of each sample.</param>
    /// <param name="clients">Number of clients.</param>
    /// <param name="where">Where the owners come from, for the message.</param>
    /// <exception cref="InputException">A client holds no sample.</exception>
    internal static ClientPartition OfAll(ReadOnlySpan<int> owners, int clients, string where)
    {
        var partition = FromOwners(owners, clients);
        for (var i = 0; i < clients; i++)
        {
            if (partition.Count(i) == 0)
                throw new InputException($"{where}: client {i} holds no training sample; every client needs at least one.");
        }

        return partition;
    }

    /// <summary>
    /// The partition in which every client draws its samples from a pool, at its own random address: no memory per client.
    /// </summary>
    /// <param name="pool">Number of samples in the pool.</param>
    /// <param name="clients">Number of clients.</param>
    /// <param name="each">Samples of a client, 1 to <paramref name="pool"/>.</param>
    /// <param name="key">Where the randomness comes from.</param>
    public static ClientPartition Drawn(int pool, int clients, int each, RandomKey key) => new(new DrawnHoldings(pool, clients, each, key));

    /// <summary>The same partition, which changes the training samples.</summary>
    /// <param name="change">Gives the changed samples, as many as there were.</param>
    public ClientPartition Changing(Func<Dataset, Dataset> change) => new(_holdings) { Change = change };

    /// <summary>Sets a share of each client's samples aside for tests, at random.</summary>
    /// <param name="share">The share, above 0 and below 1.</param>
    /// <param name="key">Where the randomness comes from.</param>
    /// <returns>What each client trains on, and what it is tested on.</returns>
    public (ClientPartition Training, ClientPartition Tests) Split(double share, RandomKey key) => Split(share, key, Purpose.TestSplit);

    /// <summary>As <see cref="Split(double, RandomKey)"/>, for tests of another kind, whose samples are drawn by themselves.</summary>
    internal (ClientPartition Training, ClientPartition Tests) Split(double share, RandomKey key, Purpose purpose) => (
        new(new PartHoldings(_holdings, share, key, purpose, isTest: false)),
        new(new PartHoldings(_holdings, share, key, purpose, isTest: true)));

    /// <summary>Leaves a share of all samples out, on which nobody trains.</summary>
    /// <param name="samples">Number of samples.</param>
    /// <param name="share">The share, above 0 and below 1.</param>
    /// <param name="key">Where the randomness comes from.</param>
    /// <returns>What each client trains on, and the samples that are left out, ascending.</returns>
    internal (ClientPartition Training, int[] Left) Without(int samples, double share, RandomKey key)
    {
        var (kept, left) = WithoutHoldings.Of(_holdings, samples, share, key);
        return (new(kept), left);
    }

    /// <summary>One of every so many samples of each client.</summary>
    internal ClientPartition Thinned(int every) => every == 1 ? this : new(new ThinnedHoldings(_holdings, every));

    /// <summary>How many samples a client holds.</summary>
    /// <param name="client">Client, 0-based.</param>
    public int Count(int client) => _holdings.Count(client);

    /// <summary>The samples of a client, ascending: the order of the file.</summary>
    /// <param name="client">Client, 0-based.</param>
    public ReadOnlyMemory<int> Samples(int client) => _holdings.Samples(client);

    /// <summary>The samples of all clients, ascending; one that several clients hold stands for each.</summary>
    internal int[] AllSamples() => [.. Enumerable.Range(0, Clients).SelectMany(client => Samples(client).ToArray()).Order()];

    private string Hash()
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        _holdings.AddTo(hash);
        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }
}

/// <summary>One order of all samples and where each client's begin: four bytes per sample and four per client.</summary>
internal sealed class DealtHoldings : IHoldings
{
    private readonly int[] _order;
    private readonly int[] _offsets;

    /// <summary>Sample s, or <c>samples[s]</c> where these are given, belongs to client <c>owners[s]</c>.</summary>
    public DealtHoldings(ReadOnlySpan<int> owners, int clients, int[]? samples = null)
    {
        IsShared = samples is not null;
        _offsets = new int[clients + 1];
        foreach (var owner in owners)
            _offsets[owner + 1]++;
        for (var i = 0; i < clients; i++)
            _offsets[i + 1] += _offsets[i];
        var next = _offsets.AsSpan(0, clients).ToArray();
        _order = new int[owners.Length];
        for (var sample = 0; sample < owners.Length; sample++)
            _order[next[owners[sample]]++] = samples?[sample] ?? sample;
    }

    public int Clients => _offsets.Length - 1;

    public long TotalSamples => _order.Length;

    public bool IsShared { get; }

    public int Count(int client) => _offsets[client + 1] - _offsets[client];

    public ReadOnlyMemory<int> Samples(int client) => _order.AsMemory(_offsets[client], Count(client));

    public void AddTo(IncrementalHash hash)
    {
        hash.AppendData(MemoryMarshal.AsBytes<int>(_offsets));
        hash.AppendData(MemoryMarshal.AsBytes<int>(_order));
    }
}

/// <summary>Each client's samples are a draw at the client's own random address, made when they are asked for.</summary>
/// <param name="pool">Number of samples that are drawn from.</param>
/// <param name="clients">Number of clients.</param>
/// <param name="each">Samples of a client, 1 to <paramref name="pool"/>.</param>
/// <param name="key">Where the randomness comes from.</param>
internal sealed class DrawnHoldings(int pool, int clients, int each, RandomKey key) : IHoldings
{
    public int Clients => clients;

    public long TotalSamples => (long)clients * each;

    public bool IsShared => clients > 1;

    public int Count(int client) => each;

    public ReadOnlyMemory<int> Samples(int client) => key.ForClient(client).Stream(Purpose.Partition).NextSample(pool, each);

    public void AddTo(IncrementalHash hash) =>
        hash.AppendData(Encoding.ASCII.GetBytes($"drawn {each} of {pool} for {clients}, seed {key.Seed}"));
}

/// <summary>How a partition knows who holds what.</summary>
internal interface IHoldings
{
    /// <summary>Number of clients.</summary>
    int Clients { get; }

    /// <summary>Number of samples of all clients; one that several clients hold counts for each.</summary>
    long TotalSamples { get; }

    /// <summary>Whether several clients may hold the same sample.</summary>
    bool IsShared { get; }

    /// <summary>How many samples a client holds.</summary>
    int Count(int client);

    /// <summary>The samples of a client, ascending.</summary>
    ReadOnlyMemory<int> Samples(int client);

    /// <summary>Adds what decides who holds what.</summary>
    void AddTo(IncrementalHash hash);
}

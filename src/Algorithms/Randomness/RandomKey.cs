namespace Starling.Algorithms.Randomness;

/// <summary>
/// The address of random numbers: (seed, round, phase, client). Together with a <see cref="Purpose"/> it names a stream;
/// equal addresses give equal numbers on every host and in any order of execution.
/// </summary>
/// <param name="Seed">The experiment's seed.</param>
/// <param name="Round">Round, 1-based; 0 before the first round.</param>
/// <param name="Phase">Gossip phase within the round, 0 to 4095.</param>
/// <param name="Client">Client or node, 0-based; -1 for what is nobody's own.</param>
public readonly record struct RandomKey(ulong Seed, int Round = 0, int Phase = 0, int Client = -1)
{
    private const int PurposeBits = 20;

    /// <summary>The same address in another round.</summary>
    public RandomKey AtRound(int round) => this with { Round = round };

    /// <summary>The same address in another gossip phase.</summary>
    public RandomKey AtPhase(int phase) => this with { Phase = phase };

    /// <summary>The same address for a client or node.</summary>
    public RandomKey ForClient(int client) => this with { Client = client };

    /// <summary>The stream for a purpose at this address, from its beginning.</summary>
    public RandomStream Stream(Purpose purpose) =>
        new((uint)Seed, (uint)(Seed >> 32), (uint)Client, (uint)Round, Last(purpose));

    /// <summary>
    /// The first two numbers that <see cref="RandomStream.NextNormal"/> of <see cref="Stream"/> gives, at the cost of one.
    /// </summary>
    public (double First, double Second) Normals(Purpose purpose)
    {
        var (a, b, c, d) = Philox.Block(0, (uint)Client, (uint)Round, Last(purpose), (uint)Seed, (uint)(Seed >> 32));
        return RandomStream.Normals(RandomStream.Uniform(a, b), RandomStream.Uniform(c, d));
    }

    /// <summary>Four numbers of <see cref="Stream"/>, from number 4·<paramref name="block"/> on, without those before.</summary>
    internal (uint A, uint B, uint C, uint D) Words(Purpose purpose, long block) =>
        Philox.Block((uint)block, (uint)Client, (uint)Round, Last(purpose), (uint)Seed, (uint)(Seed >> 32));

    /// <summary>The counter of a block of <see cref="Stream"/>, lowest word first.</summary>
    internal Vector128<uint> Counter(Purpose purpose, long block) =>
        Vector128.Create((uint)block, (uint)Client, (uint)Round, Last(purpose));

    private uint Last(Purpose purpose) => ((uint)Phase << PurposeBits) | (uint)purpose;
}

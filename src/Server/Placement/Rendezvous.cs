namespace Starling.Server.Placement;

/// <summary>
/// Rendezvous hashing: each block goes to the silo with the highest score, so that a joining or leaving silo moves only its own blocks.
/// </summary>
internal static class Rendezvous
{
    /// <param name="block">0-based.</param>
    /// <param name="silos">The live silos, in any order; at least one.</param>
    public static string SiloOf(string experiment, int block, IReadOnlyCollection<string> silos) =>
        silos.MaxBy(silo => (Score(experiment, block, silo), silo))!;

    private static ulong Score(string experiment, int block, string silo) =>
        BitConverter.ToUInt64(SHA256.HashData(Encoding.UTF8.GetBytes($"{experiment}/{block}@{silo}")));
}

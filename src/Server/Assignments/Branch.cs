using System.Numerics;

namespace Starling.Server.Assignments;

/// <summary>Blocks below one node of the <see cref="SumTree"/>, which one silo trains and adds up.</summary>
/// <param name="First">The first block, 0-based.</param>
/// <param name="Count">Number of blocks, a power of two; some may have no participant, or not exist.</param>
internal readonly record struct Branch(int First, int Count, string Silo)
{
    /// <summary>The owner of a block without participants.</summary>
    public const int Nobody = -1;

    private const int Several = -2;

    /// <summary>Calls back with first block, number of blocks and owner for each largest branch whose blocks one owner has.</summary>
    /// <param name="owners">By block: a number from 0, or <see cref="Nobody"/>.</param>
    public static void ForEach(int[] owners, Action<int, int, int> whole)
    {
        var leaves = (int)BitOperations.RoundUpToPowerOf2((uint)owners.Length);
        if (OwnerOf(0, leaves) is >= 0 and var only)
            whole(0, leaves, only);

        int OwnerOf(int first, int count)
        {
            if (count == 1)
                return first < owners.Length ? owners[first] : Nobody;
            var half = count / 2;
            var (left, right) = (OwnerOf(first, half), OwnerOf(first + half, half));
            if (left == right || left == Nobody || right == Nobody)
                return left == Nobody ? right : left;
            if (left >= 0)
                whole(first, half, left);
            if (right >= 0)
                whole(first + half, half, right);
            return Several;
        }
    }

    /// <summary>The largest branches that have some of the blocks and no other one with participants, ascending.</summary>
    /// <param name="some">Whether a block is one of them.</param>
    /// <param name="all">The blocks with participants, 0-based.</param>
    /// <param name="blocks">The number of blocks.</param>
    public static List<(int First, int Count)> Covering(Func<int, bool> some, IEnumerable<int> all, int blocks)
    {
        var (owners, branches) = (new int[blocks], new List<(int, int)>());
        Array.Fill(owners, Nobody);
        foreach (var block in all)
            owners[block] = some(block) ? 0 : 1;
        ForEach(owners, (first, count, owner) => branches.AddRange(owner == 0 ? [(first, count)] : []));
        branches.Sort();
        return branches;
    }
}

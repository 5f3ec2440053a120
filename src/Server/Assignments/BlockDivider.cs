namespace Starling.Server.Assignments;

/// <summary>
/// Divides the blocks of a round among silos so that the round ends soonest, by what the silos have shown in the rounds before. Neighbours
/// stay together where they can, since a silo sends one sum for each whole branch of the <see cref="SumTree"/>. It changes no bit. Not
/// thread-safe.
/// </summary>
/// <param name="here">The aggregator's silo, which needs no message.</param>
/// <param name="keepsRanges">Whether a silo always gets a range of blocks, so that few clients move and have their states read.</param>
internal sealed class BlockDivider(string here, bool keepsRanges)
{
    private const int Nobody = Branch.Nobody;

    // Blocks that are moved one by one, at most, after the round was divided as a whole.
    private const int MostMoves = 4;

    // Pairs of blocks that are tried in each other's place, at most. Where there are more, single blocks are small enough.
    private const int MostExchanges = 49;

    // A lent range is also tried as if its silo were this much slower, because a shorter range may need fewer sums.
    private const double Slowdown = 1.4;

    private readonly StatePlacement _states = new();

    public SiloPaces Paces { get; } = new();

    /// <summary>The branches of the next round, ascending, each with its silo.</summary>
    /// <param name="blocks">The work of all blocks; at least one has some.</param>
    /// <param name="silos">The live silos.</param>
    /// <param name="moveSeconds">For each block, the time to move its participants' states to another silo. Null if there are none.</param>
    public List<Branch> Divide(Work[] blocks, IEnumerable<string> silos, double[]? moveSeconds = null)
    {
        string[] names = [here, .. silos.Where(silo => silo != here && Paces[silo].IsWorthAsking()).Order(StringComparer.Ordinal)];
        var paces = Array.ConvertAll(names, silo => Paces[silo].Or(Paces[here]));
        var owners = Soonest(blocks, paces);
        if (moveSeconds is not null)
            owners = _states.ChooseOwners(owners, names, moveSeconds, plan => Seconds(plan, blocks, paces));
        for (var silo = 1; silo < names.Length; silo++)
            Paces[names[silo]].Placed(isUsed: owners.Contains(silo));
        var branches = new List<Branch>();
        Branch.ForEach(owners, (first, count, silo) => branches.Add(new(first, count, names[silo])));
        branches.Sort((one, other) => one.First - other.First);
        return branches;
    }

    // The silo of each block. Fewer silos may be sooner than all, so the fastest 1, 2, 4, … are tried.
    private int[] Soonest(Work[] blocks, Speed[] speeds)
    {
        int[] fastest = [0, .. Enumerable.Range(1, speeds.Length - 1).OrderByDescending(silo => speeds[silo].SamplesPerSecond)];
        var best = Ranges(blocks, speeds, [0]);
        for (var count = 2; count < 2 * speeds.Length; count *= 2)
        {
            // A range from block 0 needs the fewest sums. This silo sends none, so it comes last.
            int[] silos = [.. fastest.Take(count).Skip(1).Order(), 0];
            int[][] plans = keepsRanges
                ? [Ranges(blocks, speeds, silos), Ranges(blocks, SlowLentSilos(speeds), silos)]
                : [Improved(Ranges(blocks, speeds, silos), blocks, speeds), Improved(LongestFirst(blocks, speeds, silos), blocks, speeds)];
            best = plans.Prepend(best).MinBy(owners => Seconds(owners, blocks, speeds))!;
        }

        return best;
    }

    private static Speed[] SlowLentSilos(Speed[] speeds) =>
        [speeds[0], .. speeds[1..].Select(speed => speed with { SecondsPerSample = Slowdown * speed.SecondsPerSample })];

    // A block belongs to the range in which the middle of its work lies.
    private static int[] Ranges(Work[] blocks, Speed[] speeds, int[] silos)
    {
        var seconds = blocks.Sum(block => block.Samples) / silos.Sum(silo => speeds[silo].SamplesPerSecond);
        var (owners, next, done, end) = (new int[blocks.Length], 0, 0.0, 0.0);
        for (var block = 0; block < blocks.Length; done += blocks[block++].Samples)
        {
            while (next < silos.Length && done + (blocks[block].Samples / 2.0) >= end)
                end += seconds * speeds[silos[next++]].SamplesPerSecond;
            owners[block] = blocks[block].Samples == 0 ? Nobody : silos[next - 1];
        }

        return owners;
    }

    private static int[] LongestFirst(Work[] blocks, Speed[] speeds, int[] silos)
    {
        var (owners, loads) = (new int[blocks.Length], new Work[speeds.Length]);
        foreach (var block in Enumerable.Range(0, blocks.Length).OrderByDescending(block => blocks[block].Samples))
        {
            var silo = silos.MinBy(silo => speeds[silo].Seconds(loads[silo] + blocks[block]));
            loads[silo] += blocks[block];
            owners[block] = blocks[block].Samples == 0 ? Nobody : silo;
        }

        return owners;
    }

    // Between the last silo to end and the first, makes the move or exchange that helps most, while one does.
    private static int[] Improved(int[] owners, Work[] blocks, Speed[] speeds)
    {
        for (var moves = 0; moves < MostMoves; moves++)
        {
            var ends = Ends(owners, blocks, speeds);
            var (from, to) = (Array.IndexOf(ends, ends.Max()), Array.IndexOf(ends, ends.Min()));
            var (given, taken) = (BlocksOf(from), BlocksOf(to));
            var (best, seconds) = (owners, ends[from]);
            foreach (var back in given.Length * taken.Length <= MostExchanges ? taken.Prepend(Nobody) : [Nobody])
            {
                foreach (var block in given)
                {
                    int[] tried = [.. owners];
                    tried[block] = to;
                    if (back != Nobody)
                        tried[back] = from;
                    if (Seconds(tried, blocks, speeds) is var then && then < seconds)
                        (best, seconds) = (tried, then);
                }
            }

            if (best == owners)
                break;
            owners = best;
        }

        return owners;

        int[] BlocksOf(int silo) => [.. Enumerable.Range(0, owners.Length).Where(block => owners[block] == silo)];
    }

    private static double Seconds(int[] owners, Work[] blocks, Speed[] speeds) => Ends(owners, blocks, speeds).Max();

    // Another silo waits for the broadcast and sends its sums; half of the broadcast's time is work of this one.
    private static double[] Ends(int[] owners, Work[] blocks, Speed[] speeds)
    {
        var (loads, sums, ends) = (new Work[speeds.Length], new int[speeds.Length], new double[speeds.Length]);
        for (var block = 0; block < owners.Length; block++)
        {
            if (owners[block] != Nobody)
                loads[owners[block]] += blocks[block];
        }

        Branch.ForEach(owners, (_, _, silo) => sums[silo]++);
        ends[0] = speeds[0].Seconds(loads[0]);
        for (var silo = 1; silo < speeds.Length; silo++)
        {
            if (sums[silo] == 0)
                continue;
            ends[silo] = speeds[silo].Seconds(loads[silo]) + ((1 + sums[silo]) * speeds[silo].SecondsPerMessage);
            ends[0] += speeds[silo].SecondsPerMessage / 2;
        }

        return ends;
    }
}

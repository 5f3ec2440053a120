namespace Starling.Timing.Schedules;

/// <summary>The idle fraction of a round whose nodes each have their own clock.</summary>
internal static class IdleTime
{
    /// <summary>Returns a fraction from 0 to 1, or null if no time passed. All times are in nanoseconds.</summary>
    /// <param name="elapsed">How far the round advanced the latest clock.</param>
    /// <param name="busy">The sum of the nodes' computation times.</param>
    /// <param name="longestWork">The longest of these times.</param>
    public static double? ComputeShare(int nodes, long elapsed, Int128 busy, long longestWork)
    {
        var whole = (Int128)elapsed * nodes;

        // Nodes that lag behind can compute for longer than the latest clock advances.
        if (whole < busy)
            whole = (Int128)longestWork * nodes;
        return whole > 0 ? 1 - ((double)busy / (double)whole) : null;
    }
}

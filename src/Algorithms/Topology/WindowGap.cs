namespace Starling.Algorithms.Topology;

/// <summary>
/// The spectral gap per gossip step of a cycle of graphs. The cycle is cut into consecutive windows of τ steps, and λ_τ is the largest λ of
/// a window's product. The gap is the largest (1 − λ_τ)/τ for τ = P, the length of the cycle, and those of 1, 2, 4, …, 64 below P.
/// </summary>
/// <param name="cycle">Doubly stochastic matrices.</param>
internal sealed class WindowGap(IReadOnlyList<MixingMatrix> cycle, CancellationToken cancellation)
{
    // Both count mixing weights: those of one window, and those of all examined windows of one length.
    private const long MaxWindowSize = 1 << 22, MaxExamined = 1 << 18;

    // What rounding leaves of the gap of a disconnected graph.
    private const double Smallest = 1e-12;

    private readonly long _entries = cycle.Max(w => w.Entries);

    /// <summary>Returns the gap, from 0 to 1. For a large cycle, it is estimated from evenly spaced windows.</summary>
    /// <param name="known">The gap for the window that is the whole cycle, or null to estimate that too.</param>
    public double Find(double? known)
    {
        // Long windows come first, because their gap lets most searches in short ones stop early.
        var lengths = ((int[])[64, 32, 16, 8, 4, 2, 1]).Where(length => length < cycle.Count);
        var best = known ?? 0;
        foreach (var length in known is null ? lengths.Prepend(cycle.Count) : lengths)
        {
            if (best * length < 1 && (length == 1 || length * _entries <= MaxWindowSize))
                best = Math.Max(best, FindForLength(length, best));
        }

        return best < Smallest ? 0 : best;
    }

    // Returns 0 as soon as the gap is known not to exceed the best one.
    private double FindForLength(int length, double best)
    {
        var ceiling = 1 - (best * length);
        var windows = (cycle.Count + length - 1) / length;
        var examined = (int)Math.Clamp(MaxExamined / (length * _entries), 1, windows);
        var largest = 0.0;
        for (var i = 0; i < examined; i++)
        {
            var start = (int)((long)i * windows / examined) * length;
            MixingMatrix[] window = [.. Enumerable.Range(start, length).Select(step => cycle[step % cycle.Count])];
            largest = Math.Max(largest, FindLambda(window, ceiling));
            if (largest >= ceiling)
                return 0;
        }

        return (1 - largest) / length;
    }

    // An unfinished search would overstate the gap. Only a single connected graph has a slower method that finds a tiny one.
    private double FindLambda(MixingMatrix[] window, double ceiling)
    {
        if (Spectrum.EstimateLambda(window, ceiling, cancellation) is { } lambda)
            return lambda;
        return window is [var w] && Graph.From(w).FirstUnreached() is null ? Spectrum.Lambda(window, cancellation) : 1;
    }
}

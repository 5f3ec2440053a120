namespace Starling.Algorithms.Tests.Harness;

internal static class Receivers
{
    /// <summary>Returns the number of other nodes whose rows have an entry for this node.</summary>
    public static int Count(MixingMatrix w, int node) =>
        Enumerable.Range(0, w.Nodes).Count(i => i != node && w.Row(i).Any(edge => edge.From == node));
}

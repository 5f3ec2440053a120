namespace Starling.Algorithms.Tests.Harness;

/// <summary>Mixing matrices of fixed graphs, and mixing by hand.</summary>
internal static class Graphs
{
    private static readonly Kind<MixingSchedule, Nodes>[] _kinds =
    [
        FixedGraphs.Ring, FixedGraphs.Grid, FixedGraphs.Torus, FixedGraphs.Exponential, FixedGraphs.OnePeerExponential, FixedGraphs.Complete,
        FixedGraphs.Star, RandomGraphs.RandomRegular, RandomGraphs.ErdosRenyi, RandomGraphs.SmallWorld,
    ];

    /// <summary>A graph by its name and options.</summary>
    public static MixingSchedule Build(string kind, Nodes nodes, params (string Name, object? Value)[] options) =>
        _kinds.Named(kind).Create(_kinds.Named(kind).Values(options), nodes);

    /// <summary>W of a graph without parameters.</summary>
    public static MixingMatrix Of(string kind, int nodes) => Build(kind, new(nodes, default)).First;

    /// <summary>W of a ring.</summary>
    public static MixingMatrix Ring(int nodes) => Of("ring", nodes);

    /// <summary>W x for the nodes' parameters x, shape (N, d).</summary>
    public static float[][] Mix(MixingMatrix w, float[][] x) =>
        [.. Enumerable.Range(0, x.Length).Select(i => x[i].Select((_, j) => w.Row(i).Sum(edge => edge.Weight * x[edge.From][j])).ToArray())];
}

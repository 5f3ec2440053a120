namespace Starling.Simulation.Tests.Extending;

/// <summary>The path graph: node i is connected to node i + 1.</summary>
public static class PathGraph
{
    /// <summary>The catalogue entry: name, description and options.</summary>
    public static Kind<MixingSchedule, Nodes> Kind { get; } = new(
        "path",
        "A ring without its last edge.",
        [],
        (o, nodes) => nodes.Joined(Enumerable.Range(1, nodes.Count - 1).Select(i => (i - 1, i))));
}

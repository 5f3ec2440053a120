namespace Starling.Experiments.Setup;

/// <summary>Graphs that a file describes.</summary>
internal static class GraphFiles
{
    public static Kind<MixingSchedule, Nodes> Edges { get; } = new(
        "edges",
        "A graph read from an edge list.",
        [Option.File("path", "The edge list file.", FileFormat.Edges)],
        (o, nodes) => Naming(o.Text("path"), path => nodes.Joined(ReadEdges(path, nodes))));

    public static Kind<MixingSchedule, Nodes> Matrix { get; } = new(
        "matrix",
        "A mixing matrix read from a file.",
        [Option.File("path", "An NPZ file with the array W of shape (N, N).", FileFormat.Weights)],
        (o, nodes) => Naming(o.Text("path"), path => nodes.Weighted(ReadMatrix(path, nodes.Count))));

    private static MixingSchedule Naming(string path, Func<string, MixingSchedule> make)
    {
        try
        {
            return make(path);
        }
        catch (InputException e)
        {
            throw new InputException(
                [.. e.Faults.Select(fault => fault.StartsWith(path, StringComparison.Ordinal) ? fault : $"{path}: {fault}")]);
        }
    }

    private static float[] ReadMatrix(string path, int nodes)
    {
        using var npz = NpzReader.OpenOnly(path, FileFormat.Weights);
        var w = npz.ReadAsSingle("W");
        return w.Shape.AsSpan().SequenceEqual([nodes, nodes])
            ? w.Data
            : throw new InputException(
                $"{path}: array 'W' has the shape ({string.Join(", ", w.Shape)}), but there are {nodes} nodes; "
                + $"it must be ({nodes}, {nodes}).");
    }

    private static List<(int A, int B)> ReadEdges(string path, Nodes nodes)
    {
        var edges = new List<(int, int)>();
        foreach (var (line, cells, values) in CsvText.ReadNumbers(path))
        {
            // NetworkX writes {} behind an edge that has no data.
            var isEdge = values.Length == 2 || cells is [_, _, "{}"];
            edges.Add(isEdge && Node(values[0]) is { } a && Node(values[1]) is { } b
                ? (a, b)
                : throw new InputException(
                    $"{path}:{line}: an edge must be two node IDs, such as '0,3', but this line is '{string.Join(' ', cells)}'."));
        }

        if (edges.Count == 0 && nodes.Count > 1)
            throw new InputException($"{path}: the file contains no edges; write two node IDs per line, such as '0,3'.");
        nodes.Require(edges.Count);
        return edges;
    }

    private static int? Node(double value) => value is >= 0 and <= int.MaxValue && value == Math.Floor(value) ? (int)value : null;
}

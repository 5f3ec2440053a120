namespace Starling.Experiments.Setup;

/// <summary>Graphs that a file describes.</summary>
internal static class GraphFiles
{
    private static readonly Option _directed = Option.Flag("directed", false, "Whether an edge `a,b` means only that a sends to b.") with
    {
        IsLater = true,
        SubmissionVersion = 6,
        Traits = [Trait.UndirectedGraph.RuledOut("makes them one-way")],
    };

    public static Kind<MixingSchedule, Nodes> Edges { get; } = new(
        "edges",
        "A graph read from an edge list.",
        [Option.File("path", "The edge list file.", FileFormat.Edges), _directed],
        (o, nodes) => Naming(o.Text("path"), path => o["directed"] is true
            ? GraphSequence.FromEdges(nodes, [ReadEdges(path, nodes).Select(nodes.Checked)], isDirected: true)
            : nodes.Joined(ReadEdges(path, nodes))));

    public static Kind<MixingSchedule, Nodes> Sequence { get; } = new(
        "sequence",
        "A cycle of graphs read from an edge list, one for each gossip step.",
        [Option.File("path", "The edge list file, with lines `graph,a,b`.", FileFormat.GraphSequence), _directed],
        (o, nodes) => Naming(o.Text("path"), path => GraphSequence.FromEdges(nodes, ReadSequence(path, nodes), o["directed"] is true)))
    { SubmissionVersion = 6 };

    public static Kind<MixingSchedule, Nodes> Matrix { get; } = new(
        "matrix",
        "A mixing matrix, or a cycle of them, read from a file.",
        [Option.File("path", "An NPZ file with the array W of shape (N, N) or (P, N, N).", FileFormat.Weights)],
        (o, nodes) => Naming(o.Text("path"), path => GraphSequence.FromWeights(nodes, ReadMatrices(path, nodes.Count))));

    /// <summary>Whether the header of the experiment's edge list describes another graph than the positions of its columns do.</summary>
    public static bool HasContradictingHeader(Experiment experiment)
    {
        var kind = experiment.Topology is null ? null : experiment.Catalogue.Topologies.Named(experiment.Topology.Kind);
        if (kind != Edges && kind != Sequence)
            return false;
        var options = experiment.Topology!.Options;
        try
        {
            var order = EdgeListHeader.FindColumns(options.Text("path"), kind == Sequence ? 3 : 2);
            return (kind == Sequence && order[0] != 0) || (options["directed"] is true && order[^2] > order[^1]);
        }
        catch (InputException)
        {
            // Only a stored run gets this far with such a header.
            return true;
        }
    }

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

    private static float[] ReadMatrices(string path, int nodes)
    {
        using var npz = NpzReader.OpenOnly(path, FileFormat.Weights);
        var w = npz.ReadAsSingle("W");
        return w.Shape is [_, _] or [> 0, _, _] && w.Shape[^2] == nodes && w.Shape[^1] == nodes
            ? w.Data
            : throw new InputException(
                $"{path}: array 'W' has the shape ({string.Join(", ", w.Shape)}), but there are {nodes} nodes; "
                + $"it must be ({nodes}, {nodes}), or (P, {nodes}, {nodes}) for a cycle of P matrices.");
    }

    private static List<(int A, int B)> ReadEdges(string path, Nodes nodes) =>
        [.. ReadLines(path, nodes, columns: 2, "two node IDs", "0,3").Select(line => (line.Numbers[0], line.Numbers[1]))];

    private static IEnumerable<IEnumerable<(int A, int B)>> ReadSequence(string path, Nodes nodes)
    {
        var lines = ReadLines(path, nodes, columns: 3, "a graph number and two node IDs", "0,1,3");
        foreach (var (line, numbers) in lines)
        {
            var (graph, a, b, most) = (numbers[0], numbers[1], numbers[2], GraphSequence.MostGraphs(nodes.Count));
            var fault = graph >= most ? $"the graph number is {graph}; number at most {most} graphs consecutively from 0"
                : Math.Max(a, b) >= nodes.Count ? $"there is no node {Math.Max(a, b)}; nodes are numbered from 0 to {nodes.Count - 1}"
                : a == b ? $"the edge connects node {a} to itself; remove it, because every node already mixes its own model"
                : null;
            if (fault is not null)
                throw new InputException($"{path}:{line}: {fault}.");
        }

        var graphs = lines.ToLookup(line => line.Numbers[0], line => (line.Numbers[1], line.Numbers[2]));
        return Enumerable.Range(0, graphs.Max(graph => graph.Key) + 1).Select(number => graphs[number]);
    }

    private static List<(int Line, int[] Numbers)> ReadLines(string path, Nodes nodes, int columns, string form, string example)
    {
        var lines = new List<(int, int[])>();
        var order = nodes.IgnoresHeader ? [.. Enumerable.Range(0, columns)] : EdgeListHeader.FindColumns(path, columns);
        foreach (var (line, cells, values) in CsvText.ReadNumbers(path))
        {
            // NetworkX writes {} behind an edge that has no data.
            var numbers = cells[^1] == "{}" ? values[..^1] : values;
            lines.Add(numbers.Length == columns && Array.TrueForAll(numbers, IsIndex)
                ? (line, Array.ConvertAll(order, column => (int)numbers[column]))
                : throw new InputException(
                    $"{path}:{line}: an edge must be {form}, such as '{example}', but this line is '{string.Join(' ', cells)}'."));
        }

        if (lines.Count == 0)
            throw new InputException($"{path}: the file contains no edges; write {form} per line, such as '{example}'.");
        nodes.Require(lines.Count);
        return lines;
    }

    private static bool IsIndex(double value) => value is >= 0 and <= int.MaxValue && value == Math.Floor(value);
}

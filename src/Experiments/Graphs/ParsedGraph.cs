namespace Starling.Experiments.Graphs;

/// <summary>An edge between two node IDs of a file.</summary>
/// <param name="Line">Its line, 1-based.</param>
/// <param name="IsDirected">Null if the format has no way to say.</param>
/// <param name="Graph">The number of its graph in a sequence.</param>
internal readonly record struct ParsedEdge(int Line, string Source, string Target, bool? IsDirected = null, int Graph = 0);

/// <summary>An edge between two node numbers, with its line and the number of its graph in a sequence.</summary>
internal readonly record struct NumberedEdge(int Line, int Graph, int Source, int Target);

/// <summary>The content of a graph file in any format, before its nodes are numbered.</summary>
internal sealed class ParsedGraph(string path, RunOrigin origin)
{
    /// <summary>The deepest nesting of GML lists and XML elements.</summary>
    public const int MaxDepth = 64;

    private const int MaxQuoted = 80;

    public string Path => path;

    public RunOrigin Origin => origin;

    /// <summary>For an edge list, the positions of its graph number, if it has one, and of its sender and receiver.</summary>
    public int[] Columns { get; set; } = [];

    /// <summary>The label of each declared node by its ID, in file order. An edge list declares none.</summary>
    public OrderedDictionary<string, string> Labels { get; } = [];

    public List<ParsedEdge> Edges { get; } = [];

    /// <summary>Whether edges have weights or other attributes.</summary>
    public bool HasAttributes { get; set; }

    /// <summary>Quotes text of the file for a message, on one line and shortened.</summary>
    public static string Quote(string text)
    {
        var shown = string.Concat(text.Take(MaxQuoted).Select(letter => char.IsControl(letter) ? ' ' : letter));
        return text.Length > MaxQuoted ? $"'{shown}…'" : $"'{shown}'";
    }

    /// <exception cref="InputException">The ID is already declared.</exception>
    public void DeclareNode(int line, string id, string? label = null)
    {
        if (!Labels.TryAdd(id, label ?? id))
            throw CreateError(line, $"node {Quote(id)} is declared twice; give every node its own id");
    }

    /// <exception cref="InputException">An edge refers to a node that is not declared.</exception>
    public void RequireDeclaredNodes()
    {
        foreach (var edge in Edges)
        {
            var id = Labels.ContainsKey(edge.Source) ? edge.Target : edge.Source;
            if (!Labels.ContainsKey(id))
                throw CreateError(edge.Line, $"the edge refers to node {Quote(id)}, which is not declared; add it, or remove the edge");
        }
    }

    /// <summary>Returns the node IDs in the order of the clients.</summary>
    public string[] ListNodes() => ListNodes(origin.Reads(EarlierReading.TextOrder));

    /// <param name="inTextOrder">Whether labels are ignored and names are sorted as text, as a stored run may require.</param>
    public string[] ListNodes(bool inTextOrder)
    {
        var used = Edges.SelectMany(edge => new[] { edge.Source, edge.Target }).Distinct();
        var sorted = inTextOrder ? used.Order(StringComparer.Ordinal) : Names.InNumericOrder(used);
        string[] ids = [.. Labels.Count > 0 ? Labels.Keys : sorted];

        // NetworkX numbers the IDs of a GML file in the order in which it met the nodes, and writes the real node as the label.
        var numbers = Array.ConvertAll(ids, id => ParseInteger(Labels.GetValueOrDefault(id, id)));
        if (inTextOrder || numbers.Contains(null) || numbers.Distinct().Count() < ids.Length)
            numbers = Array.ConvertAll(ids, ParseInteger);
        return numbers.Contains(null) ? ids : [.. ids.Zip(numbers).OrderBy(node => node.Second).Select(node => node.First)];
    }

    public InputException CreateError(int line, string problem) => new($"{path}:{line}: {problem}.");

    public static long? ParseInteger(string text) =>
        long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) ? number : null;
}

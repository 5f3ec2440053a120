using System.Text.Unicode;

namespace Starling.Experiments.Graphs;

/// <summary>Recognises the format of a graph file by its content.</summary>
internal static partial class GraphFormats
{
    private const int MaxBytes = 64 << 20, StartBytes = 1 << 16;
    private const string Formats = "an edge list, GML or GraphML";
    private const string Remedy = "load it with NetworkX, and save it with networkx.write_graphml(graph, path)";

    /// <summary>Whether a file is neither GML nor XML.</summary>
    /// <exception cref="InputException">It is missing, or is not text.</exception>
    public static bool IsEdgeList(string path)
    {
        var start = Decode(ReadBytes(path, StartBytes));
        return !XmlStart().IsMatch(start) && !GmlStart().IsMatch(start);
    }

    /// <summary>Reads a file with at least one edge.</summary>
    /// <param name="isSequence">Whether every edge has the number of a graph.</param>
    /// <exception cref="InputException">The file is damaged, ambiguous, too large or of another format.</exception>
    public static ParsedGraph Read(string path, bool isSequence)
    {
        var bytes = ReadBytes(path, MaxBytes + 1);
        if (bytes.Length > MaxBytes)
            throw new InputException($"{path}: the file exceeds {MaxBytes >> 20} MiB; save only its edges, as node numbers from 0.");
        var text = Decode(bytes);
        var graph = new ParsedGraph(path);
        if (OtherFormatStart().IsMatch(text))
            throw graph.CreateError(1, $"expected {Formats}, but this is JSON, DOT or Pajek; {Remedy}");
        if (IsEdgeList(path))
            new EdgeListReader(graph, isSequence).Read();
        else if (isSequence)
            throw graph.CreateError(1, "GML and GraphML describe a single graph; use topology.kind: edges");
        else if (XmlStart().IsMatch(text))
            GraphMlReader.Read(text, graph);
        else
            new GmlReader(text, graph).Read();
        if (graph.Edges.All(edge => edge.Source == edge.Target))
            throw new InputException($"{path}: the file contains no edges; each line needs {EdgeListReader.DescribeRow(isSequence)}.");
        return graph;
    }

    // GML is defined in Latin-1, and XML may declare it.
    private static string Decode(byte[] bytes) => (Utf8.IsValid(bytes) ? Encoding.UTF8 : Encoding.Latin1).GetString(bytes);

    // Stops soon after the limit, because a compressed file can expand to any size.
    private static byte[] ReadBytes(string path, int limit) => InputFile.Read(path, file =>
    {
        using var content = TextFile.Open(path, file, Formats, Remedy);
        using var bytes = new MemoryStream();
        var buffer = new byte[StartBytes];
        while (bytes.Length < limit && content.Read(buffer) is > 0 and var count)
            bytes.Write(buffer, 0, count);
        return bytes.ToArray();
    });

    [GeneratedRegex(@"\A\s*<([?!]|(\w+:)?graphml|gexf)")]
    private static partial Regex XmlStart();

    [GeneratedRegex(@"(^|"")[ \t]*graph\s*\[", RegexOptions.Multiline)]
    private static partial Regex GmlStart();

    [GeneratedRegex(@"\A\s*(\{|\[\s*[\[{]|\*(vertices|network)|(strict )?(di)?graph( \S+)?\s*\{(?!['}]))", RegexOptions.IgnoreCase)]
    private static partial Regex OtherFormatStart();
}

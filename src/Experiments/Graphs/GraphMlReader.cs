using System.Xml;

namespace Starling.Experiments.Graphs;

/// <summary>Reads GraphML. A DTD is skipped, so no entity is expanded and no other file is opened.</summary>
internal sealed class GraphMlReader(XmlReader xml, ParsedGraph graph)
{
    // The names of the open elements, by depth.
    private readonly string[] _open = new string[ParsedGraph.MaxDepth];
    private bool? _isDirected;

    private int Line => ((IXmlLineInfo)xml).LineNumber;

    /// <summary>Adds the nodes and edges to a graph.</summary>
    /// <exception cref="InputException">The text is not GraphML with one flat graph.</exception>
    public static void Read(string text, ParsedGraph graph)
    {
        try
        {
            using var xml = XmlReader.Create(new StringReader(text), new() { DtdProcessing = DtdProcessing.Ignore, XmlResolver = null });
            var reader = new GraphMlReader(xml, graph);
            while (xml.Read())
            {
                if (xml.NodeType == XmlNodeType.Element)
                    reader.ReadElement();
            }
        }
        catch (XmlException e)
        {
            throw graph.CreateError(Math.Max(1, e.LineNumber), $"this is not valid XML without a DTD ({e.Message}); export the file again");
        }

        if (graph.Labels.Count > 0)
            graph.RequireDeclaredNodes();
    }

    private void ReadElement()
    {
        if (xml.Depth >= _open.Length)
            throw graph.CreateError(Line, $"elements are nested more than {_open.Length} deep; remove the nested attributes");
        _open[xml.Depth] = xml.LocalName;
        switch (_open.AsSpan(0, xml.Depth + 1))
        {
            case [not "graphml"]:
                throw graph.CreateError(
                    Line, $"the root element is {ParsedGraph.Quote(xml.Name)}, not graphml; convert the file with networkx.write_graphml");
            case [_, "graph"] when _isDirected is null:
                _isDirected = ReadDirection("edgedefault") ?? false;
                break;
            case [_, "graph"] or [_, "graph", "node" or "edge", "graph"]:
                throw graph.CreateError(Line, "this is a second or nested graph; save one flat graph in each file");
            case [_, "graph", "hyperedge"]:
                throw graph.CreateError(Line, "hyperedges are not supported; replace this one with edges");
            case [_, "graph", "node"]:
                graph.DeclareNode(Line, GetAttribute("id"));
                break;
            case [_, "graph", "edge"]:
                graph.Edges.Add(new(Line, GetAttribute("source"), GetAttribute("target"), ReadDirection("directed") ?? _isDirected));
                break;
            case [_, "graph", "edge", "data"]:
                graph.HasAttributes = true;
                break;
        }
    }

    private string GetAttribute(string name) =>
        xml.GetAttribute(name) ?? throw graph.CreateError(Line, $"the {xml.LocalName} has no {name}; add it");

    private bool? ReadDirection(string name) => xml.GetAttribute(name) switch
    {
        null => null,
        "directed" or "true" or "1" => true,
        "undirected" or "false" or "0" => false,
        var other => throw graph.CreateError(Line, $"{name} is {ParsedGraph.Quote(other)}; use directed or undirected, or true or false"),
    };
}

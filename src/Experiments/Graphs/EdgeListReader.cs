namespace Starling.Experiments.Graphs;

/// <summary>Reads an edge list whose nodes may have names, and whose edges may have attributes.</summary>
/// <param name="isSequence">Whether every edge has the number of a graph.</param>
/// <param name="clients">The number of clients, or 0 if it is unknown.</param>
internal sealed class EdgeListReader(ParsedGraph graph, bool isSequence, int clients)
{
    private const int MaxTitleRows = 20;
    private const string AddHeader = "add a header that names the columns, such as 'source target distance'";

    private readonly int _needed = isSequence ? 3 : 2;

    /// <summary>Says what a line must contain.</summary>
    public static string DescribeRow(bool isSequence) =>
        isSequence ? "a graph number and two node IDs, such as '0,1,3'" : "two node IDs, such as '0,3'";

    /// <summary>Adds the edges to the graph.</summary>
    /// <exception cref="InputException">A line is not an edge, or the file has several readings.</exception>
    public void Read(string text)
    {
        var all = EdgeListRows.Read(text, graph);
        var rows = all.FindAll(row => !row.IsComment);
        rows.RemoveRange(0, CountTitleRows(rows));
        var counts = TakeCounts(rows);
        if (rows.Count == 0)
            return;
        var width = rows.Max(row => row.Cells.Length);
        var header = all.FindLast(row => row.Line < rows[0].Line && row != counts && IsHeader(row, width));
        int[] columns = header is null ? [.. Enumerable.Range(0, _needed)] : FindColumns(header);
        if (header is null)
            CheckUnnamedColumns(rows);
        else
            CheckNamedColumns(rows, header);
        AddEdges(rows, columns);
        CheckBrackets();
        graph.Columns = columns;
        graph.HasAttributes = width > _needed || rows.Exists(row => row.Dictionary is not ("" or "{}"));
        if (counts is not null && graph.ListNodes().Length is var found && ParsedGraph.ParseInteger(counts.Cells[0]) != found)
            throw graph.CreateError(counts.Line, $"this line announces {counts.Cells[0]} nodes, but the edges have {found}; correct it");
    }

    // Nodes may be called a and b, or source. But in a connected graph, every edge shares a node with another one.
    private static int CountTitleRows(List<EdgeRow> rows)
    {
        for (var i = 0; i < Math.Min(rows.Count, MaxTitleRows); i++)
        {
            string[] first = [.. rows[i].Cells.Where(cell => cell != "").Take(2)];
            if (IsNumber(first[0]) || rows[i].Dictionary != "" || rows.Skip(i + 1).Any(row => row.Cells.Any(first.Contains)))
                return i;
            if (rows[i].Cells.Length <= rows[^1].Cells.Length && EdgeListHeader.NamesEndpoints(rows[i].Cells))
                return i + 1;
            if (i == rows.Count - 1)
                break;
        }

        return 0;
    }

    // Removes a first line with the number of nodes (decentralizepy), or with the numbers of nodes and edges (Matrix Market).
    private EdgeRow? TakeCounts(List<EdgeRow> rows)
    {
        if (rows is not [{ Dictionary: "" } first, _, ..] || !first.Cells.All(IsIndex))
            return null;
        if (first.Cells.Length > 1)
        {
            if (ParsedGraph.ParseInteger(first.Cells[0]) < clients)
                return null;
            var nodes = rows.Skip(1).SelectMany(row => row.Cells.Take(2)).ToHashSet();
            if (isSequence || first.Cells[^1] != $"{rows.Count - 1}" || first.Cells[..^1].Any(cell => cell != $"{nodes.Count}"))
                return null;
            if (first.Cells[0] != first.Cells[1] && nodes.IsSupersetOf(first.Cells))
                throw graph.CreateError(first.Line, "this is either an edge or the numbers of nodes and edges; move it down, or remove it");
        }

        rows.RemoveAt(0);
        return first;
    }

    private bool IsHeader(EdgeRow row, int width)
    {
        if (row.IsComment)
            return row.Cells.Length >= _needed && row.Cells.Length <= width && EdgeListHeader.NamesEndpoints(row.Cells);
        return row.Cells.Length == width || EdgeListHeader.NamesEndpoints(row.Cells);
    }

    private int[] FindColumns(EdgeRow header)
    {
        if (!isSequence && Array.Find(header.Cells, EdgeListHeader.IsTime) is { } time)
            throw graph.CreateError(header.Line, $"the column '{time}' suggests several graphs; use topology.kind: sequence, or remove it");
        return EdgeListHeader.SelectColumns(header.Cells, _needed) ?? throw graph.CreateError(
            header.Line,
            $"the header {Quote(header)} does not name the columns of this topology; "
            + $"use {(isSequence ? "graph, " : "")}sender and receiver once each, in any order");
    }

    private void CheckNamedColumns(List<EdgeRow> rows, EdgeRow header)
    {
        var weight = Array.FindIndex(header.Cells, EdgeListHeader.IsWeight);
        foreach (var row in rows)
        {
            if (row.Cells.Length > header.Cells.Length)
                throw graph.CreateError(row.Line, $"{Quote(row)} has more cells than the header; name all columns, and quote node names");
            if (row.Cells.ElementAtOrDefault(weight) == "0")
                throw graph.CreateError(row.Line, "the weight 0 may mean that there is no edge; remove the line, or rename the column");
        }
    }

    private void CheckUnnamedColumns(List<EdgeRow> rows)
    {
        if (rows[0].Cells.Length > 3 && rows.All(row => row.Cells.Length == rows.Count) && rows[0].Cells.Contains("0"))
        {
            throw graph.CreateError(
                rows[0].Line,
                "this may be an adjacency matrix; save numpy.argwhere(matrix) instead, with topology.directed: true if it is asymmetric, "
                + $"or {AddHeader}");
        }

        if (!isSequence && IsAdjacencyList(rows))
            throw graph.CreateError(rows[0].Line, $"this may be an adjacency list; write one edge per line, or {AddHeader}");
        foreach (var row in rows)
        {
            if (row.Cells.Length < _needed)
                throw RejectRow(row);
            if (FindAmbiguity(row, rows[0]) is { } problem)
                throw graph.CreateError(row.Line, $"{Quote(row)} is ambiguous: {problem}");
        }
    }

    private string? FindAmbiguity(EdgeRow row, EdgeRow first)
    {
        var further = row.Cells[_needed..];
        if (further.Length > 0 && (row.Dictionary != "" || (!further.All(IsNumber) && !row.Cells[.._needed].All(IsIndex))))
            return $"node names may contain the separator; use another, as in networkx.write_edgelist(…, delimiter=';'), or {AddHeader}";
        if (row.Cells.Length != first.Cells.Length)
            return $"line {first.Line} has {first.Cells.Length} cells, so this may be an adjacency list; write one edge per line";
        if (further.Length > 0 && (isSequence || further[0] == "0" || (row.Cells[0] == row.Cells[1] && IsIndex(further[0]))))
            return $"a column may be a weight, a row index or a graph number; {AddHeader}. Graph numbers need topology.kind: sequence";
        return null;
    }

    // Each node has one line, and each of its neighbours lists it too.
    private static bool IsAdjacencyList(List<EdgeRow> rows)
    {
        if (rows[0].Cells.Length < 3 || rows.DistinctBy(row => row.Cells[0]).Count() < rows.Count)
            return false;
        var pairs = rows.SelectMany(row => row.Cells.Skip(1), (row, other) => (Node: row.Cells[0], Other: other)).ToHashSet();
        return pairs.All(pair => pairs.Contains((pair.Other, pair.Node)));
    }

    private void AddEdges(List<EdgeRow> rows, int[] columns)
    {
        if (rows.Find(row => columns.Any(column => row.Cells.ElementAtOrDefault(column) is null or "")) is { } incomplete)
            throw RejectRow(incomplete);

        // Among numbers, a name is more likely a typing error than a node.
        var isNumbered = rows.Sum(row => columns[^2..].Count(column => IsIndex(row.Cells[column]))) > rows.Count;
        foreach (var row in rows)
        {
            var source = row.Cells[columns[^2]];
            var target = row.Cells[columns[^1]];
            var number = isSequence ? ParsedGraph.ParseInteger(row.Cells[columns[0]]) : 0;
            if (number is not (>= 0 and <= int.MaxValue) || (isNumbered && row.Dictionary == "" && !(IsIndex(source) && IsIndex(target))))
                throw RejectRow(row);
            graph.Edges.Add(new(row.Line, source, target, Graph: (int)number));
        }
    }

    // Python prints an edge as (0, 1), which would make nodes called "(0" and "1)".
    private void CheckBrackets()
    {
        if (graph.Edges.Find(edge => HasOpenBracket(edge.Source) || HasOpenBracket(edge.Target)) is not { Source: not null } wrong)
            return;
        var name = ParsedGraph.Quote(HasOpenBracket(wrong.Source) ? wrong.Source : wrong.Target);
        graph.Origin.Reject(
            $"{graph.Path}:{wrong.Line}: the node name {name} has an unmatched bracket; remove the brackets, or quote names that contain "
            + "the separator.");
    }

    private static bool HasOpenBracket(string name) => name.AsSpan().CountAny('(', '[') != name.AsSpan().CountAny(')', ']');

    private InputException RejectRow(EdgeRow row) =>
        graph.CreateError(row.Line, $"an edge must be {DescribeRow(isSequence)}, but this line is {Quote(row)}");

    private static string Quote(EdgeRow row) => ParsedGraph.Quote(string.Join(' ', row.Cells));

    private static bool IsIndex(string cell) => ParsedGraph.ParseInteger(cell) >= 0;

    private static bool IsNumber(string cell) => CsvNumbers.IsNumber(cell.Replace(',', '.'));
}

namespace Starling.Experiments.Setup.Notes;

/// <summary>Warns if the numbers in the clients' names are not in the order of the clients.</summary>
internal static partial class OrderNotes
{
    public static IEnumerable<RunFinding> Collect(RunSetup setup) =>
        RunFinding.CreateAll(Severities.Warning, "client_order", CheckNumberedNames(setup));

    private static string? CheckNumberedNames(RunSetup setup)
    {
        if (setup.Data.ClientNames is not { Count: > 1 } names)
            return null;

        // The nodes of a file may have the clients' names in the clients' order.
        var isGraphNamed = setup.NodeNames is { } nodes && NodeMatching.AreInOrder(nodes, names);
        var experiment = isGraphNamed ? setup.Experiment with { Topology = null } : setup.Experiment;
        if (!ClientOrder.RefersToNumbers(experiment) || FindDescent(names) is not { } client)
            return null;
        return $"data: {ParsedGraph.Quote(names[client])} is client {client} and {ParsedGraph.Quote(names[client + 1])} is client "
            + $"{client + 1}, but the experiment refers to clients by number. Pad the numbers in the names with zeros.";
    }

    // If the names differ only in a number, returns the first client whose successor has a smaller one.
    private static int? FindDescent(IReadOnlyList<string> names)
    {
        string[][] parts = [.. names.Select(name => Number().Split(Names.RemoveExtensions(name)))];
        var first = parts[0];
        if (parts.Any(name => name.Length != first.Length))
            return null;
        int[] differing = [.. Enumerable.Range(0, first.Length).Where(part => parts.Any(name => name[part] != first[part]))];

        // Split puts the numbers at the odd positions.
        if (differing is not [var position] || position % 2 == 0)
            return null;
        var width = parts.Max(name => name[position].Length);
        var numbers = Array.ConvertAll(parts, name => name[position].PadLeft(width, '0'));
        for (var client = 0; client + 1 < numbers.Length; client++)
        {
            if (string.CompareOrdinal(numbers[client], numbers[client + 1]) > 0)
                return parts[client][position].Length > parts[client + 1][position].Length ? client : null;
        }

        return null;
    }

    [GeneratedRegex("([0-9]+)")]
    private static partial Regex Number();
}

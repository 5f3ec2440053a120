namespace Starling.Experiments.Setup.Notes;

/// <summary>Warns if the numbers of the clients decide a result, which more seeds do not reveal.</summary>
internal static partial class OrderNotes
{
    public const string Topic = "client_order";

    public static IEnumerable<RunFinding> Collect(RunSetup setup) =>
        RunFinding.CreateAll(Severities.Warning, Topic, CheckData(setup), CheckAttackers(setup.Experiment), CheckNumberedNames(setup));

    private static string? CheckData(RunSetup setup)
    {
        var experiment = setup.Experiment;
        var isPlaced = ClientOrder.FindPlacement(experiment) is not null;
        var reader = ClientOrder.ListReaders(experiment).FirstOrDefault(key => key != ClientOrder.Graph || !isPlaced);
        if (ClientOrder.FindDataOrder(experiment) is not null || reader is null)
            return null;
        if (DescribeData(setup) is not { } rule)
            return null;
        var remedy = setup.Data.HasFixedClients
            ? "Rename the clients to change their order, or set data.order: index if you intend this."
            : "Set data.order: random, or index if you intend this.";
        return $"{rule}, and {reader} also goes by the client's index, so the two coincide in the same way with every seed. {remedy}";
    }

    // Returns how a client's data follows from its index, or null if it does not.
    private static string? DescribeData(RunSetup setup)
    {
        var section = setup.Experiment.Data;
        if (setup.ClientsWithData < 2 || !ClientOrder.IsDataByIndex(setup.Experiment))
            return null;
        if (setup.Data.Groups is { Positions: null } groups)
            return $"data.groups: client i is in group i mod {groups.Count}";
        if (section.Partition is not { } partition)
            return "data.synthetic: with fcube, a client's octants follow from its index";
        if (partition.Kind == FeatureNoisePartition.Kind.Name)
            return partition.Options["sigma"] is 0.0 ? null : "data.partition: with feature-noise, the noise grows with the client's index";
        var classes = setup.Data.Train.Classes;
        if (partition.Options.Integer("classes_per_client") == classes)
            return null;
        return setup.ClientsWithData < classes
            ? "data.partition: with pathological, the clients have the classes in ascending order"
            : $"data.partition: with pathological, client i has class i mod {classes}";
    }

    private static string? CheckAttackers(Experiment experiment)
    {
        const string Start = "attack.count: the attackers are the first clients";
        const string Remedy = "Choose them with attack.clients";
        if (experiment.Attack is not { Count: not null })
            return null;
        var placement = ClientOrder.ChoosePlacement(experiment);
        if (placement is NodePlacement.Hubs or NodePlacement.Leaves)
            return $"{Start}, which {NodePlacement.Key} puts on the {placement} with every seed. {Remedy}.";
        if (experiment.BuiltIn.Topology == FixedGraphs.Star.Name && placement == NodePlacement.Index)
            return $"{Start}, so the hub of the star is an attacker with every seed. {Remedy}; the hub is client 0.";
        if (IndexReaders.FindArrivalKey(experiment) is { } key)
            return $"{Start}, whose updates also arrive first, so {key} favours them with every seed. {Remedy}.";
        return null;
    }

    private static string? CheckNumberedNames(RunSetup setup)
    {
        if (setup.Data.ClientNames is not { Count: > 1 } names)
            return null;

        // The nodes of a file may have the clients' names in the clients' order.
        var isGraphNamed = setup.NodeNames is { } nodes && NodeMatching.AreInOrder(nodes, names);
        var reader = ClientOrder.ListReaders(setup.Experiment).FirstOrDefault(key => key != ClientOrder.Graph || !isGraphNamed);
        if (reader is null || FindDescent(names) is not { } client)
            return null;
        return $"data: {ParsedGraph.Quote(names[client])} is client {client} and {ParsedGraph.Quote(names[client + 1])} is client "
            + $"{client + 1}, but {reader} refers to clients by number. Pad the numbers in the names with zeros to the same length.";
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

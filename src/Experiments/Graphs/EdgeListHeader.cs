namespace Starling.Experiments.Graphs;

/// <summary>Finds the columns of an edge list by the names in its header, such as <c>source,target,time</c>.</summary>
internal static partial class EdgeListHeader
{
    private enum Role
    {
        Unknown,
        Graph,
        Sender,
        Receiver,
        Node,
        Weight,
    }

    /// <summary>Returns the positions of the graph number, if it is needed, the sender and the receiver; null if ambiguous.</summary>
    /// <param name="columns">2, or 3 for a sequence of graphs.</param>
    public static int[]? SelectColumns(string[] names, int columns)
    {
        var roles = Array.ConvertAll(names, FindRole);
        int[] selected = [.. Enumerable.Range(0, names.Length)];
        if (names.Length > columns)
        {
            var hasDirection = roles.Contains(Role.Sender) || roles.Contains(Role.Receiver);
            Role[] endpoints = hasDirection ? [Role.Sender, Role.Receiver] : [Role.Node];
            selected = Array.FindAll(selected, i => endpoints.Contains(roles[i]) || (columns == 3 && roles[i] == Role.Graph));
        }

        if (selected.Length == 0 && roles is [_, _, Role.Weight])
            selected = [0, 1];
        if (selected.Length != columns)
            return null;
        return AssignColumns(Array.ConvertAll(selected, i => roles[i]))?.Select(i => selected[i]).ToArray();
    }

    /// <summary>Whether at least two names are usual ones for the ends of an edge.</summary>
    public static bool NamesEndpoints(string[] names) =>
        names.Count(name => FindRole(name) is Role.Sender or Role.Receiver or Role.Node) > 1;

    /// <summary>Whether a column numbers the graphs of a sequence. A single t may also be the target.</summary>
    public static bool IsTime(string name) => name.Length > 1 && FindRoleOfWord(name.ToLowerInvariant()) == Role.Graph;

    public static bool IsWeight(string name) => FindRole(name) == Role.Weight;

    // Columns without a telling name keep their order. Returns null if the names contradict the format.
    private static int[]? AssignColumns(Role[] roles)
    {
        Role[] wanted = roles.Length == 3 ? [Role.Graph, Role.Sender, Role.Receiver] : [Role.Sender, Role.Receiver];
        if (roles.Length == 3 && !roles.Contains(Role.Graph) && roles[0] != Role.Unknown)
            return null;

        // In a list of single edges, t is the target.
        var unnamed = new Queue<int>(Enumerable.Range(0, roles.Length).Where(i => !wanted.Contains(roles[i]) && roles[i] != Role.Weight));
        if (unnamed.Count != wanted.Except(roles).Count())
            return null;
        return Array.ConvertAll(wanted, role => roles.Contains(role) ? Array.IndexOf(roles, role) : unnamed.Dequeue());
    }

    // The most telling word decides, as in FromNodeId or node_to.
    private static Role FindRole(string name) => Word().Matches(name)
        .Select(word => FindRoleOfWord(word.Value.ToLowerInvariant())).Where(role => role != Role.Unknown).DefaultIfEmpty().Min();

    private static Role FindRoleOfWord(string word) => word switch
    {
        _ when LinkColumns.FindEndpoint(word) is { } endpoint => endpoint == LinkRole.From ? Role.Sender : Role.Receiver,
        "origin" => Role.Sender,
        "recipient" or "tgt" => Role.Receiver,
        "graph" or "time" or "t" or "ts" or "timestamp" or "timestep" or "step" or "round" or "snapshot" or "slot" or "phase" => Role.Graph,
        "node" or "vertex" or "a" or "b" or "u" or "v" or "i" or "j" => Role.Node,
        "weight" or "w" => Role.Weight,
        _ => Role.Unknown,
    };

    [GeneratedRegex("[A-Z]?[a-z]+|[A-Z]+(?![a-z])")]
    private static partial Regex Word();
}

namespace Starling.Experiments.Yaml;

/// <summary>A value of a YAML document, with its place.</summary>
internal abstract record Node(Place Place);

/// <summary>A scalar. <paramref name="Plain"/> tells <c>5</c> from <c>"5"</c>.</summary>
internal sealed record ScalarNode(Place Place, string Text, bool Plain) : Node(Place)
{
    /// <summary>Whether this is YAML's null: nothing, <c>~</c> or <c>null</c>.</summary>
    public bool IsNull => Plain && Text is "" or "~" or "null" or "Null" or "NULL";
}

/// <summary>A sequence.</summary>
internal sealed record ListNode(Place Place, IReadOnlyList<Node> Items) : Node(Place);

/// <summary>A mapping with its entries in the order of the file; keys are distinct.</summary>
internal sealed record MapNode(Place Place, IReadOnlyList<MapEntry> Entries) : Node(Place)
{
    /// <summary>Returns the value at a path of keys, or null if there is none.</summary>
    public Node? Find(params string[] keys) =>
        keys.Aggregate<string, Node?>(this, (node, key) => (node as MapNode)?.Entries.FirstOrDefault(entry => entry.Key == key)?.Value);
}

/// <summary>One entry of a mapping; <paramref name="Place"/> is where its key stands.</summary>
internal sealed record MapEntry(string Key, Place Place, Node Value)
{
    /// <summary>The file's own value, if an override has replaced it; otherwise null.</summary>
    public Node? ValueInFile { get; init; }
}

/// <summary>Where something stands: a line of a file, or a <c>--set</c> of the command line.</summary>
/// <param name="Source">The file as the user named it, or the whole <c>--set</c>.</param>
/// <param name="Line">Line, 1-based; 0 where lines mean nothing.</param>
internal sealed record Place(string Source, int Line)
{
    /// <summary>The override <c>key=value</c>, or null in a file.</summary>
    public string? Override { get; init; }

    public bool IsOverride => Override is not null;

    public InputFault CreateFault(string key, string problem) => new(ToString(), key, problem) { Override = Override };

    public override string ToString() => Line > 0 ? $"{Source}:{Line}" : Source;
}

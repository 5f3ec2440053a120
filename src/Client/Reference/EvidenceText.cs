namespace Starling.Client.Reference;

/// <summary>The column "checked against" of docs/reference/algorithms.md.</summary>
internal static class EvidenceText
{
    private static readonly (Evidence Kind, string Name)[] _names =
    [
        (Evidence.PublishedCode, "published code"),
        (Evidence.Independent, "independent implementation"),
        (Evidence.Identity, "identity"),
        (Evidence.Algebra, "algebra"),
    ];

    /// <summary>Lists the kinds of evidence. A plug-in's algorithm declares none, so it gets its own text.</summary>
    public static string Summarise(AlgorithmEntry entry)
    {
        if (entry.Evidence == Evidence.None)
            return entry.Verified == "" ? "not stated" : entry.Verified;
        return string.Join(", ", _names.Where(one => entry.Evidence.HasFlag(one.Kind)).Select(one => one.Name));
    }
}

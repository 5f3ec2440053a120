namespace Starling.Runs.Views;

/// <summary>What there is of a run beside its curves.</summary>
/// <param name="Observations">What stands out in it, a sentence each.</param>
/// <param name="Views">Its clients, links and times; null in its first seconds.</param>
internal sealed record RunDetails(IReadOnlyList<string> Observations, RunViews? Views)
{
    /// <summary>The observations with their severities and topics. Stored records may lack it.</summary>
    public IReadOnlyList<RunFinding>? Findings { get; init; }
}

namespace Starling.Rounds.Metrics;

/// <summary>The columns of push-sum, collectives, secure aggregation and edge servers.</summary>
internal static class NetworkColumns
{
    public static RoundColumn MinPushWeight { get; } = new(
        "MinPushWeight", Unit.Number, "Smallest push-sum weight of any node after the round; their mean is 1")
    {
        IsIn = run => AlgorithmFacts.EntryOf(run.Experiment).IsPushSum,
    };

    public static RoundColumn BytesBetweenNodes { get; } = new(
        "BytesBetweenNodes", Unit.Bytes, "The part of bytes_up that leaves a node, summed over all nodes")
    {
        IsIn = run => run.Problem.Exchange is not null,
        Measure = round => round.Setup.Problem.Exchange?.BetweenNodes,
    };

    public static RoundColumn Cut { get; } = new("Cut", Unit.Share, "Fraction of update elements clipped to the secure aggregation range")
    {
        IsIn = run => run.Secure is not null,
        Measure = round => round.Outcome.Secure?.Cut,
    };

    public static RoundColumn Silent { get; } = new(
        "Silent", Unit.Count, "Clients that dropped out of secure aggregation after local training")
    {
        IsIn = run => run.Secure is not null,
        Measure = round => round.Outcome.Secure?.Silent,
    };

    public static RoundColumn[] Cloud { get; } =
    [
        new("CloudBytesUp", Unit.Bytes, "Bytes from the edge servers to the cloud") { IsIn = run => run.Problem.Hierarchy is not null },
        new("CloudBytesDown", Unit.Bytes, "Bytes from the cloud to the edge servers") { IsIn = run => run.Problem.Hierarchy is not null },
    ];
}

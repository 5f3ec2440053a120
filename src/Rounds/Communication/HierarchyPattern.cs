namespace Starling.Rounds.Communication;

/// <summary>Clients talk to their edge server. In cloud rounds, every edge server also exchanges a model with the cloud.</summary>
internal sealed class HierarchyPattern(RunSetup setup, Hierarchy hierarchy) : ServerPattern(setup)
{
    public override RoundOutcome RouteMessages(int round, RoundOutcome outcome) =>
        outcome.WithValue(hierarchy.IsCloudRound(round) ? hierarchy.EdgeServers * Setup.Problem.ModelBytes : 0, NetworkColumns.Cloud);

    public override int? FindPeriod(DryRun lengths) => base.FindPeriod(lengths) * hierarchy.CloudEvery;

    public override IEnumerable<(string Name, string Text)> DescribeCost(RoundCost total, PlanFormat format)
    {
        var every = hierarchy.CloudEvery == 1 ? "round" : $"{hierarchy.CloudEvery} rounds";
        var bytes = format.Bytes(total.Cloud!.Value.Total / 2);
        var servers = $"{hierarchy.EdgeServers} edge servers, aggregated every {every}";
        return [("cloud", $"{servers}, add {bytes} up and {bytes} down over all rounds")];
    }
}

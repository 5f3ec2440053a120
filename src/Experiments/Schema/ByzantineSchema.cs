namespace Starling.Experiments.Schema;

/// <summary>The sections <c>attack</c> and <c>aggregation</c>.</summary>
internal static class ByzantineSchema
{
    private static readonly Option[] Attackers =
    [
        new("clients", OptionKind.Integers, "IDs of the Byzantine clients.") { Min = 0, DefaultText = "this or `count`" },
        Option.Count("count", null, "Number of Byzantine clients, which are drawn from the seed.") with
        {
            Required = false, DefaultText = "this or `clients`",
        },
    ];

    public static SectionSpec Aggregation(Catalogue catalogue) => ExperimentSchema.Kinds(
        catalogue.Aggregators, "kind", Option.Count("bucketing", 1, "Updates are first averaged in buckets of this size.")) with
    { DefaultKind = "mean" };

    public static SectionSpec Attack(Catalogue catalogue) =>
        ExperimentSchema.Kinds(catalogue.Attacks, "kind", Attackers) with { ExactlyOne = [["clients"], ["count"]] };

    public static void CheckAggregation(Validation v)
    {
        var isRobust = v.IsSet("aggregation.kind");
        var (rule, key) = isRobust ? (v.Get<string>("aggregation.kind")!, "aggregation") : ("bucketing", "aggregation.bucketing");
        TraitClaim[] claims = [Trait.PlainAveraging.Needed, Trait.EqualWeights.Imposed, Trait.IndividualUpdates.Needed.At(key)];
        if (v.IsSet(key))
            v.Declare(claims.Select(claim => claim.By(rule)));
    }

    public static void CheckAttack(Validation v)
    {
        if (v.Get<string>("attack.kind") is { } kind and not "label_flip")
            v.Declare(Trait.PlainAveraging.Needed.By(kind).WithRemedy("use label_flip"));
        var (named, count) = (v.Get<ValueList<int>>("attack.clients"), v.Get<long?>("attack.count"));
        if (v.SimulatedClients is { } clients && AttackSection.FaultOf(named, count, clients) is var (key, problem))
            v.Reject(key, problem);
    }
}

namespace Starling.Experiments.Schema;

/// <summary>The sections that decide who sends updates and how they are combined, with what holds for all of their kinds.</summary>
internal static class UpdateSchema
{
    private static readonly Option[] Attackers =
    [
        new("clients", OptionKind.Integers, "IDs of the Byzantine clients.") { Min = 0, DefaultText = "this or `count`" },
        Option.Count("count", null, "Number of Byzantine clients; the first clients are chosen.") with
        {
            Required = false, DefaultText = "this or `clients`",
        },
    ];

    public static SectionSpec Compression(Catalogue catalogue)
    {
        var feedback = Option.Flag("error_feedback", false, "Whether the compression error is added to the next message.") with
        {
            Traits = [Trait.ContractiveCompression.Imposed.Or("remove error_feedback")],
        };
        var compressor = ExperimentSchema.Kinds(catalogue.Compressors, "kind", feedback) with { DefaultKind = "none" };
        return new(
        [
            new("up", OptionKind.Section, "Compressor for messages from clients to the server, or between nodes.")
            {
                Section = compressor, Validate = CheckUplink,
            },
            // Each broadcast is a difference from the previous model, and corrects the compression error of earlier ones.
            new("down", OptionKind.Section, "Compressor for messages from the server to clients.")
            {
                Section = compressor,
                Traits =
                [
                    Trait.ContractiveCompression.Imposed.By("downlink compression"),
                    Trait.SynchronousRounds.Needed.By("decoding a compressed difference").At("compression.down"),
                ],
            },
        ]);
    }

    public static SectionSpec Aggregation(Catalogue catalogue) => ExperimentSchema.Kinds(
        catalogue.Aggregators, "kind", Option.Count("bucketing", 1, "Updates are first averaged in buckets of this size.")) with
    { DefaultKind = "mean" };

    public static SectionSpec Attack(Catalogue catalogue) =>
        ExperimentSchema.Kinds(catalogue.Attacks, "kind", Attackers) with { ExactlyOne = [["clients"], ["count"]] };

    public static void CheckParticipation(Validation v)
    {
        v.Declare(Trait.FullParticipation.RuledOut("selects only some").WithRemedy("use full"));
        if (v.HasServer)
            v.Declare(Trait.SynchronousRounds.Needed.At("participation").WithRemedy("remove it, and use schedule.concurrency"));
        if (v.Clients is { } clients && v.Get<long>("participation.count") is var count && count > clients)
            v.Reject("participation.count", $"cannot sample {count} of {clients} clients; use at most {clients}");
    }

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

    public static void CheckTopology(Validation v)
    {
        if (v.IsSet("topology.redraw_every"))
            v.Declare(Trait.FixedGraph.RuledOut("changes it").At("topology.redraw_every").By("this setting"));
    }

    private static void CheckUplink(Validation v)
    {
        const string remedy = "remove it, and use secure_aggregation.bits: 16 to halve the upload size";
        v.Declare(Trait.DenseUpdates.RuledOut("compresses them").At("compression.up").WithRemedy(remedy));
        if (v.Algorithm is { Compression: CompressionUse.Own, Name: var name })
            v.Declare(Trait.ContractiveCompression.Imposed.By($"the error feedback of {name}"));
    }
}

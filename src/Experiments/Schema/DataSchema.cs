namespace Starling.Experiments.Schema;

/// <summary>The keys of <c>data</c>, and the checks that apply to every source.</summary>
internal static class DataSchema
{
    public static SectionSpec Keys(Catalogue catalogue)
    {
        var partitions = ExperimentSchema.Kinds(catalogue.Partitions);
        return ExperimentSchema.Kinds(
            [.. catalogue.Sources.Select(source => source with { Options = [.. source.Options.Select(WithPartitions), .. Added(source)] })],
            "source",
            new(
                "external_clients", OptionKind.Integer,
                "Number of external clients, which join a server with their own data. Their IDs follow those of the simulated clients.")
            {
                Default = 0,
                Min = 0,
                Max = 1_000_000,
                Traits = ListExternalClaims("data.external_clients", "adds clients that keep theirs private"),
            },
            new("sha256", OptionKind.Text, "Expected SHA-256 of the dataset. Data with a different hash is rejected.")
            {
                Pattern = "^[0-9a-f]{64}$",
                PatternText = "64 lower-case hexadecimal digits",
                DefaultText = "not checked",
            },
            Normalisation.Key,
            Augmentation.Key,
            ClientGroups.Key);

        // DataLoader applies them, so the sources of plug-ins get them without listing them.
        static IEnumerable<Option> Added(Kind source)
        {
            Option[] keys = source.Name == ExternalSource.Kind.Name ? [] : [DataOrder.Key, SourceOptions.LossSamples];
            return keys.Where(key => source.Options.All(option => option.Name != key.Name));
        }

        Option WithPartitions(Option option) =>
            option is { Kind: OptionKind.Section, Section: null } ? option with { Section = partitions } : option;
    }

    /// <summary>Returns the claims of a key that makes clients external.</summary>
    public static TraitClaim[] ListExternalClaims(string key, string whyNoData) =>
    [
        Trait.ClientData.RuledOut(whyNoData), Trait.ArrivalTimes.Provided,
        Trait.SimulatedTime.RuledOut("adds clients that run in real time").Or($"remove {key}"),
        Trait.Clock.RuledOut("adds clients that run in real time").Or($"remove {key}"),
    ];

    public static void Validate(Validation v)
    {
        var (source, clients, external) = (v.Component.Kind!, v.Get<long?>("data.clients"), v.ExternalClients);
        if (!v.IsGiven("data.clients") && source.Options.Any(option => option is { Name: "clients", Required: false }))
            v.Declare(Trait.ClientCount.Needed.At("data.clients"));
        if (v.Get<long?>("data.train_samples") is { } samples && clients > samples && !v.Lists(Trait.SharedSamples, ClaimKind.Provides))
            v.Reject("data.clients", $"cannot partition {samples} training samples across {clients} clients; use at most {samples}");
        if (external == 0 && v.Lists(Trait.NoLocalData, ClaimKind.Provides))
            v.Reject("data.external_clients", "this source has no simulated clients; set the number of external clients that will join");
        if (clients == 0 && external == 0)
            v.Reject("data.clients", "0 is out of range; allowed: an integer >= 1, or 0 with external_clients");
        if (clients == 0 && external > 0)
            v.Forbid("with clients: 0 there are no simulated clients to partition the data across; remove this key", "data.partition");
        if (clients + external > int.MaxValue)
            v.Reject("data.clients", $"{clients} simulated and {external} external clients exceed the limit of {int.MaxValue}; use fewer");
        if (v.Get<ValueList<int>>("data.image") is { } image)
            CheckImage(v, image, v.Get<long?>("data.features"));
    }

    private static void CheckImage(Validation v, ValueList<int> image, long? features)
    {
        var size = image.Aggregate(1.0, (product, length) => product * length);
        var remedy = $"give [channels, height, width]{(features is null ? "" : ", whose product equals data.features")}";
        if (image.Count != 3 || (features is null ? size > Array.MaxLength : size != features))
            v.Reject("data.image", $"[{string.Join(", ", image)}] is not a valid image shape; {remedy}");
    }
}

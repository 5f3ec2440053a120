using System.Runtime.CompilerServices;

namespace Starling.Experiments.Schema;

/// <summary>The root table of the keys of an experiment file. The larger sections have their own classes.</summary>
internal static class ExperimentSchema
{
    internal const double DefaultCheckpointSeconds = 2;

    // A file is read, resolved and searched for names of files by the same table.
    private static readonly ConditionalWeakTable<Catalogue, SectionSpec> _roots = [];

    private static readonly SectionSpec Federation = new(
    [
        Option.Count(
            "min_clients", 1,
            "Minimum number of replies. A round with fewer is retried. If it sampled its clients, and this many are available, it is "
            + "skipped instead."),
        Option.Positive("round_deadline_seconds", 600, "Seconds after which a straggler is dropped from the round."),
        OrNull(Option.Positive("max_update_norm", null, "Updates with a larger L2 norm are rejected; null: no limit.")) with
        {
            Traits = [Trait.IndividualUpdates.Needed.WithRemedy("use secure_aggregation.range to bound their elements")],
        },
        Option.Flag("share_model", false, "Send the final model to the external clients that have joined.") with { IsLater = true },
        new("sites", OptionKind.Words, "The name of each external client's token, in order. Other client tokens cannot join.")
        {
            IsLater = true,
            DefaultText = "any token for that client",
            Validate = CheckSiteNames,
        },
        Option.Flag(
            "test_bed", false, "On a server, make all clients external, and send each its samples. A local run ignores this key.") with
        {
            IsLater = true,
            Traits = [Trait.ArrivalTimes.Provided],
            Validate = CheckTestBed,
        },
    ]);

    private static readonly SectionSpec Output = new(
    [
        new(
            "directory", OptionKind.NewFolder,
            "Parent directory of the run directories. A path that you set is relative to the experiment file. If you set none, runs are "
                + "written to ./runs in the working directory.")
        {
            Default = "runs",
        },
        Option.Flag("trajectory", false, "Save the parameters after every round in trajectory.npz."),
        Option.Flag("state", false, "Save the algorithm's state other than the parameters after every round in state.npz.") with
        {
            IsLater = true,
        },
        new(
            "best", OptionKind.Text,
            "Also save the model of the evaluated round with the best value in this column of metrics.csv, in best.safetensors. For a "
                + "metric of your own, add its direction, as in test_dice:max.")
        {
            IsLater = true, DefaultText = "none",
        },
        Option.Flag("tensorboard", false, "Also write the metrics as a TensorBoard event file.") with { IsLater = true },
        Option.Flag("mlflow", false, "Also write the run to the MLflow file store mlruns in the output directory.") with
        {
            IsLater = true,
        },
        Option.NonNegative(
            "checkpoint_seconds", DefaultCheckpointSeconds,
            "Minimum time between checkpoints, in seconds. With the default, large states are saved less often."),
    ]);

    /// <summary>The root mapping, with the kinds of a catalogue.</summary>
    public static SectionSpec Root(Catalogue catalogue) => _roots.GetValue(catalogue, Build);

    private static SectionSpec Build(Catalogue catalogue) => new(
    [
        new("name", OptionKind.Text, "Name of the experiment, used in the path of its run directories.")
        {
            Pattern = @"^[a-z0-9-]+(\.[a-z0-9-]+)*$",
            PatternText = "lower-case letters, digits, hyphens and single dots",
            DefaultText = "the file name",
        },
        new("seed", OptionKind.Seed, "The random seed, from which all random choices are derived.")
        {
            Default = 0UL, DefinesProblem = true,
        },
        new("rounds", OptionKind.Integer, "Number of communication rounds.") { Required = true, Min = 1, DefinesProblem = true },
        new("device", OptionKind.Text, "The device for training: the CPU or a CUDA GPU. Python workers can use several GPUs.")
        {
            Pattern = "^(auto|cpu|cuda|cuda:[0-9]{1,3}(,cuda:[0-9]{1,3})*)$",
            PatternText = "auto, cpu, cuda, cuda:N or a list such as cuda:0,cuda:1",
            Default = "auto",
        },
        new("precision", OptionKind.Word, "The arithmetic of a model in Python. float32 turns TF32 off, and bfloat16 is mixed precision.")
        {
            Words = ["float32", "tf32", "bfloat16"],
            DefaultText = "the backend's own",
            IsLater = true,
        },
        new(
            "parallelism", OptionKind.Integer,
            "Number of threads that train in this process, for all runs of a study together. auto is one per core, but one in total "
                + "for a Python task. On a GPU, it is up to eight for a layer graph, and otherwise one.")
        {
            Min = 1, Max = 4096, NullWord = "auto",
        },
        Required("data", "The dataset and its IID or non-IID partition.", DataSchema.Keys(catalogue), DataSchema.Validate)
            with { DefinesProblem = true },
        Required("model", "The model and its loss.", ModelSchema.Keys(catalogue), ModelSchema.Validate),
        Optional(
            "bilevel", "Bilevel optimisation, such as learning hyperparameters during training.", BilevelSchema.Keys,
            BilevelSchema.Validate),
        Required("local", "The hyperparameters of local training.", LocalSchema.Keys, LocalSchema.Validate) with
        {
            DefaultText = "required, except for a Python `Client`",
        },
        Required("algorithm", "The algorithm.", Kinds(catalogue.Algorithms, "name"), CheckAlgorithm),
        new("compression", OptionKind.Section, "Sparsification or quantization of messages.")
        {
            Section = CompressionSchema.Compression(catalogue),
        },
        new("participation", OptionKind.Section, "Client sampling: which clients participate in a round.")
        {
            Section = Kinds(catalogue.Participation) with { DefaultKind = "full" }, Validate = ParticipationSchema.CheckParticipation,
            DefinesProblem = true,
        },
        Optional(
            "aggregation", "A Byzantine-robust rule that replaces the mean of the updates.", ByzantineSchema.Aggregation(catalogue),
            ByzantineSchema.CheckAggregation),
        Optional("attack", "Byzantine clients and their attack.", ByzantineSchema.Attack(catalogue), ByzantineSchema.CheckAttack)
            with { DefinesProblem = true },
        Optional(
            "secure_aggregation", "Secure aggregation: the server learns only the sum of a round's updates.",
            SecureAggregationSchema.Keys, SecureAggregationSchema.Validate),
        new("federation", OptionKind.Section, "Deadlines and limits for external clients.") { Section = Federation },
        new("topology", OptionKind.Section, "The communication graph, for decentralised algorithms and random walks.")
        {
            Section = Topology(catalogue), Nullable = true, Validate = ParticipationSchema.CheckTopology, DefinesProblem = true,
        },
        Optional(
            "hierarchy", "Client-edge-cloud aggregation: edge servers between the clients and the cloud.", HierarchySchema.Keys,
            HierarchySchema.Validate),
        Optional(
            "devices", "Computation speed of the clients (stragglers), in simulated time.",
            Kinds(catalogue.Devices, "kind", TimeSchema.DeviceKeys), TimeSchema.CheckDevices) with { DefinesProblem = true },
        Optional(
            "network", "Bandwidth and latency, in simulated time.", Kinds(catalogue.Networks, "kind", TimeSchema.NetworkKeys),
            TimeSchema.CheckNetwork) with { DefinesProblem = true },
        Optional(
            "availability", "When clients are online, in simulated time.",
            Kinds(catalogue.Availabilities, "kind", TimeSchema.OnLeave) with { DefaultKind = "always" }, TimeSchema.CheckAvailability)
            with { DefinesProblem = true },
        Optional(
            "schedule", "When updates are aggregated: in rounds, or asynchronously (FedBuff).", TimeSchema.Schedule(catalogue),
            TimeSchema.CheckSchedule),
        new("evaluation", OptionKind.Section, "Which metrics are computed, and how often.")
        {
            Section = EvaluationSchema.Keys(catalogue), DefinesProblem = true,
        },
        new("output", OptionKind.Section, "Output files and checkpoints.") { Section = Output },
        new("max_memory", OptionKind.Size, "Memory limit for client states and gossip messages. What does not fit goes to a file.")
        {
            Min = 1_000_000, DefaultText = "half of the process's memory, or a quarter of a GPU's",
        },
        new("fitted", OptionKind.Mapping, "Set by Starling in a resolved file: the keys whose values it fitted, as you wrote them.")
        {
            DefaultText = "none", IsLater = true,
        },
        new("corrections", OptionKind.Words, "Set by Starling in a resolved file: the corrected rules that affect the run.")
        {
            DefaultText = "none", IsLater = true,
        },
    ]);

    public static SectionSpec Topology(Catalogue catalogue)
    {
        if (!catalogue.Topologies.Any(NodePlacement.IsShadowedBy))
            return Kinds(catalogue.Topologies, "kind", NodePlacement.Option);
        return Kinds([.. catalogue.Topologies.Select(AddPlacement)]);

        static Kind AddPlacement(Kind kind) =>
            NodePlacement.IsShadowedBy(kind) ? kind : kind with { Options = [.. kind.Options, NodePlacement.Option] };
    }

    public static Option Optional(string name, string summary, SectionSpec section, Action<Validation> validate) =>
        new(name, OptionKind.Section, summary) { Section = section, Nullable = true, IsLater = true, Validate = validate };

    private static void CheckSiteNames(Validation v)
    {
        // A test bed's number of clients may follow from its data.
        if (!v.IsSet("federation.test_bed") && v.Get<ValueList<string>>("federation.sites")?.Count != v.ExternalClients)
            v.Reject("federation.sites", $"data.external_clients is {v.ExternalClients}; list one token name for each");
    }

    private static void CheckTestBed(Validation v)
    {
        if (!v.IsTestBed)
            return;
        v.Declare(DataSchema.ListExternalClaims("federation.test_bed", "moves them to devices"));
        v.Forbid("federation.test_bed already makes all of data.clients external; remove one of the two keys", "data.external_clients");
        v.Forbid("only simulated clients can attack; remove this section, or remove federation.test_bed", "attack");
    }

    private static void CheckAlgorithm(Validation v)
    {
        AlgorithmTraits.Validate(v);
        PrivacyChecks.OfClients(v);
    }

    private static Option Required(string name, string summary, SectionSpec section, Action<Validation> validate) =>
        new(name, OptionKind.Section, summary) { Section = section, Required = true, Validate = validate };

    public static Option OrNull(Option option) => option with { Required = false, Nullable = true };

    internal static SectionSpec Kinds(IReadOnlyList<Kind> kinds, string selector = "kind", params IReadOnlyList<Option> keys) =>
        kinds.GroupBy(kind => kind.Name).FirstOrDefault(group => group.Count() > 1) is { Key: var name }
            ? throw new ArgumentException($"The catalogue has two kinds called '{name}'; rename one.")
            : new(keys) { Selector = selector, Kinds = kinds };
}

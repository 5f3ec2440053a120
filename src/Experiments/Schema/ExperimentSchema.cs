using System.Runtime.CompilerServices;

namespace Starling.Experiments.Schema;

/// <summary>The one table of all keys of an experiment file.</summary>
internal static class ExperimentSchema
{
    // A file is read, resolved and searched for names of files by the same table.
    private static readonly ConditionalWeakTable<Catalogue, SectionSpec> _roots = [];

    private static readonly SectionSpec Federation = new(
    [
        Option.Count("min_clients", 1, "A round with fewer replies is not committed and is retried."),
        Option.Positive("round_deadline_seconds", 600, "A client that has not answered by then is dropped from the round, seconds."),
        OrNull(Option.Positive("max_update_norm", null, "An update with a larger 2-norm is refused; null: none is.")),
    ]);

    private static SectionSpec Evaluation(Catalogue catalogue) => new(
    [
        Option.Count("every", 1, "Rounds between evaluations; 0: only at the end.", min: 0),
        Option.Choice(
            "split", "test",
            "What accuracy is measured on: test samples, or a tenth of the training samples, on which nobody trains then.",
            "test", EvaluationSection.Validation),
        Option.Choice("objective", "uniform", "What train_loss averages over clients.", "uniform", "samples"),
        Option.Count("clients", 10_000, "With more clients than this, train_loss is estimated on as many, drawn once."),
        OrNull(Option.Positive("stop_at_accuracy", null, "Test accuracy at which the run ends; null: it runs all rounds.")) with
        {
            Max = 1,
        },
        Option.Time("stop_at_seconds", null, "Simulated time at which the run ends.") with
        {
            Required = false, MinExclusive = true, DefaultText = "it runs all rounds",
        },
        new("metrics", OptionKind.Words, "Further metrics of the test samples, as columns of metrics.csv.")
        {
            Words = [.. catalogue.Metrics.Select(metric => metric.Name)],
            DefaultText = "none",
        },
        Option.Flag("per_client", false, "Whether loss and accuracy are measured on each client's training samples, too.") with
        {
            IsLater = true,
        },
        Option.Flag("personalised", false, "Whether clients' own models are measured on test samples of their own, too.") with
        {
            IsLater = true,
        },
        Option.Decay("client_test_fraction", 0, "Share of each client's samples that is set aside for its own tests.") with
        {
            IsLater = true,
        },
        new("fine_tune", OptionKind.Section, "Steps on all its data by which each client makes the common model its own before its tests.")
        {
            Nullable = true,
            Section = new([Option.Count("steps", null, "Steps."), Option.Positive("learning_rate", null, "Their learning rate.")]),
        },
        Perturbation.EvaluationKey,
    ]);

    private static readonly Option[] Attackers =
    [
        new("clients", OptionKind.Integers, "The attackers.") { Min = 0, DefaultText = "this or `count`" },
        Option.Count("count", null, "How many attack: the first ones.") with { Required = false, DefaultText = "this or `clients`" },
    ];

    private static readonly SectionSpec Bilevel = new(
    [
        new("upper", OptionKind.Section, "What the upper level learns.") { Required = true, Section = Kinds(UpperLevels.Kinds) },
        new("direction", OptionKind.Section, "How the upper level knows what the lower one will do.")
        {
            Section = Kinds(UpperLevels.Directions) with { DefaultKind = "implicit" },
        },
        Option.Positive("upper_rate", 0.1, "How much faster the upper level moves than the lower one."),
        Option.Positive("samples", null, "Share of each client's samples from which the upper level learns, and not the lower one.") with
        {
            Required = false, Max = 1, MaxExclusive = true, DefaultText = "0.2, or what the data bring",
        },
    ]);

    private static readonly SectionSpec Output = new(
    [
        new("directory", OptionKind.NewFolder, "Folder of run directories, relative to this file; the default is in the working directory.")
        {
            Default = "runs",
        },
        Option.Flag("trajectory", false, "Whether trajectory.npz keeps the parameters after every round."),
        Option.Flag("state", false, "Whether state.npz keeps what the algorithm has beside its parameters after every round.") with
        {
            IsLater = true,
        },
        Option.Flag("tensorboard", false, "Whether metrics are written as a TensorBoard event file, too.") with { IsLater = true },
        Option.Flag("mlflow", false, "Whether the run is written to MLflow's file store mlruns in the output directory, too.") with
        {
            IsLater = true,
        },
        Option.NonNegative("checkpoint_seconds", 2, "Shortest time between checkpoints, seconds."),
    ]);

    private static readonly SectionSpec Local = new(
    [
        Option.Count("steps", null, "Local steps per round.") with { Required = false },
        Option.Count("epochs", null, "Passes over the local samples per round.") with { Required = false },
        Option.Count("batch_size", null, "Samples per step; full: the whole local set, in file order.") with { NullWord = "full" },
        Option.Positive("learning_rate", null, "Step size of the first round."),
        Option.Positive("learning_rate_decay", 1, "Multiplied in after every round."),
        Option.Decay("momentum", 0, "Heavy-ball momentum; its buffer starts at zero every round."),
        Option.NonNegative("weight_decay", 0, "Times the parameters, added to the gradient."),
        OrNull(Option.Positive("clip_norm", null, "Largest L2 norm of the loss gradient; null: no clipping.")),
        Optimizer.Key with
        {
            Required = false,
            Nullable = true,
            IsLater = true,
            Summary = "Which rule makes the steps, in place of momentum and weight_decay; null: SGD.",
            Section = Optimizer.Key.Section! with
            {
                Keys =
                [
                    .. Optimizer.Key.Section!.Keys, Sharpness.Sam, Sharpness.Extragradient,
                    Option.Flag("keep_state", false, "Whether clients keep what the rule has gathered between their rounds."),
                ],
            },
        },
        RateSchedule.Key with
        {
            Nullable = true,
            IsLater = true,
            DefaultText = null,
            Section = RateSchedule.Key.Section! with
            {
                Keys = [Option.Choice("clock", "round", "Whether rounds are counted, or local steps over all rounds.", "round", "step")],
            },
        },
        Curriculum.Key with { IsLater = true },
        Perturbation.Key,
        PrivateGradient.Key with { IsLater = true },
    ])
    {
        ExactlyOne = [["steps"], ["epochs"]],
    };

    /// <summary>The root mapping, with the kinds of a catalogue.</summary>
    public static SectionSpec Root(Catalogue catalogue) => _roots.GetValue(catalogue, Build);

    private static SectionSpec Build(Catalogue catalogue) => new(
    [
        new("name", OptionKind.Text, "Names the run's folder.")
        {
            Pattern = @"^[a-z0-9-]+(\.[a-z0-9-]+)*$",
            PatternText = "lower-case letters, digits, hyphens and single dots",
            DefaultText = "the file's name",
        },
        new("seed", OptionKind.Seed, "Everything random follows from it.") { Default = 0UL },
        new("rounds", OptionKind.Integer, "Rounds of communication.") { Required = true, Min = 1 },
        new("device", OptionKind.Text, "Where training runs.")
        {
            Pattern = "^(auto|cpu|cuda|cuda:[0-9]{1,3})$", PatternText = "auto, cpu, cuda or cuda:N", Default = "auto",
        },
        new("parallelism", OptionKind.Integer, "Clients trained side by side in this process; auto: one per core.")
        {
            Min = 1, Max = 4096, NullWord = "auto",
        },
        new("data", OptionKind.Section, "Where samples come from and how clients get them.") { Required = true, Section = Data(catalogue) },
        new("model", OptionKind.Section, "What is trained.") { Required = true, Section = Model(catalogue) },
        Optional("bilevel", "A problem with two levels: clients also learn how to train.", Bilevel),
        new("local", OptionKind.Section, "The client's solver.") { Required = true, Section = Local },
        new("algorithm", OptionKind.Section, "Which algorithm runs.") { Required = true, Section = Kinds(catalogue.Algorithms, "name") },
        new("compression", OptionKind.Section, "What is done to messages.") { Section = Compression(catalogue) },
        new("participation", OptionKind.Section, "Which clients take part in a round.")
        {
            Section = Kinds(catalogue.Participation) with { DefaultKind = "full" },
        },
        Optional(
            "aggregation", "What stands in place of the mean of updates.",
            Kinds(catalogue.Aggregators, "kind", Option.Count("bucketing", 1, "Updates that are averaged before they are compared.")) with
            {
                DefaultKind = "mean",
            }),
        Optional("attack", "Who sends wrong updates, and which.", Kinds(catalogue.Attacks, "kind", Attackers) with
        {
            ExactlyOne = [["clients"], ["count"]],
        }),
        Optional("secure_aggregation", "The server learns the sum of a round's updates, and no single one.", SecureAggregationSection.Keys),
        new("federation", OptionKind.Section, "What a server asks of external clients.") { Section = Federation },
        new("topology", OptionKind.Section, "Who talks to whom, for decentralised algorithms and a model that walks.")
        {
            Section = Topology(catalogue), Nullable = true,
        },
        Optional("devices", "How long clients compute, in simulated time.", Kinds(catalogue.Devices, "kind", TimeSchema.DeviceKeys)),
        Optional("network", "How long messages take, in simulated time.", Kinds(catalogue.Networks, "kind", TimeSchema.NetworkKeys)),
        Optional(
            "availability", "When clients are there.",
            Kinds(catalogue.Availabilities, "kind", TimeSchema.OnLeave) with { DefaultKind = "always" }),
        Optional("schedule", "When updates are added up.", TimeSchema.Schedule(catalogue)),
        new("evaluation", OptionKind.Section, "What is measured and when.") { Section = Evaluation(catalogue) },
        new("output", OptionKind.Section, "What is written and where.") { Section = Output },
        new("max_memory", OptionKind.Size, "Memory for the states of clients or nodes; beyond it they go to a file.")
        {
            Min = 1_000_000, DefaultText = "half of the machine's",
        },
    ]);

    public static SectionSpec Topology(Catalogue catalogue) => Kinds(catalogue.Topologies);

    private static Option Optional(string name, string summary, SectionSpec section) =>
        new(name, OptionKind.Section, summary) { Section = section, Nullable = true, IsLater = true };

    private static Option OrNull(Option option) => option with { Required = false, Nullable = true };

    internal static SectionSpec Kinds(IReadOnlyList<Kind> kinds, string selector = "kind", params IReadOnlyList<Option> keys) =>
        kinds.GroupBy(kind => kind.Name).FirstOrDefault(group => group.Count() > 1) is { Key: var name }
            ? throw new ArgumentException($"The catalogue has two kinds called '{name}'; rename one.")
            : new(keys) { Selector = selector, Kinds = kinds };

    private static SectionSpec Compression(Catalogue catalogue)
    {
        var feedback = Option.Flag("error_feedback", false, "Whether what compression loses is added to the next message.");
        var compressor = Kinds(catalogue.Compressors, "kind", feedback) with { DefaultKind = "none" };
        return new(
        [
            new("up", OptionKind.Section, "Messages from clients to the server, or between nodes.") { Section = compressor },
            new("down", OptionKind.Section, "Messages from the server to clients.") { Section = compressor },
        ]);
    }

    private static SectionSpec Model(Catalogue catalogue) => Kinds(
        catalogue.Models,
        "kind",
        Option.Flag("bias", true, "Whether layers have a bias."),
        Option.Choice("loss", "cross_entropy", "What is minimised.", "cross_entropy", "logistic", "half_squared_error"),
        new(
            "init", OptionKind.WordOrFile,
            "Where training starts: drawn from the seed, zeros, an NPZ file, a state dict of PyTorch, or where a run ended.")
        {
            Words = ["kaiming_uniform", "zeros", ModelSection.Stored],
            Default = "kaiming_uniform",
            DefaultText = "kaiming_uniform; stored, that is as in its file, for torchscript",
            Format = FileFormat.Parameters,
            TakesRun = true,
        },
        Optional("regulariser", "A term of the training loss that depends on the parameters alone.", Kinds(catalogue.Regularisers)),
        PartLayout.Key);

    private static SectionSpec Data(Catalogue catalogue)
    {
        var partitions = Kinds(catalogue.Partitions);
        return Kinds(
            [.. catalogue.Sources.Select(source => source with { Options = [.. source.Options.Select(WithPartitions)] })],
            "source",
            new(
                "external_clients", OptionKind.Integer,
                "Clients that join a server with data of their own, numbered after the simulated ones.")
            {
                Default = 0,
                Min = 0,
                Max = 1_000_000,
            },
            new("sha256", OptionKind.Text, "What the data must hash to; another file is refused.")
            {
                Pattern = "^[0-9a-f]{64}$",
                PatternText = "64 lower-case hexadecimal digits",
                DefaultText = "not checked",
            },
            Normalisation.Key,
            Augmentation.Key);

        Option WithPartitions(Option option) =>
            option is { Kind: OptionKind.Section, Section: null } ? option with { Section = partitions } : option;
    }
}

using System.Runtime.CompilerServices;

namespace Starling.Experiments.Schema;

/// <summary>The one table of all keys of an experiment file.</summary>
internal static class ExperimentSchema
{
    // A file is read, resolved and searched for names of files by the same table.
    private static readonly ConditionalWeakTable<Catalogue, SectionSpec> _roots = [];

    private static readonly SectionSpec Federation = new(
    [
        Option.Count("min_clients", 1, "Minimum number of replies. A round with fewer is not committed and is retried."),
        Option.Positive("round_deadline_seconds", 600, "Seconds after which a straggler is dropped from the round."),
        OrNull(Option.Positive("max_update_norm", null, "Updates with a larger L2 norm are rejected; null: no limit.")),
    ]);

    private static SectionSpec Evaluation(Catalogue catalogue) => new(
    [
        Option.Count("every", 1, "Rounds between evaluations; 0: evaluate only after the last round.", min: 0),
        Option.Choice(
            "split", "test",
            "The samples to evaluate on: the test set, or a validation set of 10% of the training samples, held out from training.",
            "test", EvaluationSection.Validation),
        Option.Choice(
            "objective", "uniform",
            "How the reported train_loss averages the clients' losses: equally (uniform) or weighted by sample count (samples). It does "
                + "not change how updates are weighted.",
            "uniform", "samples"),
        Option.Count(
            "clients", 10_000,
            "Maximum number of clients on which train_loss is computed. Larger experiments use a fixed random subset of this size."),
        OrNull(Option.Positive("stop_at_accuracy", null, "Stop early at this test accuracy; null: run all rounds.")) with
        {
            Max = 1,
        },
        Option.Time("stop_at_seconds", null, "Stop early at this simulated time.") with
        {
            Required = false, MinExclusive = true, DefaultText = "no limit",
        },
        new("metrics", OptionKind.Words, "Additional test metrics, written as columns of metrics.csv.")
        {
            Words = [.. catalogue.Metrics.Select(metric => metric.Name)],
            DefaultText = "none",
        },
        Option.Flag("per_client", false, "Also measure loss and accuracy on each client's training samples.") with
        {
            IsLater = true,
        },
        Option.Flag("personalised", false, "Also evaluate each client's personalised model on that client's test samples.") with
        {
            IsLater = true,
        },
        Option.Decay("client_test_fraction", 0, "Fraction of each client's samples that is held out as its test set.") with
        {
            IsLater = true,
        },
        new("fine_tune", OptionKind.Section, "Full-batch steps with which each client fine-tunes the global model before it is tested.")
        {
            Nullable = true,
            Section = new([Option.Count("steps", null, "Number of steps."), Option.Positive("learning_rate", null, "Step size.")]),
        },
        Perturbation.EvaluationKey,
    ]);

    private static readonly Option[] Attackers =
    [
        new("clients", OptionKind.Integers, "IDs of the Byzantine clients.") { Min = 0, DefaultText = "this or `count`" },
        Option.Count("count", null, "Number of Byzantine clients; the first clients are chosen.") with
        {
            Required = false, DefaultText = "this or `clients`",
        },
    ];

    private static readonly SectionSpec Bilevel = new(
    [
        new("upper", OptionKind.Section, "What the upper level optimises.") { Required = true, Section = Kinds(UpperLevels.Kinds) },
        new("direction", OptionKind.Section, "How the hypergradient (the gradient of the upper level) is estimated.")
        {
            Section = Kinds(UpperLevels.Directions) with { DefaultKind = "implicit" },
        },
        Option.Positive("upper_rate", 0.1, "Learning rate of the upper level, as a multiple of that of the lower level."),
        Option.Positive("samples", null, "Fraction of each client's samples that is held out for the upper level.") with
        {
            Required = false, Max = 1, MaxExclusive = true, DefaultText = "0.2, unless the dataset provides upper-level samples",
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
        Option.Flag("tensorboard", false, "Also write the metrics as a TensorBoard event file.") with { IsLater = true },
        Option.Flag("mlflow", false, "Also write the run to the MLflow file store mlruns in the output directory.") with
        {
            IsLater = true,
        },
        Option.NonNegative("checkpoint_seconds", 2, "Minimum time between checkpoints, in seconds."),
    ]);

    private static readonly SectionSpec Local = new(
    [
        Option.Count("steps", null, "Local steps per round.") with { Required = false },
        Option.Count("epochs", null, "Local epochs (passes over the client's samples) per round.") with { Required = false },
        Option.Count("batch_size", null, "Samples per step; full: all of the client's samples, in file order.") with { NullWord = "full" },
        Option.Positive("learning_rate", null, "Learning rate in the first round."),
        Option.Positive("learning_rate_decay", 1, "Factor by which the learning rate is multiplied after every round."),
        Option.Decay("momentum", 0, "Heavy-ball momentum. The buffer is reset to zero in every round."),
        Option.NonNegative("weight_decay", 0, "Weight decay: this multiple of the parameters is added to the gradient."),
        OrNull(Option.Positive("clip_norm", null, "Clip the loss gradient to this L2 norm; null: no clipping.")),
        Optimizer.Key with
        {
            Required = false,
            Nullable = true,
            IsLater = true,
            Summary = "The local optimiser; null: SGD. If you set it, set momentum and weight_decay inside it: non-zero values of "
                + "local.momentum and local.weight_decay are then rejected.",
            Section = Optimizer.Key.Section! with
            {
                Keys =
                [
                    .. Optimizer.Key.Section!.Keys, Sharpness.Sam, Sharpness.Extragradient,
                    Option.Flag(
                        "keep_state", false,
                        "Whether each client keeps its optimiser state from one round to the next. With the algorithms diloco and "
                            + "noloco, the default is true."),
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
                Keys = [Option.Choice("clock", "round", "Whether the schedule counts rounds or cumulative local steps.", "round", "step")],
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
        new("name", OptionKind.Text, "Name of the experiment, used in the path of its run directories.")
        {
            Pattern = @"^[a-z0-9-]+(\.[a-z0-9-]+)*$",
            PatternText = "lower-case letters, digits, hyphens and single dots",
            DefaultText = "the file name",
        },
        new("seed", OptionKind.Seed, "The random seed, from which all random choices are derived.") { Default = 0UL },
        new("rounds", OptionKind.Integer, "Number of communication rounds.") { Required = true, Min = 1 },
        new("device", OptionKind.Text, "The device for training: the CPU or a CUDA GPU.")
        {
            Pattern = "^(auto|cpu|cuda|cuda:[0-9]{1,3})$", PatternText = "auto, cpu, cuda or cuda:N", Default = "auto",
        },
        new("parallelism", OptionKind.Integer, "Number of clients trained in parallel in this process; auto: one per core.")
        {
            Min = 1, Max = 4096, NullWord = "auto",
        },
        new("data", OptionKind.Section, "The dataset and its IID or non-IID partition.") { Required = true, Section = Data(catalogue) },
        new("model", OptionKind.Section, "The model and its loss.") { Required = true, Section = Model(catalogue) },
        Optional("bilevel", "Bilevel optimisation, such as learning hyperparameters during training.", Bilevel),
        new("local", OptionKind.Section, "The hyperparameters of local training.") { Required = true, Section = Local },
        new("algorithm", OptionKind.Section, "The algorithm.") { Required = true, Section = Kinds(catalogue.Algorithms, "name") },
        new("compression", OptionKind.Section, "Sparsification or quantization of messages.") { Section = Compression(catalogue) },
        new("participation", OptionKind.Section, "Client sampling: which clients participate in a round.")
        {
            Section = Kinds(catalogue.Participation) with { DefaultKind = "full" },
        },
        Optional(
            "aggregation", "A Byzantine-robust rule that replaces the mean of the updates.",
            Kinds(catalogue.Aggregators, "kind", Option.Count("bucketing", 1, "Updates are first averaged in buckets of this size.")) with
            {
                DefaultKind = "mean",
            }),
        Optional("attack", "Byzantine clients and their attack.", Kinds(catalogue.Attacks, "kind", Attackers) with
        {
            ExactlyOne = [["clients"], ["count"]],
        }),
        Optional(
            "secure_aggregation",
            "Secure aggregation: the server learns only the sum of a round's updates.", SecureAggregationSection.Keys),
        new("federation", OptionKind.Section, "Deadlines and limits for external clients.") { Section = Federation },
        new("topology", OptionKind.Section, "The communication graph, for decentralised algorithms and random walks.")
        {
            Section = Topology(catalogue), Nullable = true,
        },
        Optional(
            "devices",
            "Computation speed of the clients (stragglers), in simulated time.", Kinds(catalogue.Devices, "kind", TimeSchema.DeviceKeys)),
        Optional("network", "Bandwidth and latency, in simulated time.", Kinds(catalogue.Networks, "kind", TimeSchema.NetworkKeys)),
        Optional(
            "availability", "When clients are online, in simulated time.",
            Kinds(catalogue.Availabilities, "kind", TimeSchema.OnLeave) with { DefaultKind = "always" }),
        Optional("schedule", "When updates are aggregated: in rounds, or asynchronously (FedBuff).", TimeSchema.Schedule(catalogue)),
        new("evaluation", OptionKind.Section, "Which metrics are computed, and how often.") { Section = Evaluation(catalogue) },
        new("output", OptionKind.Section, "Output files and checkpoints.") { Section = Output },
        new("max_memory", OptionKind.Size, "Memory limit for client or node states. States that do not fit go to a file.")
        {
            Min = 1_000_000, DefaultText = "half of the machine's memory",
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
        var feedback = Option.Flag("error_feedback", false, "Whether the compression error is added to the next message.");
        var compressor = Kinds(catalogue.Compressors, "kind", feedback) with { DefaultKind = "none" };
        return new(
        [
            new("up", OptionKind.Section, "Compressor for messages from clients to the server, or between nodes.") { Section = compressor },
            new("down", OptionKind.Section, "Compressor for messages from the server to clients.") { Section = compressor },
        ]);
    }

    private static SectionSpec Model(Catalogue catalogue) => Kinds(
        catalogue.Models,
        "kind",
        Option.Flag("bias", true, "Whether layers have a bias."),
        Option.Choice("loss", "cross_entropy", "The loss function.", "cross_entropy", "logistic", "half_squared_error"),
        new(
            "init", OptionKind.WordOrFile,
            "The initial parameters: random (from the seed), zeros, an NPZ file, a PyTorch state dict, or the final model of a run.")
        {
            Words = ["kaiming_uniform", "zeros", ModelSection.Stored],
            Default = "kaiming_uniform",
            DefaultText = "kaiming_uniform; for torchscript, stored (the parameters in its file)",
            Format = FileFormat.Parameters,
            TakesRun = true,
        },
        Optional("regulariser", "A penalty on the parameters that is added to the training loss.", Kinds(catalogue.Regularisers)),
        PartLayout.Key);

    private static SectionSpec Data(Catalogue catalogue)
    {
        var partitions = Kinds(catalogue.Partitions);
        return Kinds(
            [.. catalogue.Sources.Select(source => source with { Options = [.. source.Options.Select(WithPartitions), .. Added(source)] })],
            "source",
            new(
                "external_clients", OptionKind.Integer,
                "Number of external clients, which join a server with their own data. Their IDs follow those of the simulated clients.")
            {
                Default = 0,
                Min = 0,
                Max = 1_000_000,
            },
            new("sha256", OptionKind.Text, "Expected SHA-256 of the dataset. Data with a different hash is rejected.")
            {
                Pattern = "^[0-9a-f]{64}$",
                PatternText = "64 lower-case hexadecimal digits",
                DefaultText = "not checked",
            },
            Normalisation.Key,
            Augmentation.Key);

        // DataLoader applies it, so the sources of plug-ins get it without listing it.
        static Option[] Added(Kind source) =>
            source.Name == ExternalSource.Kind.Name || source.Options.Any(option => option.Name == SourceOptions.LossSamples.Name)
                ? []
                : [SourceOptions.LossSamples];

        Option WithPartitions(Option option) =>
            option is { Kind: OptionKind.Section, Section: null } ? option with { Section = partitions } : option;
    }
}

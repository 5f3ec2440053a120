namespace Starling.Experiments;

/// <summary>One experiment as its file describes it, every default filled in and every path a full path. Equal by value.</summary>
/// <param name="Name">Name of the run's folder: lower-case letters, digits, hyphens and single dots.</param>
/// <param name="Seed">Everything random follows from it.</param>
/// <param name="Rounds">Rounds of communication T, at least 1.</param>
/// <param name="Device"><c>auto</c>, <c>cpu</c>, <c>cuda</c> or <c>cuda:N</c>.</param>
/// <param name="Parallelism">Clients trained side by side, or null: one per core.</param>
/// <param name="Data">The data and how it is cut over clients.</param>
/// <param name="Model">The model, its loss and where it starts.</param>
/// <param name="Local">The client's solver.</param>
/// <param name="Algorithm">The algorithm and its options.</param>
/// <param name="Compression">What is done to messages.</param>
/// <param name="Participation">Which clients take part in a round.</param>
/// <param name="Aggregation">What stands in place of the mean of updates, or null: nothing.</param>
/// <param name="Attack">Who sends wrong updates, or null: nobody.</param>
/// <param name="Federation">What a server asks of external clients.</param>
/// <param name="Topology">Who talks to whom, or null where there is a server and no model walks.</param>
/// <param name="Devices">How long clients compute, or null: no time is simulated.</param>
/// <param name="Network">How long messages take, or null: no time.</param>
/// <param name="Availability">When clients are there, or null: always.</param>
/// <param name="Schedule">When updates are added up, or null: in rounds, once all have arrived.</param>
/// <param name="Evaluation">What is measured and when.</param>
/// <param name="Output">What is written and where.</param>
/// <param name="MaxMemory">Bytes that client states may take, or null: half of the machine's memory.</param>
public sealed record Experiment(
    string Name,
    ulong Seed,
    int Rounds,
    string Device,
    int? Parallelism,
    DataSection Data,
    ModelSection Model,
    LocalOptions Local,
    AlgorithmSection Algorithm,
    CompressionSection Compression,
    KindSection Participation,
    AggregationSection? Aggregation,
    AttackSection? Attack,
    FederationSection Federation,
    KindSection? Topology,
    DevicesSection? Devices,
    NetworkSection? Network,
    AvailabilitySection? Availability,
    ScheduleSection? Schedule,
    EvaluationSection Evaluation,
    OutputSection Output,
    long? MaxMemory)
{
    /// <summary>The two levels of the problem, or null: it has one.</summary>
    public BilevelSection? Bilevel { get; init; }

    /// <summary>How updates are hidden in their sum, or null: the server sees each.</summary>
    public SecureAggregationSection? SecureAggregation { get; init; }

    /// <summary>The catalogue in which the words of the file stand.</summary>
    public Catalogue Catalogue { get; init; } = Catalogue.BuiltIn;

    /// <summary>Whether refusals that came later hold for this experiment.</summary>
    internal LaterRules LaterRules { get; init; } = LaterRules.OfNew;

    /// <summary>What the experiment before this one has read, where one process runs several; else null.</summary>
    internal RecentSource? Recent { get; init; }

    /// <summary>
    /// Whether there is no server: nodes have a topology, as a model that walks has, too, or clients add up among themselves.
    /// </summary>
    internal bool IsDecentralised => (Topology is not null && Participation.Kind != "walk") || Network?.AllReduce is not null;

    /// <summary>Whether a model can be right about a sample: its labels are classes, and the model has no loss of its own.</summary>
    internal bool HasAccuracy => Model.HasClasses && !Catalogue.Models.Named(Model.Kind).HasOwnLoss;

    /// <summary>What <c>evaluation.metrics</c> names, in the order of the catalogue.</summary>
    public IEnumerable<Metric> Metrics => Catalogue.Metrics.Where(metric => Evaluation.Metrics?.Contains(metric.Name) == true);
}

/// <summary><c>evaluation:</c>, what is measured and when.</summary>
/// <param name="Every">Rounds between evaluations; 0: only at the end.</param>
/// <param name="Split"><c>test</c>, or <c>validation</c>: a tenth of the training samples, on which nobody trains then.</param>
/// <param name="Objective">What train_loss averages over clients: <c>uniform</c> or <c>samples</c>.</param>
/// <param name="Clients">With more clients than this, train_loss is estimated on as many, drawn once.</param>
/// <param name="StopAtAccuracy">Test accuracy at which the run ends, or null: it runs all rounds.</param>
/// <param name="StopAtSeconds">Simulated time at which the run ends, or null: it runs all rounds.</param>
/// <param name="Metrics">Names of <see cref="Catalogue.Metrics"/> that are measured, or null: none.</param>
/// <param name="PerClient">Whether loss and accuracy are measured on each client's training data, too.</param>
/// <param name="Personalised">Whether each client's own model and the common one are measured on the client's test samples, too.</param>
/// <param name="ClientTestFraction">Share of each client's samples that is set aside for these tests.</param>
/// <param name="FineTune">How the common model becomes each client's own, where the algorithm has no such models; null: not at all.</param>
public sealed record EvaluationSection(
    int Every, string Split, string Objective, int Clients, double? StopAtAccuracy, Duration? StopAtSeconds, ValueList<string>? Metrics,
    bool PerClient, bool Personalised, double ClientTestFraction, OptionValues? FineTune)
{
    internal const string Validation = "validation";

    /// <summary>How test inputs are moved against the model for the columns <c>robust_…</c>; null: there are none.</summary>
    public OptionValues? Adversarial { get; init; }
}

/// <summary><c>federation:</c>, what a server asks of external clients; without effect where all clients are simulated.</summary>
/// <param name="MinClients">A round with fewer replies is not committed and is retried. At least 1.</param>
/// <param name="RoundDeadlineSeconds">A client that has not answered by then is dropped from the round. Seconds, above 0.</param>
/// <param name="MaxUpdateNorm">An update with a larger 2-norm is refused; above 0, or null: none is.</param>
public sealed record FederationSection(int MinClients, double RoundDeadlineSeconds, double? MaxUpdateNorm);

/// <summary><c>output:</c>, what is written and where.</summary>
/// <param name="Directory">Full path of the folder that gets <c>name/time-hash/</c>.</param>
/// <param name="Trajectory">Whether the parameters after every round are kept.</param>
/// <param name="State">Whether what the algorithm keeps beside its parameters is written as state.npz, too.</param>
/// <param name="Tensorboard">Whether metrics are written as a TensorBoard event file, too.</param>
/// <param name="Mlflow">Whether the run is written to MLflow's file store <c>mlruns</c> in <paramref name="Directory"/>, too.</param>
/// <param name="CheckpointSeconds">Shortest time between checkpoints, seconds.</param>
public sealed record OutputSection(string Directory, bool Trajectory, bool State, bool Tensorboard, bool Mlflow, double CheckpointSeconds);

/// <summary><c>compression:</c>, what is done to messages.</summary>
/// <param name="Up">From clients to the server, or between nodes.</param>
/// <param name="Down">From the server to clients.</param>
public sealed record CompressionSection(CompressorSection Up, CompressorSection Down);

using Starling.Algorithms.Topology;

namespace Starling.Algorithms.Catalogue;

/// <summary>How an algorithm runs.</summary>
public enum AlgorithmKind
{
    /// <summary>A server and clients with several local steps.</summary>
    Federated,

    /// <summary>A server and workers; one step is one round, <c>local.steps</c> is 1.</summary>
    OneStep,

    /// <summary>Nodes on a graph, without a server.</summary>
    Gossip,
}

/// <summary>What section <c>compression</c> means to an algorithm.</summary>
public enum CompressionUse
{
    /// <summary>Either direction may be given; updates are compressed with optional error feedback.</summary>
    Optional,

    /// <summary><c>up</c> names the compressor that the algorithm itself applies, and must be given.</summary>
    Own,

    /// <summary>The algorithm compresses in its own way, or not at all; the section is refused.</summary>
    None,
}

/// <summary>One algorithm of the catalogue: everything that is said of it, beside its class.</summary>
/// <param name="Name">Name in the experiment file.</param>
/// <param name="Title">Name in the literature.</param>
/// <param name="Paper">Authors, venue and year.</param>
/// <param name="Kind">How it runs.</param>
/// <param name="Compression">What section <c>compression</c> means to it.</param>
/// <param name="Options">Its options, in the order of the documentation.</param>
/// <param name="Create">Makes its runtime from option values.</param>
public sealed record AlgorithmEntry(
    string Name,
    string Title,
    string Paper,
    AlgorithmKind Kind,
    CompressionUse Compression,
    IReadOnlyList<Option> Options,
    Func<OptionValues, RuntimeSettings, AlgorithmRuntime> Create) : Kind<AlgorithmRuntime, RuntimeSettings>(Name, Title, Options, Create)
{
    /// <summary>
    /// Gradients per sample that a local step takes: 1, or 2 with a second look from a perturbed point. The default is 1.
    /// </summary>
    public int Passes { get; init; } = 1;

    /// <summary>The option that says <see cref="Passes"/>, where it depends on one; else null.</summary>
    public string? PassesOption { get; init; }

    /// <summary>Whether each of the <see cref="Passes"/> takes the next batch, which may be the short last one of an epoch.</summary>
    internal bool TakesBatchPerPass { get; init; }

    /// <summary>The option with the number of further steps in a round, one gradient per sample each; null: none are made.</summary>
    public string? MoreStepsOption { get; init; }

    /// <summary>Whether clients ask for losses alone, and never for a gradient.</summary>
    public bool AsksForLosses { get; init; }

    /// <summary>The layer of the model on which clients add a term to their loss; null: they need none.</summary>
    internal Layer? NeedsLayer { get; init; }

    /// <summary>Whether every step must see all samples of its client, as where losses of different steps are compared.</summary>
    public bool NeedsFullBatches { get; init; }

    /// <summary>
    /// Whether what clients compute in a round does not follow from their samples and steps. Then neither simulated time nor the column
    /// <c>gradients</c> counts it, and <c>devices</c> must be given as durations.
    /// </summary>
    public bool HasUnevenWork { get; init; }

    /// <summary>
    /// Whether local steps are the algorithm's own, so that <c>local.momentum</c> and <c>local.weight_decay</c> are refused.
    /// </summary>
    public bool HasOwnSteps { get; init; }

    /// <summary>
    /// Whether it finds its learning rate itself, from <c>local.learning_rate</c> and how late updates are, so that neither a schedule nor
    /// <c>schedule.staleness</c> may change it.
    /// </summary>
    public bool HasOwnRate { get; init; }

    /// <summary>Whether its rule holds with any local optimiser, and not for plain SGD alone.</summary>
    public bool TakesOptimizer { get; init; }

    /// <summary>Whether every client must take part in every round.</summary>
    public bool NeedsFullParticipation { get; init; }

    /// <summary>
    /// Options that need every client in every round once they are not at their defaults, since clients then keep parts of the model.
    /// </summary>
    internal IReadOnlyList<string> FullParticipationOptions { get; init; } = [];

    /// <summary>The option with the number of last local steps that a round's update does not see; null: it sees all.</summary>
    internal string? LateStepsOption { get; init; }

    /// <summary>Whether a round adds up one vector of each client and nothing else, as an all-reduce does.</summary>
    public bool AddsOneVector { get; init; }

    /// <summary>Length of the array of vectors in what an upload adds, where it is always the same; else null.</summary>
    internal int? SummedVectors { get; init; }

    /// <summary>Whether clients keep the state of <c>local.optimizer</c> between their rounds where the file does not say.</summary>
    internal bool KeepsOptimizer { get; init; }

    /// <summary>The kind of model that it is for, the word in <c>model.kind</c>; null: any.</summary>
    public string? NeedsModel { get; init; }

    /// <summary>Whether it is for problems with two levels: section <c>bilevel</c> of the experiment file.</summary>
    public bool NeedsLevels { get; init; }

    /// <summary>Whether it is for models with adapters: <c>model.parts.adapters</c> of the experiment file.</summary>
    public bool NeedsAdapters { get; init; }

    /// <summary>Whether its clients compute the model themselves, so that it cannot have parts.</summary>
    internal bool HasWholeModel { get; init; }

    /// <summary>Whether it moves the adjoint of such a problem by itself, so that <c>bilevel.direction</c> must be implicit.</summary>
    internal bool MovesAdjoint { get; init; }

    /// <summary>Whether every client must hold all training samples, as with <c>data.partition.kind: pool</c>.</summary>
    public bool NeedsSharedData { get; init; }

    /// <summary>
    /// Whether every update must be of the round that adds it up, as where all clients change their messages in the same round.
    /// </summary>
    public bool NeedsRounds { get; init; }

    /// <summary>
    /// Whether it hides single clients by clipping and noise, of which its options <c>clip</c>, <c>noise_multiplier</c> and <c>delta</c>
    /// say how much.
    /// </summary>
    public bool HidesClients { get; init; }

    /// <summary>
    /// Whether its clients make steps along the gradient and do nothing else with their samples, so that <c>local.privacy</c> hides them.
    /// </summary>
    public bool TakesPrivacy { get; init; }

    /// <summary>
    /// Whether its updates, or the models of its nodes, may be aggregated in another way than by their mean: section <c>aggregation</c>.
    /// </summary>
    public bool TakesAggregation { get; init; }

    /// <summary>
    /// The number of its <see cref="IStateReport{TServer,TClient}"/> that is a column of metrics.csv, too: a learning rate that it has
    /// found. Null: none is.
    /// </summary>
    public string? RateColumn { get; init; }

    /// <summary>Whether updates are added one by one, as each arrives.</summary>
    public bool NeedsSingleUploads { get; init; }

    /// <summary>
    /// The option with the learning rate of the one step on all of a client's data that makes the common model its own; null: it has none.
    /// </summary>
    public string? AdaptationOption { get; init; }

    /// <summary>Whether clients train models of their own: <see cref="IPersonalised{TClient}"/>.</summary>
    public bool HasPersonalModels => Implementation.GetInterfaces()
        .Any(type => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IPersonalised<>));

    /// <summary>Whether <c>local.steps</c> must be 1, as it must for every <see cref="AlgorithmKind.OneStep"/>.</summary>
    public bool NeedsSingleStep { get; init; }

    /// <summary>Whether the graph and its weights must be the same in every round.</summary>
    public bool NeedsFixedTopology { get; init; }

    /// <summary>Whether nodes meet in pairs, others in every round: <c>topology: { kind: pairs }</c>.</summary>
    public bool NeedsPairs { get; init; }

    /// <summary>Whether nodes exchange in pairs, each at its own time, and do not wait for rounds. The default is false.</summary>
    public bool IsAsynchronous { get; init; }

    /// <summary>
    /// Exchanges per second on a graph, where they are events of their own beside one step per second of each node; null: every step
    /// follows an exchange.
    /// </summary>
    internal Func<Graph, double>? ExchangeRate { get; init; }

    /// <summary>
    /// The option with the number of rounds after which messages have other lengths; null where what a client has seen alone decides.
    /// </summary>
    public string? WarmUpOption { get; init; }

    /// <summary>Rounds after which the lengths of messages begin anew, where rounds differ in turn; null: they do not.</summary>
    internal Func<OptionValues, int?>? CycleOf { get; init; }

    /// <summary>The class that is the algorithm.</summary>
    public required Type Implementation { get; init; }

    /// <summary>The option that makes every client take part in every round; null: none does.</summary>
    /// <param name="valueOf">The value of an option.</param>
    internal Option? NeedsEverybody(Func<string, object?> valueOf) => Options.FirstOrDefault(option =>
        FullParticipationOptions.Contains(option.Name) && Convert.ToDouble(valueOf(option.Name)) != Convert.ToDouble(option.Default));

    /// <summary>Gradients per sample that a local step takes with these options.</summary>
    public int PassesOf(OptionValues options) => PassesOption is { } name ? options.Integer(name) : Passes;

    /// <summary>The file of <see cref="Implementation"/>, from the root of the repository.</summary>
    public string File => $"src/{Implementation.Namespace!["Starling.".Length..].Replace('.', '/')}/{Implementation.Name.Split('`')[0]}.cs";

    /// <summary>Sizes of the messages in the symbols of the documentation, for example <c>down 4d, up 4d</c>.</summary>
    public string Messages { get; init; } = "";

    /// <summary>
    /// What the implementation was verified against: recorded trajectories of authors' code or of an independent implementation
    /// (tests/golden), identities with other algorithms, or algebra.
    /// </summary>
    public string Verified { get; init; } = "";

    /// <summary>
    /// Where implementations differ, papers leave something open, or papers and their code disagree: what this one does.
    /// </summary>
    public IReadOnlyList<string> Details { get; init; } = [];

    /// <summary>A mapping that names it, with the options that must be given: <c>{ name: onebit_adam, warmup_rounds: 10 }</c>.</summary>
    public string Example
    {
        get
        {
            var needed = Options.Where(option => option.Sample is not null).Select(option => $", {option.Name}: {option.Sample}");
            return $"{{ name: {Name}{string.Concat(needed)} }}";
        }
    }
}

using Starling.Algorithms.Topology;

namespace Starling.Algorithms.Catalogue;

/// <summary>How an algorithm runs.</summary>
public enum AlgorithmKind
{
    /// <summary>Clients take several local steps per round, and a server aggregates their updates.</summary>
    Federated,

    /// <summary>Workers take one step per round, and a server aggregates the results. <c>local.steps</c> must be 1.</summary>
    OneStep,

    /// <summary>Decentralised: nodes communicate over a graph, without a server.</summary>
    Gossip,
}

/// <summary>How an algorithm uses the <c>compression</c> section.</summary>
public enum CompressionUse
{
    /// <summary>Either direction can be compressed, with optional error feedback.</summary>
    Optional,

    /// <summary>The algorithm applies the compressor itself. <c>up</c> names it; without one, nothing is compressed.</summary>
    Own,

    /// <summary>The algorithm has built-in compression or none at all. The section is rejected.</summary>
    None,
}

/// <summary>The catalogue entry of an algorithm: its name, options, factory, requirements and documentation.</summary>
/// <param name="Name">Name in the experiment file.</param>
/// <param name="Title">Name in the literature.</param>
/// <param name="Paper">Authors, venue and year.</param>
/// <param name="Kind">How the algorithm runs.</param>
/// <param name="Compression">How the algorithm uses the <c>compression</c> section.</param>
/// <param name="Options">The options, in the order in which they are documented.</param>
/// <param name="Create">Creates the runtime from the option values.</param>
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
    /// Number of gradients per sample in a local step: 1, or 2 if the step also takes a gradient at a perturbed point. The default is 1.
    /// </summary>
    public int Passes { get; init; } = 1;

    /// <summary>The name of the option that sets <see cref="Passes"/>, or null if the number is fixed.</summary>
    public string? PassesOption { get; init; }

    /// <summary>Whether each of the <see cref="Passes"/> uses a new batch, which may be the shorter last batch of an epoch.</summary>
    internal bool TakesBatchPerPass { get; init; }

    /// <summary>
    /// The name of the option that sets the number of extra steps per round, each with one gradient per sample, or null if there are none.
    /// </summary>
    public string? MoreStepsOption { get; init; }

    /// <summary>Whether clients evaluate only losses and never gradients (zeroth-order optimisation).</summary>
    public bool AsksForLosses { get; init; }

    /// <summary>The layer on which clients add a term to their loss, or null if they do not.</summary>
    internal Layer? NeedsLayer { get; init; }

    /// <summary>Whether every step must use all of the client's samples, for example because losses are compared between steps.</summary>
    public bool NeedsFullBatches { get; init; }

    /// <summary>
    /// Whether a client's work per round cannot be derived from its samples and steps. If so, neither simulated time nor the
    /// <c>gradients</c> column counts the work, and <c>devices</c> must be given as durations.
    /// </summary>
    public bool HasUnevenWork { get; init; }

    /// <summary>
    /// Whether the algorithm defines its own local step, so that <c>local.momentum</c> and <c>local.weight_decay</c> are rejected.
    /// </summary>
    public bool HasOwnSteps { get; init; }

    /// <summary>
    /// Whether the algorithm derives its learning rate from <c>local.learning_rate</c> and the staleness of updates, so that neither a
    /// learning rate schedule nor <c>schedule.staleness</c> may change it.
    /// </summary>
    public bool HasOwnRate { get; init; }

    /// <summary>Whether the algorithm works with any local optimiser, not only plain SGD.</summary>
    public bool TakesOptimizer { get; init; }

    /// <summary>Whether every client must participate in every round.</summary>
    public bool NeedsFullParticipation { get; init; }

    /// <summary>
    /// Options that require full participation when set to a non-default value, because clients then keep parts of the model.
    /// </summary>
    internal IReadOnlyList<string> FullParticipationOptions { get; init; } = [];

    /// <summary>
    /// The name of the option that sets how many final local steps are left out of a round's update, or null if all are included.
    /// </summary>
    internal string? LateStepsOption { get; init; }

    /// <summary>Whether a round only sums one vector per client, like an all-reduce.</summary>
    public bool AddsOneVector { get; init; }

    /// <summary>How its rounds use all-reduce, or null if <see cref="AddsOneVector"/> alone decides.</summary>
    internal AllReduceUse? AllReduce { get; init; }

    /// <summary>The length of the array of vectors in a contribution if it is constant; otherwise null.</summary>
    internal int? SummedVectors { get; init; }

    /// <summary>Whether clients keep the state of <c>local.optimizer</c> between rounds by default.</summary>
    internal bool KeepsOptimizer { get; init; }

    /// <summary>Whether <c>local.weight_decay</c> shrinks the parameters, and is not added to the gradient.</summary>
    internal bool DecouplesDecay { get; init; }

    /// <summary>The value of <c>model.kind</c> that the algorithm requires, or null for any model.</summary>
    public string? NeedsModel { get; init; }

    /// <summary>Whether the algorithm requires a bilevel problem (the <c>bilevel</c> section of the experiment file).</summary>
    public bool NeedsLevels { get; init; }

    /// <summary>Whether the algorithm requires adapters (<c>model.parts.adapters</c> in the experiment file).</summary>
    public bool NeedsAdapters { get; init; }

    /// <summary>Whether clients train narrower models, as the options <c>widths</c> and <c>budget</c> specify.</summary>
    internal bool TrainsSubModels { get; init; }

    /// <summary>The name of the option that sets among how many models a client chooses by its loss, or null for one model.</summary>
    internal string? ModelCountOption { get; init; }

    /// <summary>Whether clients evaluate the model with the algorithm's own code, so that the model cannot be split into parts.</summary>
    internal bool HasWholeModel { get; init; }

    /// <summary>The objective that the algorithm minimises. A study says if its arms differ in it.</summary>
    public GlobalObjective Objective { get; init; }

    /// <summary>Whether every client must hold all training samples, as with <c>data.partition.kind: pool</c>.</summary>
    public bool NeedsSharedData { get; init; }

    /// <summary>
    /// Whether stale updates are not allowed, for example because all clients switch their message format in the same round.
    /// </summary>
    public bool NeedsRounds { get; init; }

    /// <summary>
    /// Whether the algorithm provides client-level differential privacy through clipping and noise, controlled by its options <c>clip</c>,
    /// <c>noise_multiplier</c> and <c>delta</c>.
    /// </summary>
    public bool HidesClients { get; init; }

    /// <summary>
    /// Whether the algorithm supports <c>local.privacy</c>. This requires that clients use their samples only for gradient steps.
    /// </summary>
    public bool TakesPrivacy { get; init; }

    /// <summary>
    /// Whether the <c>aggregation</c> section may replace the mean of the updates, or of the nodes' models, with a robust aggregator.
    /// </summary>
    public bool TakesAggregation { get; init; }

    /// <summary>
    /// Whether edge servers can run the algorithm (the <c>hierarchy</c> section). Its server state must be a <see cref="ModelState"/>.
    /// </summary>
    public bool TakesHierarchy { get; init; }

    /// <summary>
    /// The name of a learning rate that the algorithm reports through <see cref="IStateReport{TServer,TClient}"/> and that is also written
    /// as a column of metrics.csv, or null for none.
    /// </summary>
    public string? RateColumn { get; init; }

    /// <summary>Whether updates must be applied one at a time, as they arrive.</summary>
    public bool NeedsSingleUploads { get; init; }

    /// <summary>
    /// The name of the option that sets the learning rate of the adaptation step, or null if there is none. That step personalises the
    /// global model on all of a client's data.
    /// </summary>
    public string? AdaptationOption { get; init; }

    /// <summary>
    /// Whether clients train personal models, that is, whether the class implements <see cref="IPersonalised{TClient}"/>.
    /// </summary>
    public bool HasPersonalModels => ComputesPersonalModels || Implementation.GetInterfaces()
        .Any(type => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IPersonalised<>));

    /// <summary>Whether personal models are computed from the server and client states, as a Python algorithm does it.</summary>
    internal bool ComputesPersonalModels { get; init; }

    /// <summary>Whether it needs the client's objective for that. Such an algorithm checks the keys that it excludes itself.</summary>
    internal bool AdaptsPersonalModels { get; init; }

    /// <summary>Whether it excludes other ways to personalise the model.</summary>
    internal bool ExcludesPersonalisation => (HasPersonalModels && !AdaptsPersonalModels) || AdaptationOption is not null;

    /// <summary>Whether the columns of W need not sum to 1, because nothing relies on the average of the nodes.</summary>
    internal bool TakesRowStochastic { get; init; }

    /// <summary>Whether a plug-in leaves whole rounds to the local solver, so that a task's own training loop can run them.</summary>
    internal bool TakesOwnTraining { get; init; }

    /// <summary>Whether <c>local.steps</c> must be 1, as it must for every <see cref="AlgorithmKind.OneStep"/>.</summary>
    public bool NeedsSingleStep { get; init; }

    /// <summary>Whether the graph and its weights must be the same in every round.</summary>
    public bool NeedsFixedTopology { get; init; }

    /// <summary>
    /// Whether nodes keep push-sum weights. The rows of W then need not sum to 1, and a sender keeps the share of an absent receiver.
    /// </summary>
    public bool IsPushSum { get; internal init; }

    /// <summary>Whether nodes must be matched in new pairs in every round: <c>topology: { kind: pairs }</c>.</summary>
    public bool NeedsPairs { get; init; }

    /// <summary>Whether nodes exchange in pairs asynchronously, without waiting for rounds. The default is false.</summary>
    public bool IsAsynchronous { get; init; }

    /// <summary>
    /// Computes the number of exchanges per second on a graph, if exchanges are separate events and each node takes one step per second.
    /// Null if every step follows an exchange.
    /// </summary>
    internal Func<Graph, double>? ExchangeRate { get; init; }

    /// <summary>
    /// The name of the option that sets the number of rounds after which message sizes change, or null if they depend only on what a client
    /// has received.
    /// </summary>
    public string? WarmUpOption { get; init; }

    /// <summary>Computes the period, in rounds, with which message sizes repeat, or null if they are not periodic.</summary>
    internal Func<OptionValues, int?>? CycleOf { get; init; }

    /// <summary>
    /// Computes the messages between workers from the options, the problem and <c>local.steps</c>. They are counted and timed in place of
    /// the broadcast and the uploads. Null if the algorithm has no such messages.
    /// </summary>
    internal Func<OptionValues, Problem, int, WorkerExchange>? ExchangeOf { get; init; }

    /// <summary>Returns what the algorithm keeps track of with the given options.</summary>
    internal Func<OptionValues, Bookkeeping> BookkeepingOf { get; init; } = _ => Bookkeeping.None;

    /// <summary>Fills in the options whose defaults depend on the problem, which external clients must be sent.</summary>
    internal Func<OptionValues, RuntimeSettings, OptionValues> FillDefaults { get; init; } = (options, _) => options;

    /// <summary>The class that implements the algorithm.</summary>
    public required Type Implementation { get; init; }

    internal override IEnumerable<TraitClaim> Claims => Traits.Concat(AlgorithmTraits.Of(this));

    /// <summary>Whether updates are weighted by sample counts, given the value of the <c>weighting</c> option.</summary>
    internal bool WeighsBySamples(string? weighting) => weighting == "samples" || Objective == GlobalObjective.Samples;

    /// <summary>Returns the option whose value requires full participation, or null if there is none.</summary>
    /// <param name="valueOf">Returns the value of an option.</param>
    internal Option? NeedsEverybody(Func<string, object?> valueOf) => Options.FirstOrDefault(option =>
        FullParticipationOptions.Contains(option.Name) && Convert.ToDouble(valueOf(option.Name)) != Convert.ToDouble(option.Default));

    /// <summary>Returns the number of gradients per sample in a local step with these options.</summary>
    public int PassesOf(OptionValues options) => PassesOption is { } name ? options.Integer(name) : Passes;

    /// <summary>The source file of <see cref="Implementation"/>, relative to the root of the repository.</summary>
    public string File => $"src/{Implementation.Namespace!["Starling.".Length..].Replace('.', '/')}/{Implementation.Name.Split('`')[0]}.cs";

    /// <summary>
    /// What the algorithm does, in one to three sentences. Its page and <c>starling algorithms NAME</c> begin with this text. Optional.
    /// </summary>
    public string Description { get; init; } = "";

    /// <summary>The titles of the papers that <see cref="Paper"/> cites. Optional.</summary>
    public IReadOnlyList<string> PaperTitles { get; init; } = [];

    /// <summary>
    /// What the server and the clients keep between rounds, in words. If it is empty, the documentation lists the members of the states.
    /// </summary>
    public string State { get; init; } = "";

    /// <summary>The message sizes in bytes, in the notation of the documentation, for example <c>down 4d, up 4d</c>.</summary>
    public string Messages { get; init; } = "";

    /// <summary>
    /// What the implementation was verified against: recorded trajectories of the authors' code or of an independent implementation
    /// (tests/golden), identities with other algorithms, or algebra.
    /// </summary>
    public string Verified { get; init; } = "";

    /// <summary>The kinds of evidence that <see cref="Verified"/> describes.</summary>
    public Evidence Evidence { get; init; }

    /// <summary>
    /// Implementation notes: what this implementation does where others differ, the paper leaves a choice open, or the paper and its code
    /// disagree.
    /// </summary>
    public IReadOnlyList<string> Details { get; init; } = [];

    /// <summary>
    /// An example YAML mapping with the name and the required options, such as <c>{ name: onebit_adam, warmup_rounds: 10 }</c>.
    /// </summary>
    public string Example
    {
        get
        {
            var needed = Options.Where(option => option.Sample is not null).Select(option => $", {option.Name}: {option.Sample}");
            return $"{{ name: {Name}{string.Concat(needed)} }}";
        }
    }
}

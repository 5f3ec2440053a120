namespace Starling.Algorithms.Catalogue;

/// <summary>
/// A property of an experiment that one component can need and another can rule out. List claims such as <c>Trait.Server.Needed</c> in
/// <see cref="Kind.Traits"/> or <see cref="Option.Traits"/>. An experiment that both needs and rules out a trait is rejected.
/// </summary>
public sealed class Trait
{
    private const string AddDevices = "add a devices section, which sets the clients' computation times";

    // These hold unless a component rules them out.
    internal static readonly Trait Adjoint = new("an adjoint variable");
    internal static readonly Trait AnyOptimizer = new("an algorithm that accepts any optimiser");
    internal static readonly Trait CommonModel = new("one model whose loss all clients can report");
    internal static readonly Trait ContinuousFeatures = new("continuous features");
    internal static readonly Trait DenseUpdates = new("dense updates");
    internal static readonly Trait Edges = new("a graph with edges");
    internal static readonly Trait EqualWeights = new("equally weighted updates");
    internal static readonly Trait FixedGraph = new("the same graph in every round");
    internal static readonly Trait FlippableLabels = new("training labels to flip");
    internal static readonly Trait HiddenLayers = new("a model with more than one layer");
    internal static readonly Trait LossReports = new("the loss of every client");
    internal static readonly Trait LossValues = new("loss values");
    internal static readonly Trait MessageTimes = new("separate times for messages");
    internal static readonly Trait ModelOnlyServer = new("an algorithm in which a server only averages models");
    internal static readonly Trait PlainAveraging = new("an algorithm that only averages the updates");
    internal static readonly Trait PrivateGradients = new("an algorithm that uses the data only for gradient steps");
    internal static readonly Trait PublicPreprocessing = new("preprocessing that does not depend on the private samples");
    internal static readonly Trait RegressionTargets = new("regression targets");
    internal static readonly Trait Regularisation = new("a loss to which it can add a penalty");
    internal static readonly Trait ReplaceableLoss = new("a loss that it can change");
    internal static readonly Trait SampleLosses = new("the loss of each sample");
    internal static readonly Trait SecureSum = new("a server that uses only the quantized sum of dense updates");
    internal static readonly Trait SeveralParticipants = new("several clients per round to hide their updates");
    internal static readonly Trait SingleModel = new("one model for all clients");
    internal static readonly Trait SingleVector = new("an algorithm that sums a single vector");
    internal static readonly Trait UndirectedGraph = new("edges that go both ways");

    // These hold only if a component provides them.
    internal static readonly Trait ArrivalTimes = new("the times at which updates arrive", AddDevices);
    internal static readonly Trait ClientCount = new("the number of clients", "set this key to an integer >= 0");
    internal static readonly Trait Clock = new("a simulated clock", AddDevices);
    internal static readonly Trait Columns = new("source csv or parquet", "use another kind, such as file");
    internal static readonly Trait FixedCount = new("a fixed number of clients per round", "use participation: { kind: uniform }");
    internal static readonly Trait GraphUse = new(
        "a decentralised algorithm or a random walk", "remove this section (--set topology=null), or use one of those");
    internal static readonly Trait NoLocalData = new("data that only external clients hold", "use data.source: external");
    internal static readonly Trait Pairs = new("nodes that communicate in pairs", "use pairs");
    internal static readonly Trait SharedSamples = new("clients that may share samples", "use data.partition.kind: pool");
    internal static readonly Trait SimulatedTime = new("simulated time", AddDevices);
    internal static readonly Trait Text = new("text", "use data: { source: text }");

    internal static readonly Trait PoissonSampling = new(
        "the same independent participation probability for every client",
        "use full or { kind: bernoulli, probability: 0.1 }, or set algorithm.accounting: none");

    internal static readonly Trait SingleUpdates = new(
        "updates that are aggregated one at a time", "use schedule: { kind: asynchronous } or { kind: buffered, size: 1 }");

    private Trait(string description, string? howToProvide = null) => (Description, HowToProvide) = (description, howToProvide);

    /// <summary>The algorithm has a server. Decentralised algorithms rule this out.</summary>
    public static Trait Server { get; } = new("an algorithm with a server");

    /// <summary>The simulator can read the data of every client. External clients rule this out.</summary>
    public static Trait ClientData { get; } = new("the data of all clients");

    /// <summary>Samples have class labels. Text data and the loss <c>half_squared_error</c> rule this out.</summary>
    public static Trait ClassLabels { get; } = new("class labels");

    /// <summary>The server sees each update, not only their sum. Secure aggregation rules this out.</summary>
    public static Trait IndividualUpdates { get; } = new("individual updates");

    /// <summary>Every client is selected in every round. Any participation policy other than <c>full</c> rules this out.</summary>
    public static Trait FullParticipation { get; } = new("every client in every round");

    /// <summary>No selected client is left out in simulated time. Deadlines, dropouts and availability rule this out.</summary>
    public static Trait CompleteRounds { get; } = new("every selected client to finish its round");

    /// <summary>Updates are aggregated in rounds. Any schedule other than <c>rounds</c> rules this out.</summary>
    public static Trait SynchronousRounds { get; } = new("synchronous rounds");

    /// <summary>
    /// The compression error is smaller than the vector. Error feedback and downlink compression need this of their own compressor.
    /// </summary>
    public static Trait ContractiveCompression { get; } = new("a contractive compressor") { IsPerSection = true };

    /// <summary>The needs of a component that must receive an update from every client in every round.</summary>
    internal static TraitClaim[] EveryUpdate => [FullParticipation.Needed, CompleteRounds.Needed, SynchronousRounds.Needed];

    /// <summary>The claim that a component needs this trait. An error names that component's key.</summary>
    public TraitClaim Needed => new(this, ClaimKind.Needs);

    /// <summary>Like <see cref="Needed"/>, but an error names the key of the component that rules the trait out.</summary>
    internal TraitClaim Imposed => new(this, ClaimKind.Imposes);

    internal TraitClaim Provided => new(this, ClaimKind.Provides);

    /// <summary>Rules the trait out without a reason, because the combination may merely not be implemented.</summary>
    internal TraitClaim NotSupported => new(this, ClaimKind.RulesOut);

    /// <summary>Completes "… needs" in an error.</summary>
    internal string Description { get; }

    /// <summary>The remedy if no component provides the trait, or null if the trait holds by default.</summary>
    internal string? HowToProvide { get; }

    /// <summary>Whether claims are matched only within one section, such as <c>compression.up</c>.</summary>
    internal bool IsPerSection { get; private init; }

    /// <summary>Returns the claim that a component rules this trait out.</summary>
    /// <param name="reason">Follows the component's name in an error, for example <c>hides them</c>.</param>
    public TraitClaim RuledOut(string reason) => new(this, ClaimKind.RulesOut) { Reason = reason };
}

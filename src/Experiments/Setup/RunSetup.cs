using Starling.Algorithms.Vectors;

namespace Starling.Experiments.Setup;

/// <summary>An experiment with everything loaded, checked and resolved, ready for round 1.</summary>
public sealed record RunSetup
{
    /// <summary>The experiment, with <c>auto</c> replaced by what it became.</summary>
    public required Experiment Experiment { get; init; }

    /// <summary>The data and who holds which samples.</summary>
    public required FederatedData Data { get; init; }

    /// <summary>The model.</summary>
    public required Architecture Architecture { get; init; }

    /// <summary>What the algorithm is told before round 1.</summary>
    public Problem Problem => Runtime.Settings.Problem;

    /// <summary>
    /// All parameters before round 1, shape (d), and behind them those of adapters. <see cref="Problem"/> has the shared ones alone.
    /// </summary>
    public Vector Start => Problem.Parts?.Start ?? Problem.X0;

    /// <summary>Whether clients keep a part of the model to themselves: <c>model.parts</c>.</summary>
    public bool HasPersonalPart => Problem.Parts is { HasPersonal: true };

    /// <summary>The algorithm.</summary>
    public required AlgorithmRuntime Runtime { get; init; }

    /// <summary>The clients' solver.</summary>
    public LocalOptions Local => Runtime.Settings.Local;

    /// <summary>How test inputs are moved against the model, to measure it on them, too; null: not at all.</summary>
    internal Perturbation? TestPerturbation { get; init; }

    /// <summary>Who sends wrong updates; null: nobody.</summary>
    public Attack? Attack => Runtime.Settings.Attack;

    /// <summary>Who takes part in a round.</summary>
    public required IParticipation Participation { get; init; }

    /// <summary>The secure sums; null without section <c>secure_aggregation</c>. With it, <see cref="Runtime"/> is a
    /// <see cref="SecureRuntime"/>.</summary>
    internal SecureRounds? Secure => Participation as SecureRounds;

    /// <summary>Simulated time; null where there is none.</summary>
    public TimeSetup? Time { get; init; }

    /// <summary>What the run promises of differential privacy; null where it hides nobody.</summary>
    public PrivacyAccount? Privacy { get; init; }

    /// <summary>The ε after the last round that the noise was made for; null: the noise is given.</summary>
    internal double? TargetEpsilon { get; init; }

    /// <summary>What so many rounds promise of differential privacy, as the manifest has it; null where nobody is hidden.</summary>
    internal ManifestPrivacy? GuaranteeAfter(int rounds) =>
        Privacy is { } account ? account.Manifest(rounds) with { TargetEpsilon = TargetEpsilon } : null;

    /// <summary>The mixing matrices; null with a server.</summary>
    public required MixingSchedule? Mixing { get; init; }

    /// <summary>Makes the schedule of nodes that do not wait for each other, at its beginning; null: there are rounds.</summary>
    internal Func<ExchangeSchedule>? NewExchanges { get; init; }

    /// <summary>What the bits of the result depend on beside the experiment.</summary>
    public required KernelSignature Kernels { get; init; }

    /// <summary>Whether every client must take part in every round.</summary>
    public bool NeedsFullParticipation =>
        AlgorithmSetup.EntryOf(Experiment).NeedsFullParticipation || AlgorithmSetup.NeedsEverybody(Experiment) is not null;

    /// <summary>Whether other kernels have computed a part of the run, so that nobody can repeat it to the bit.</summary>
    public bool MixedKernels { get; init; }

    /// <summary>What a user should know before round 1: what is wrong with a stored experiment, how the data were read, and why training is
    /// slow here.</summary>
    public IReadOnlyList<string> Notes =>
    [
        .. MixedKernels ? (string[])[Mixed] : [], .. Experiment.LaterRules.Notes, .. Data.Notes, .. KeyNotes.Of(this),
        .. Privacy?.Notes ?? [], .. MatrixProducts.Notes,
    ];

    private static string Mixed =>
        "The run began under other kernels: it goes on, but its result cannot be repeated to the bit; `starling verify` compares losses.";

    /// <summary>The experiment as its run directory holds it.</summary>
    public required ResolvedFile File { get; init; }

    /// <summary>Whether the algorithm is decentralised.</summary>
    public bool IsGossip => Runtime is GossipRuntime;

    /// <summary>The algorithm where there is a server.</summary>
    public FederatedRuntime Federated => (FederatedRuntime)Runtime;

    /// <summary>The algorithm where <see cref="IsGossip"/>.</summary>
    public GossipRuntime Gossip => (GossipRuntime)Runtime;

    /// <summary>The experiment's seed.</summary>
    public ulong Seed => Experiment.Seed;

    /// <summary>Whether updates are weighted by the probability that a client takes part.</summary>
    public bool NeedsProbabilities => Experiment.Algorithm.Options["weighting"] is "inverse_probability";

    /// <summary>Memory that the states of clients or nodes may take, bytes: key <c>max_memory</c>, else half of what there is.</summary>
    public long MaxMemory => Experiment.MaxMemory ?? GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 2;

    /// <summary>Number of clients or nodes N, simulated and external.</summary>
    public int Clients => Problem.Clients;

    /// <summary>Number of clients that are simulated; they are numbered first.</summary>
    public int SimulatedClients => Data.Partition.Clients;

    /// <summary>Whether clients join from outside.</summary>
    public bool HasExternalClients => SimulatedClients < Clients;

    /// <summary>Whether a client joins from outside, with data of its own.</summary>
    /// <param name="client">Client, 0-based.</param>
    public bool IsExternal(int client) => client >= SimulatedClients;

    /// <summary>A client's encoded upload with what the server knows of the client.</summary>
    /// <param name="client">Client, 0-based.</param>
    /// <param name="samples">Its number of samples n_i.</param>
    /// <param name="round">The round whose broadcast it worked on, 1-based.</param>
    /// <param name="message">The upload.</param>
    public Upload<WireBuffer> UploadOf(int client, int samples, int round, WireBuffer message) =>
        new(client, samples, Participation.Probability(client), round, message);

    /// <summary>
    /// The share of the rounds that a client takes part in, as the experiment declares it; null where it declares none, or where
    /// aggregations do not wait for all who were drawn.
    /// </summary>
    /// <param name="client">Client, 0-based.</param>
    internal double? DeclaredShare(int client) =>
        Time is not { TakesAll: false } && Participation.Probability(client) is var share && !double.IsNaN(share) ? share : null;

    /// <summary>Points a thread's objective at what a simulated client trains on.</summary>
    /// <param name="objective">The thread's objective.</param>
    /// <param name="client">Client, 0-based.</param>
    /// <returns>The same objective.</returns>
    public ClientObjective ObjectiveOf(ClientObjective objective, int client) => Architecture.Levels is not null
        ? objective.Of(Data.Partition.Samples(client), client, Data.Upper!)
        : objective.Of(
            Data.Partition.Samples(client), reversed: Attack is { Rule.FlipsLabels: true } attack && attack.Clients.Contains(client));

    /// <summary>Training samples n_i of a simulated client; null where it is external, and only it knows them.</summary>
    /// <param name="client">Client, 0-based.</param>
    public int? Samples(int client) => IsExternal(client) ? null : Data.Partition.Count(client);
}

namespace Starling.Algorithms.Federated;

/// <summary>
/// FedAU: Wang, Ji, "A lightweight method for tackling unknown participation statistics in federated averaging", ICLR 2024, Algorithms 1
/// and 2. Each update is weighted by ω_i, the mean interval between the client's past participations, which estimates the inverse of its
/// participation probability.
/// </summary>
/// <remarks>
/// The M completed intervals cover all rounds up to the end of the last one, so ω is that round divided by M. The client state therefore
/// changes only when the client participates. The interval that ends in the current round is not part of the current weight.
/// </remarks>
/// <param name="cutoff">Cut-off K: an interval ends after K rounds of absence. Null disables the cut-off.</param>
/// <param name="serverRate">Server learning rate η_g.</param>
internal sealed class FedAu(int? cutoff, double serverRate)
    : IFederatedAlgorithm<ModelState, FedAu.Client, ModelMessage, DeltaMessage, WeightedSum>
{
    private readonly FedAvg _fedAvg = new(Weighting.UniformAll, serverRate);

    public ModelState Init(Problem problem) => _fedAvg.Init(problem);

    public Client InitClient(Problem problem, int client) => new(0, 0);

    public ModelMessage Broadcast(ModelState server, RoundContext ctx) => _fedAvg.Broadcast(server, ctx);

    public (Client State, DeltaMessage Message) Local(Client state, ModelMessage down, IObjective f, LocalContext ctx)
    {
        var delta = FedAvg.Update(down.X.Value, f, ctx);
        var (intervals, omega) = Intervals(state, ctx.Round);
        return (new(intervals + 1, ctx.Round), new(ctx.Pack(omega * delta)));   // this interval ends now: M ← M + 1
    }

    public WeightedSum Contribute(Upload<DeltaMessage> upload, RoundContext ctx) => _fedAvg.Contribute(upload, ctx);

    public ModelState Finish(ModelState server, WeightedSum sum, RoundContext ctx) =>
        _fedAvg.Finish(server, sum, ctx);                                       // x ← x + η_g (1/N) Σ_S ω_i Δ_i

    public Vector Model(ModelState server) => server.X;

    /// <summary>Returns η_g. Its default makes up for the cut-off, with which a client counts with 1 − (1 − p)^K of its share.</summary>
    /// <param name="p">The mean share of clients per round, above 0.</param>
    internal static double ChooseRate(OptionValues options, double p) => options.NumberOrNull("server_learning_rate")
        ?? (options.IntegerOrNull("interval_cutoff") is { } k && p < 1 ? Math.Round(1 / (1 - PortableMath.Pow(1 - p, k))) : 1);

    /// <summary>Returns the number of completed intervals M and their mean length ω at the start of a round.</summary>
    private (int Count, double Mean) Intervals(Client state, int round)
    {
        var absent = round - 1 - state.Last;
        var cuts = cutoff is { } k ? absent / k : 0;                            // intervals of K rounds that ended without the client
        var count = state.M + cuts;
        return (count, count == 0 ? 1 : (state.Last + ((double)cuts * (cutoff ?? 0))) / count);
    }

    /// <summary>Client state.</summary>
    /// <param name="M">Number of completed intervals.</param>
    /// <param name="Last">The last round in which the client participated, or 0 if it has not yet.</param>
    public sealed record Client(int M, int Last);

    public static AlgorithmEntry Entry { get; } = new(
        "fedau", "FedAU", "Wang, Ji, ICLR 2024", AlgorithmKind.Federated, CompressionUse.Optional,
        [
            Option.Count(
                "interval_cutoff", 50,
                "Cut-off K: after K rounds of absence, an interval of length K is recorded and a new one starts, so no weight exceeds K. "
                    + "null disables the cut-off.")
                with { Nullable = true },
            Option.ServerRate(1) with
            {
                Default = null, DefaultText = "1, or more for rare clients",
            },
        ],
        (o, s) => FederatedRuntime.Of(new FedAu(o.IntegerOrNull("interval_cutoff"), ChooseRate(o, s.Problem.ParticipationRate)), s))
    {
        TakesOptimizer = true,
        Objective = GlobalObjective.Clients,
        Implementation = typeof(FedAu),
        PaperTitles = ["A lightweight method for tackling unknown participation statistics in federated averaging"],
        Description = "FedAU removes the bias that FedAvg has when clients participate with different, unknown probabilities. Each client "
            + "multiplies its update by ω_i, the mean number of rounds between its past participations (its participation intervals), "
            + "which estimates the inverse of its probability. The server sets x ← x + η_g (1/N) Σ_S ω_i Δ_i.",
        State = "the global model on the server; the number of completed intervals and the round of the last participation on each client",
        Messages = "down 4d, up 4d",
        Evidence = Evidence.PublishedCode,
        Verified = "Trajectories match the authors' code",
        Details =
        [
            "A client's weight ω_i is the mean length of its earlier participation intervals. It excludes the interval that ends in the "
                + "current round.",
            "A client that participates for the first time has ω_i = 1, or ω_i = K if it has missed at least K rounds.",
            "The sum is divided by the total number of clients N, not by the number of participants.",
            "A weight is at most K, so a client with the probability p counts with 1 − (1 − p)^K of its share. The default of "
                + "`server_learning_rate` makes up for that: it is 1/(1 − (1 − p)^K) for the mean p, rounded. That is 1, as in the "
                + "paper's algorithm, unless clients are rarer than about once in K rounds. For steps "
                + "without this factor, set `server_learning_rate: 1`.",
        ],
    };
}

namespace Starling.Algorithms.Distributed;

/// <summary>
/// EControl: Gao, Islamov, Stich, "EControl: fast distributed optimization with compression and error control", ICLR 2024. Each worker
/// compresses the difference between its gradient and its estimate h_i, plus a fraction η of its accumulated error e_i. Partial
/// participation is an extension of the paper: an absent worker keeps e_i and h_i, and h remains the mean over all N workers.
/// </summary>
/// <param name="eta">
/// Strength η of the error feedback, from 0 to 1. It must decrease with the compressor's contraction factor δ. Null selects min(0.1, δ),
/// which is min(0.1, k/d) for top-k and rand-k.
/// </param>
/// <param name="start">How h_i is initialised.</param>
/// <param name="compressor">The compressor C, whose δ determines the default of η, or null for dense messages.</param>
internal sealed class EControl(double? eta, EstimateStart start, ICompressor? compressor)
    : IFederatedAlgorithm<EstimateState, EControl.Worker, ModelMessage, DeltaMessage, VectorSum>
{
    private int Dim { get; init; }

    public EstimateState Init(Problem problem) => EstimateState.Start(problem);

    public Worker InitClient(Problem problem, int client) =>
        new(problem.X0.ZerosLike(), start is EstimateStart.Zero ? problem.X0.ZerosLike() : null);

    public ModelMessage Broadcast(EstimateState server, RoundContext ctx) => new(ctx.Pack(server.X));

    public (Worker State, DeltaMessage Message) Local(Worker state, ModelMessage down, IObjective f, LocalContext ctx)
    {
        var g = ctx.Gradient(f, down.X.Value);
        if (state.H is null && start is EstimateStart.Gradient)
        {
            return (new(state.E, g), new(Packet.Dense(g)));             // h_i = g_i(x₀), so that Δ_i = C(0) = 0
        }

        var first = state.H is null ? ctx.Pack(g) : null;               // h_i = C(g_i(x₀))
        var (e, h) = (state.E, state.H ?? first!.Value);
        var delta = ctx.Pack(Vector.Sum((Eta(g.Length), e), (1, g), (-1, h)));  // Δ_i = C(η e_i + g_i − h_i)
        e = Vector.Sum((1, e), (1, g), (-1, h), (-1, delta.Value));             // e_i ← e_i + g_i − h_i − Δ_i
        h += delta.Value;                                                       // h_i ← h_i + Δ_i
        return (new(e, h), new(first is null ? delta : Packet.Join(first, delta)));
    }

    public VectorSum Contribute(Upload<DeltaMessage> upload, RoundContext ctx) => new(upload.Message.Delta.Value);

    public EstimateState Finish(EstimateState server, VectorSum sum, RoundContext ctx) => server.Step(sum, ctx);

    public Vector Model(EstimateState server) => server.X;

    public string? Remedy(int round) => compressor is not null && eta > ComputeDefaultEta(compressor, Dim)
        ? "algorithm.eta may be too large for this compressor; lower it, or remove it to use the default."
        : null;

    public static double ComputeDefaultEta(ICompressor? compressor, int d) => Math.Min(0.1, compressor?.Contraction(d) ?? 1);

    private double Eta(int d) => eta ?? ComputeDefaultEta(compressor, d);

    /// <summary>
    /// Worker state: the error e_i and the gradient estimate h_i, each of shape (d). If h_i is initialised from a gradient, it is null
    /// until the worker's first round.
    /// </summary>
    public sealed record Worker(Vector E, Vector? H);

    public static AlgorithmEntry Entry { get; } = new(
        "econtrol", "EControl", "Gao et al., ICLR 2024", AlgorithmKind.OneStep, CompressionUse.Own,
        [
            Option.Fraction(
                "eta", null, "Strength η of the error feedback. In the default, δ is the compressor's contraction factor.") with
            {
                Required = false, DefaultText = "min(0.1, δ)",
            },
            EstimateState.StartOption("gradient", "zero", "compressed"),
        ],
        (o, s) => FederatedRuntime.Of(
            new EControl(o.NumberOrNull("eta"), o.Choice<EstimateStart>("start"), s.Up.Compressor) { Dim = s.Problem.Layout.Dim }, s))
    {
        FillDefaults = (o, s) => o.With("eta", o.NumberOrNull("eta") ?? ComputeDefaultEta(s.Up.Compressor, s.Problem.Layout.Dim)),
        BookkeepingOf = _ => Bookkeeping.TracksMean,
        AllReduce = new(o => o.Choice<EstimateStart>("start") is EstimateStart.Gradient ? 1 : 0),
        Objective = GlobalObjective.Clients,
        Implementation = typeof(EControl),
        PaperTitles = ["EControl: fast distributed optimization with compression and error control"],
        Description = "EControl combines error feedback with a gradient estimate, so that training converges under strong compression and "
            + "on non-IID data. Each client keeps an estimate h_i of its gradient and an accumulated error e_i, sends the compressed "
            + "vector c_i = compress(η e_i + g_i − h_i), and updates e_i ← e_i + g_i − h_i − c_i and then h_i ← h_i + c_i. The server "
            + "takes an SGD step along the mean h of all clients' estimates.",
        State = "the global model and the mean gradient estimate h on the server; the error e_i and the estimate h_i on each client",
        Messages = "down 4d, up C; a client's first upload is 4d if start is gradient, and 2C if it is compressed",
        Evidence = Evidence.Independent | Evidence.Identity | Evidence.Algebra,
        Verified = "Trajectories match an independent implementation. With `start: gradient` and `start: zero`, that implementation was "
            + "compared with third-party code. Identities: it equals EF21 with `eta: 0`, and distributed SGD without compression. "
            + "Algebra: for every value of `start`, the sum of a client's gradients over all rounds equals the sum of its estimates plus "
            + "its remaining error",
        Details =
        [
            "The update of the error e_i uses the previous value of h_i and is not scaled by η.",
            "The stronger the compression, the smaller η must be. When one coordinate in ten is kept, η = 0.3 diverges even without "
                + "gradient noise.",
            "δ is k/d if `top_k` or `rand_k` keeps k of the d values, and 1/(1 + min(d/s², √d/s)) for `qsgd` with s levels. For "
                + "`sign`, it is 1/d with the L1 scale and otherwise 0.",
        ],
    };
}

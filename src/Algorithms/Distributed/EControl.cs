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
    public static AlgorithmEntry Entry { get; } = new(
        "econtrol", "EControl", "Gao et al., ICLR 2024", AlgorithmKind.OneStep, CompressionUse.Own,
        [
            Option.Fraction("eta", null, "Strength η of the error feedback.") with { Required = false, DefaultText = "min(0.1, k/d)" },
            EstimateState.StartOption("gradient", "zero", "compressed"),
        ],
        (o, s) => FederatedRuntime.Of(new EControl(o.NumberOrNull("eta"), o.Choice<EstimateStart>("start"), s.Up.Compressor), s))
    {
        Implementation = typeof(EControl),
        Messages = "down 4d, up C; once 4d with start: gradient, once 2C with start: compressed",
        Verified = "an independent implementation, compared with a third party's (start gradient, zero); "
            + "identities: EF21 at eta 0, distributed SGD without compression; algebra: gradients are conserved for every start",
        Details =
        [
            "The update of the error e_i uses the previous value of h_i and is not scaled by η.",
            "η must decrease with k/d. When one coordinate in ten is kept, η = 0.3 diverges even without gradient noise.",
        ],
    };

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
        var delta = ctx.Pack(Vector.Combine(Eta(g.Length), e, 1, g) - h);   // Δ_i = C(η e_i + g_i − h_i)
        var next = new Worker(e + g - h - delta.Value, h + delta.Value);    // e_i ← e_i + g_i − h_i − Δ_i with the old h_i
        return (next, new(first is null ? delta : Packet.Join(first, delta)));
    }

    public VectorSum Contribute(Upload<DeltaMessage> upload, RoundContext ctx) => new(upload.Message.Delta.Value);

    public EstimateState Finish(EstimateState server, VectorSum sum, RoundContext ctx) => server.Step(sum, ctx);

    public Vector Model(EstimateState server) => server.X;

    private double Eta(int d) => eta ?? Math.Min(0.1, compressor?.Contraction(d) ?? 1);

    /// <summary>
    /// Worker state: the error e_i and the gradient estimate h_i, each of shape (d). If h_i is initialised from a gradient, it is null
    /// until the worker's first round.
    /// </summary>
    public sealed record Worker(Vector E, Vector? H);
}

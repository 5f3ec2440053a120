namespace Starling.Algorithms.Federated;

/// <summary>
/// FedSpeed: Sun, Shen, Huang, Ding, Tao, "FedSpeed: larger local interval, less communication round, and higher generalization accuracy",
/// ICLR 2023, Algorithm 1. It combines a prox-correction term with a sharpness-aware quasi-gradient. This code stores the dual variable
/// h_i = −λĝ_i, where ĝ_i is the paper's prox-correction.
/// </summary>
/// <param name="lambda">Proximal parameter λ. The proximal term has weight 1/λ.</param>
/// <param name="rho">Radius ρ of the perturbation.</param>
/// <param name="alpha">Weight α of the perturbed gradient in the quasi-gradient.</param>
/// <param name="dual">Which clients' dual variables the server averages.</param>
/// <param name="clip">Which quantity <c>clip_norm</c> clips.</param>
internal sealed class FedSpeed(double lambda, double rho, double alpha, DualAverage dual, DualClip clip)
    : IFederatedAlgorithm<FedDyn.Server, FedDyn.Client, ModelMessage, DeltaMessage, WeightedSum>
{
    /// <summary>The default λ with stale updates.</summary>
    internal const double StaleLambda = 1;

    private readonly FedDyn _fedDyn = new(1 / lambda);
    private readonly Sam _sam = new(rho);

    public FedDyn.Server Init(Problem problem) => _fedDyn.Init(problem);

    public FedDyn.Client InitClient(Problem problem, int client) => _fedDyn.InitClient(problem, client);

    public ModelMessage Broadcast(FedDyn.Server server, RoundContext ctx) => _fedDyn.Broadcast(server, ctx);

    public (FedDyn.Client State, DeltaMessage Message) Local(FedDyn.Client state, ModelMessage down, IObjective f, LocalContext ctx)
    {
        var (x, h) = (down.X.Value, state.H);
        var y = x.Clone();
        var (early, centre) = clip is DualClip.Official ? (h - x, x.ZerosLike()) : (x.ZerosLike(), x - h);
        var sgd = ctx.Solver();
        foreach (var batch in ctx.Batches(f))
        {
            var g = QuasiGradient(f, y, batch);
            g.Add(1 / lambda, early);                                   // the part of the proximal term that is clipped
            sgd.Step(y, g, 1 / lambda, centre);                         // y ← y − η(g̃ + (1/λ)(y − x_t + h_i))
        }

        var delta = y - x;
        var sent = ctx.Pack(dual is DualAverage.All ? delta : Vector.Combine(1, h, 2, delta));  // x̂_i − x_t = Δ_i + h_i⁺
        var next = dual is DualAverage.All ? h + sent.Value : Vector.Combine(0.5, h, 0.5, sent.Value);
        return (new(next), new(sent));                                  // h_i⁺ = h_i + Δ_i
    }

    public WeightedSum Contribute(Upload<DeltaMessage> upload, RoundContext ctx) => _fedDyn.Contribute(upload, ctx);

    public FedDyn.Server Finish(FedDyn.Server server, WeightedSum sum, RoundContext ctx) => dual is DualAverage.All
        ? _fedDyn.Finish(server, sum, ctx)                              // x ← mean_S y_i + mean_N h_j
        : server with { X = Vector.Combine(1, server.X, 1.0 / ctx.Participants, sum.Delta) };   // x ← mean_S x̂_i

    public Vector Model(FedDyn.Server server) => server.X;

    /// <summary>
    /// Returns g̃ = (1 − α) g₁ + α g₂, where g₁ is the gradient at y and g₂ the gradient at the perturbed point, on the same batch.
    /// </summary>
    private Vector QuasiGradient(IObjective f, Vector y, Batch batch)
    {
        var (g1, g2) = (y.Empty(), y.Empty());
        f.Gradient(y, batch, g1);
        f.Gradient(_sam.Ascend(y, g1), batch, g2);
        g2.Blend(alpha, 1 - alpha, g1);
        return g2;
    }

    public static AlgorithmEntry Entry { get; } = new(
        "fedspeed", "FedSpeed", "Sun et al., ICLR 2023", AlgorithmKind.Federated, CompressionUse.Optional,
        [
            Option.Positive("lambda", 10, "Proximal parameter λ. The proximal term has weight 1/λ."),
            Option.Rho(0.1),
            Option.Fraction("alpha", 1, "Weight α of the perturbed gradient in the quasi-gradient."),
            Option.Choice(
                "dual_average", "all",
                "Whether the server averages the dual variables of all clients (authors' code) or of the participants (paper).",
                "all", "active"),
            Option.Choice(
                "clip", "loss_gradient",
                "What local.clip_norm is applied to: the quasi-gradient g̃ (loss_gradient), or g̃ + (h_i − x)/λ as in the authors' code "
                    + "(official).",
                "loss_gradient", "official"),
        ],
        (o, s) => FederatedRuntime.Of(
            new FedSpeed(
                o.Number("lambda"),
                o.Number("rho"),
                o.Number("alpha"),
                o.Choice<DualAverage>("dual_average"),
                o.Choice<DualClip>("clip")),
            s))
    {
        Passes = 2,
        BookkeepingOf = o => o.Text("dual_average") == "all" ? FedDyn.Entry.BookkeepingOf(o) : Bookkeeping.AddsDualMean,
        Objective = GlobalObjective.Clients,
        Implementation = typeof(FedSpeed),
        PaperTitles = ["FedSpeed: larger local interval, less communication round, and higher generalization accuracy"],
        Description = "FedSpeed combines a corrected proximal term with sharpness-aware minimisation (SAM), so that clients can take many "
            + "local steps. Each step uses the quasi-gradient g̃ = (1 − α) g₁ + α g₂, where g₁ is the gradient at y and g₂ is the "
            + "gradient at y + ρ g₁/‖g₁‖. The step is y ← y − η(g̃ + (y − x + h_i)/λ), where the dual variable h_i is the sum of the "
            + "client's past updates.",
        State = "the global model and the mean of the dual variables on the server; the dual variable h_i on each client",
        Messages = "down 4d, up 4d",
        Evidence = Evidence.PublishedCode | Evidence.Independent | Evidence.Identity,
        Verified = "Trajectories match the authors' code with `dual_average: all` and, where gradients are clipped, `clip: official` (not "
            + "the default). With `dual_average: active` or `alpha` below 1, they match an independent implementation. Identity: with "
            + "`rho: 0`, it equals FedDyn",
        Details =
        [
            "The perturbation is ρ g₁/(‖g₁‖ + 1e-7), with the norm taken over all parameters. Both gradients use the same batch.",
            "`dual_average: all` matches the authors' code. `active` matches the paper, and needs a decaying learning rate under partial "
                + "participation.",
            "`local.clip_norm` clips g̃ before the proximal term is added. With `clip: official`, it clips g̃ + (h_i − x)/λ as the "
                + "authors' code does, and the rest of the proximal term is added afterwards.",
            "With the default staleness weight of an asynchronous or buffered schedule, `lambda` defaults to 1, because the dual variables "
                + "of stale updates oscillate with a weaker proximal term.",
        ],
    };
}

namespace Starling.Algorithms.Federated;

/// <summary>
/// FedWMSAM: "FedWMSAM: fast and flat federated learning via weighted momentum and sharpness-aware minimization", NeurIPS 2025: FedCM with
/// a momentum Γ_i for each client, a weight that adapts, and a perturbation that takes no second gradient. A(u) = ρu/‖u‖.
/// </summary>
/// <param name="alpha">Weight a of the client's own gradient in round 1, above 0 and below 1.</param>
/// <param name="rho">Radius ρ of the perturbation.</param>
/// <param name="isReleased">Whether each tensor is shifted by one number.</param>
internal sealed class FedWmSam(double alpha, double rho, bool isReleased)
    : IFederatedAlgorithm<FedWmSam.Server, Scaffold.Client, FedWmSam.Down, FedWmSam.Up, FedWmSam.Part>,
        IStateReport<FedWmSam.Server, Scaffold.Client>
{
    public static AlgorithmEntry Entry { get; } = new(
        "fedwmsam", "FedWMSAM", "Li et al., NeurIPS 2025", AlgorithmKind.Federated, CompressionUse.Optional,
        [
            Option.Decay("alpha", 0.1, "Initial weight a of the client's own gradient. The momentum has weight 1 − a.") with
            {
                MinExclusive = true,
            },
            Option.Rho(0.01),
            Option.Choice(
                "direction", "vector",
                "Direction of the perturbation: along y − z (vector), or as in the authors' code (released).", "vector", "released"),
        ],
        (o, s) => s.Local is { Curriculum: not null, Steps: null }
            ? throw new InputException(
                "local.epochs: with a curriculum, the fedwmsam server cannot derive the number of steps from epochs; use local.steps.")
            : FederatedRuntime.Of(new FedWmSam(o.Number("alpha"), o.Number("rho"), o.Text("direction") == "released"), s))
    {
        BookkeepingOf = _ => Bookkeeping.TracksMean | Bookkeeping.FeedsErrorBack | Bookkeeping.DerivesStateChange
            | Bookkeeping.DividesByRate,
        Objective = GlobalObjective.Clients,
        Implementation = typeof(FedWmSam),
        PaperTitles = ["FedWMSAM: fast and flat federated learning via weighted momentum and sharpness-aware minimization"],
        Description = "FedWMSAM extends FedCM: each local step mixes the client's gradient, with an adaptive weight a, and a momentum Γ "
            + "that control variates adjust for each client. It also applies sharpness-aware minimisation (SAM) without a second "
            + "gradient. The perturbation points along y − z, where z starts at the global model and moves by the client's momentum in "
            + "every step.",
        State = "the global model, the control variate c, the momentum Γ and the weight a on the server; the control variate c_i on each "
            + "client",
        Messages = "down 12d + 8, up 4d + 8",
        Evidence = Evidence.Independent | Evidence.Algebra,
        Verified = "Trajectories match an independent implementation, which was compared with the authors' code. That code sums the "
            + "norms of the tensors, whereas Starling takes one norm over all parameters. Algebra: the server's control variate stays "
            + "equal to the mean of the clients' control variates",
        Details =
        [
            "The effective learning rate in round 1 is only aη, and a grows slowly, if at all. Run hundreds of rounds before you compare "
                + "it with other algorithms.",
            "The authors' code shifts each tensor by a single scalar, as the code of `fedlesam` does. `direction: released` reproduces "
                + "this.",
            "K_i is each client's own number of steps. The authors' code uses the number of client 0 for all clients, and has an extra "
                + "factor `learning_rate_decay` in Γ.",
            "Weight decay is not scaled by a.",
            "For a stale update, the server uses c and η of the round in which the update is aggregated.",
        ],
    };

    private readonly Sam _sam = new(rho);

    public Server Init(Problem problem) => new(problem.X0, problem.X0.ZerosLike(), problem.X0.ZerosLike(), alpha);

    public Scaffold.Client InitClient(Problem problem, int client) => new(problem.X0.ZerosLike());

    public Down Broadcast(Server server, RoundContext ctx) => new(server.A, server.C, server.Gamma, ctx.Pack(server.X));

    public (Scaffold.Client State, Up Message) Local(Scaffold.Client state, Down down, IObjective f, LocalContext ctx)
    {
        var (x, a) = (down.X.Value, down.A);
        var gamma = Vector.Combine(1, down.Gamma, a / (1 - a), down.C - state.Ci);      // Γ_i = Γ + (c − c_i) a/(1 − a)
        var (y, z, drift) = (x.Clone(), x.Clone(), (1 - a) / a * gamma);
        var sgd = FedCm.Solver(ctx, a);
        foreach (var batch in ctx.Batches(f))
        {
            var g = y.Empty();
            f.Gradient(isReleased ? y + _sam.ShiftOfTensors(y - z, ctx.Problem.Layout) : _sam.Ascend(y, y - z), batch, g);
            sgd.Step(y, g, drift: drift);                                               // y ← y − η(a g_i(y + A(y − z)) + (1 − a)Γ_i)
            z.Add(gamma);
        }

        var delta = ctx.Pack(y - x);
        var next = Scaffold.NextControl(state.Ci, down.C, delta.Value, ctx);            // c_i ← c_i − c − Δ_i/(K_i η)
        return (new(next), new(Disagreement(delta.Value, down.Gamma), delta));
    }

    public Part Contribute(Upload<Up> upload, RoundContext ctx)
    {
        var (q, delta) = (upload.Message.Q, upload.Message.Delta.Value);
        if (q is not (>= 0 and <= 2))
            throw new CodecException(
                $"A fedwmsam message must contain 1 plus a cosine, which is a number from 0 to 2, but it contains {q}.");
        return new(delta, delta / FedCm.CountEffectiveSteps(upload, ctx), q);
    }

    public Server Finish(Server server, Part sum, RoundContext ctx)
    {
        var gamma = -1 / (ctx.LearningRate * ctx.Participants) * sum.DeltaPerStep;      // Γ = −mean_S Δ_i/(K_i η)
        var share = (double)ctx.Participants / ctx.Clients;
        return new(
            Vector.Combine(1, server.X, 1.0 / ctx.Participants, sum.Delta),             // x ← x + mean_S Δ_i
            Vector.Combine(1 - share, server.C, share, gamma),                          // c ← c + (1/N) Σ_S (−c − Δ_i/(K_i η))
            gamma,
            (0.99 * server.A) + (0.01 * Math.Clamp(sum.Q / ctx.Participants, 0.1, 0.9)));
    }

    public Vector Model(Server server) => server.X;

    public IEnumerable<StateValue> Report(Server server, RoundContext ctx) => [StateValue.Of("alpha", server.A)];

    // q_i = 1 + cos(Δ_i, Γ), and 0 where there is no angle.
    private static double Disagreement(Vector delta, Vector gamma) =>
        Math.Sqrt(delta.Dot(delta) * gamma.Dot(gamma)) is > 0 and var norms ? 1 + Math.Clamp(delta.Dot(gamma) / norms, -1, 1) : 0;

    /// <summary>Server state: model x, control variate c and momentum Γ, each of shape (d), and the weight a.</summary>
    public sealed record Server(Vector X, Vector C, Vector Gamma, double A);

    /// <summary>Down: a, c, Γ and x, 12d + 8 bytes; x may be compressed.</summary>
    public sealed record Down(double A, Vector C, Vector Gamma, Packet X);

    /// <summary>Up: q_i, 0 to 2, and Δ_i, 4d + 8 bytes; Δ_i may be compressed.</summary>
    public sealed record Up(double Q, Packet Delta);

    /// <summary>Sums of Δ_i, of Δ_i/K_i and of q_i.</summary>
    public sealed record Part(Vector Delta, Vector DeltaPerStep, double Q);
}

namespace Starling.Algorithms.Federated;

/// <summary>
/// FedCM: Xu, Wang, Wang, Yao, "FedCM: federated learning with client-level momentum", 2021: every local step mixes
/// the gradient with Γ_t, the mean gradient per local step of the round before.
/// </summary>
/// <param name="alpha">Weight α of the client's own gradient, above 0 and at most 1.</param>
internal sealed class FedCm(double alpha) : IFederatedAlgorithm<FedCm.Server, None, FedCm.Down, DeltaMessage, FedCm.Part>
{
    /// <summary>Option <c>alpha</c>.</summary>
    internal static Option OwnGradient =>
        Option.Positive("alpha", 0.1, "Weight α of the client's own gradient. The momentum has weight 1 − α.") with { Max = 1 };

    public static AlgorithmEntry Entry { get; } = new(
        "fedcm", "FedCM", "Xu et al., 2021", AlgorithmKind.Federated, CompressionUse.Optional,
        [OwnGradient],
        (o, s) => FederatedRuntime.Of(new FedCm(o.Number("alpha")), s))
    {
        BookkeepingOf = _ => Bookkeeping.DividesByRate,
        Objective = GlobalObjective.Clients,
        Implementation = typeof(FedCm),
        PaperTitles = ["FedCM: federated learning with client-level momentum"],
        Description = "FedCM reduces client drift with momentum on the clients. The server sends Γ, the mean gradient per local step of "
            + "the previous round, and every local step mixes it with the client's own gradient: y ← y − η(α g_i + (1 − α) Γ).",
        State = "the global model and the momentum Γ on the server; nothing on the clients",
        Messages = "down 8d, up 4d",
        Evidence = Evidence.PublishedCode | Evidence.Identity,
        Verified = "Trajectories match the FedCM baseline in the code of the FedSpeed paper. Identity: with `alpha: 1`, it equals FedAvg",
        Details =
        [
            "The momentum Γ = −mean_S Δ_i/(K_i η) is in units of a gradient and uses the learning rate of the round that produced it. It "
                + "is 0 in round 1.",
            "With `local.momentum`, K_i is the effective number of steps, as in FedNova, so that Γ remains in units of a gradient.",
            "Weight decay is not scaled by α.",
        ],
    };

    public Server Init(Problem problem) => new(problem.X0, problem.X0.ZerosLike());

    public None InitClient(Problem problem, int client) => None.Value;

    public Down Broadcast(Server server, RoundContext ctx) => new(server.Gamma, ctx.Pack(server.X));

    public (None State, DeltaMessage Message) Local(None state, Down down, IObjective f, LocalContext ctx)
    {
        var (x, y) = (down.X.Value, down.X.Value.Clone());
        var drift = ((1 - alpha) / alpha) * down.Gamma;
        var sgd = Solver(ctx, alpha);
        foreach (var batch in ctx.Batches(f))
        {
            sgd.Descend(f, y, batch, drift: drift);                     // y ← y − η(α g_i(y) + (1 − α) Γ_t)
        }

        return (state, new(ctx.Pack(y - x)));
    }

    public Part Contribute(Upload<DeltaMessage> upload, RoundContext ctx)
    {
        var delta = upload.Message.Delta.Value;
        return new(delta, delta / CountEffectiveSteps(upload, ctx));
    }

    /// <summary>Returns the K of an upload: the steps that its client took in the round of its dispatch, adjusted for momentum.</summary>
    internal static double CountEffectiveSteps<TMessage>(Upload<TMessage> upload, RoundContext ctx)
    {
        var local = ctx.Local.ForClient(ctx.Key.Seed, upload.SentRound, upload.Client);
        return local.LengthOf(local.StepsFor(upload.Samples));
    }

    public Server Finish(Server server, Part sum, RoundContext ctx) => new(
        Vector.Combine(1, server.X, 1.0 / ctx.Participants, sum.Delta),         // x ← x + mean_S Δ_i
        (-1 / (ctx.LearningRate * ctx.Participants)) * sum.DeltaPerStep);       // Γ_{t+1} = −mean_S Δ_i/(K_i η_t)

    public Vector Model(Server server) => server.X;

    /// <summary>A solver whose rate holds the factor α of αg + (1 − α)Γ = α(g + ((1 − α)/α)Γ); weight decay is not scaled.</summary>
    internal static LocalSolver Solver(LocalContext ctx, double alpha) => new(
        ctx.Options with { WeightDecay = ctx.Options.WeightDecay / alpha, SharedGroups = ctx.Options.SharedGroups?.DivideDecay(alpha) },
        alpha * ctx.LearningRate);

    /// <summary>Server state: model x and momentum Γ in units of a gradient, each of shape (d).</summary>
    public sealed record Server(Vector X, Vector Gamma);

    /// <summary>Down: Γ_t and x_t, 8d bytes; x may be compressed.</summary>
    public sealed record Down(Vector Gamma, Packet X);

    /// <summary>Sums of Δ_i and of Δ_i/K_i.</summary>
    public sealed record Part(Vector Delta, Vector DeltaPerStep);
}

namespace Starling.Algorithms.Federated;

/// <summary>
/// FedAvgM: Hsu, Qi, Brown, "Measuring the effects of non-identical data distribution for federated visual classification",
/// 2019: FedAvg with momentum at the server.
/// </summary>
/// <param name="serverRate">Server learning rate η_g.</param>
/// <param name="beta">Momentum β.</param>
/// <param name="weighting">How p_i is formed.</param>
internal sealed class FedAvgM(double serverRate, double beta, Weighting weighting)
    : IFederatedAlgorithm<FedAvgM.Server, None, ModelMessage, DeltaMessage, WeightedSum>, IStateReport<FedAvgM.Server, None>
{
    public static AlgorithmEntry Entry { get; } = new(
        "fedavgm", "FedAvgM", "Hsu et al., 2019", AlgorithmKind.Federated, CompressionUse.Optional,
        FedOpt.OptionsOf("fedavgm"),
        (o, s) => FederatedRuntime.Of(
            new FedAvgM(o.Number("server_learning_rate"), o.Number("beta1"), o.Choice<Weighting>("weighting")), s))
    {
        TakesOptimizer = true,
        TakesAggregation = true,
        TakesPrivacy = true,
        AddsOneVector = true,
        Objective = GlobalObjective.ByWeighting,
        Implementation = typeof(FedAvgM),
        PaperTitles = ["Measuring the effects of non-identical data distribution for federated visual classification"],
        Description = "FedAvgM is FedAvg with momentum m on the server: m ← β₁ m + Δ̄, and then x ← x + η_g m.",
        State = "the global model and the momentum m on the server; nothing on the clients",
        Messages = "down 4d, up 4d",
        Evidence = Evidence.Identity | Evidence.Algebra,
        Verified = "Identity: with `beta1: 0`, it equals FedAvg. Algebra: two rounds match values that were computed by hand",
        Details =
        [
            "Unlike in `fedadam`, the new update is not multiplied by 1 − β₁. The defaults of `server_learning_rate` and `weighting` are "
                + "those of FedAvg, as in the paper.",
            "With the default staleness weight of an asynchronous or buffered schedule, `server_learning_rate` defaults to 1 − β₁, because "
                + "the momentum of stale updates overshoots otherwise.",
        ],
    };

    public Server Init(Problem problem) => new(problem.X0, problem.X0.ZerosLike());

    public None InitClient(Problem problem, int client) => None.Value;

    public ModelMessage Broadcast(Server server, RoundContext ctx) => new(ctx.Pack(server.X));

    public (None State, DeltaMessage Message) Local(None state, ModelMessage down, IObjective f, LocalContext ctx) =>
        (state, new(ctx.Pack(FedAvg.Update(down.X.Value, f, ctx))));

    public WeightedSum Contribute(Upload<DeltaMessage> upload, RoundContext ctx) => weighting.Part(upload, upload.Message.Delta.Value);

    public Server Finish(Server server, WeightedSum sum, RoundContext ctx)
    {
        var m = Vector.Combine(beta, server.M, 1 / weighting.Divisor(sum, ctx), sum.Delta);     // m ← β m + Δ̄
        return new(Vector.Combine(1, server.X, serverRate, m), m);                              // x ← x + η_g m
    }

    public Vector Model(Server server) => server.X;

    public IEnumerable<StateValue> Report(Server server, RoundContext ctx) =>
        [StateValue.Of("server_rate", serverRate), StateValue.Of("server_momentum", beta), StateValue.Of("first_moment", server.M)];

    /// <summary>Server state: model x and momentum m, each of shape (d).</summary>
    public sealed record Server(Vector X, Vector M);
}

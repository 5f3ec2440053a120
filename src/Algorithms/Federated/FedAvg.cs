namespace Starling.Algorithms.Federated;

/// <summary>
/// FedAvg: McMahan, Moore, Ramage, Hampson, Agüera y Arcas, "Communication-efficient learning of deep networks from decentralized data",
/// AISTATS 2017, Algorithm 1. Each participant trains a copy of the global model, and the server applies the weighted mean of the updates.
/// </summary>
/// <param name="weighting">How the aggregation weights p_i are chosen.</param>
/// <param name="serverRate">Server learning rate η_g. With 1, the server averages the client models, as in the paper.</param>
internal sealed class FedAvg(Weighting weighting, double serverRate)
    : IFederatedAlgorithm<ModelState, None, ModelMessage, DeltaMessage, WeightedSum>
{
    public ModelState Init(Problem problem) => new(problem.X0);

    public None InitClient(Problem problem, int client) => None.Value;

    public ModelMessage Broadcast(ModelState server, RoundContext ctx) => new(ctx.Pack(server.X));

    public (None State, DeltaMessage Message) Local(None state, ModelMessage down, IObjective f, LocalContext ctx) =>
        (state, new(ctx.Pack(Update(down.X.Value, f, ctx))));

    public WeightedSum Contribute(Upload<DeltaMessage> upload, RoundContext ctx) => weighting.Part(upload, upload.Message.Delta.Value);

    public ModelState Finish(ModelState server, WeightedSum sum, RoundContext ctx) =>
        new(Vector.Combine(1, server.X, serverRate / weighting.Divisor(sum, ctx), sum.Delta));  // x ← x + η_g Σ p_i Δ_i

    public Vector Model(ModelState server) => server.X;

    /// <summary>Runs the local steps and returns the update Δ_i = y − x_t. Several other algorithms reuse this method.</summary>
    internal static Vector Update(Vector x, IObjective f, LocalContext ctx)
    {
        var y = x.Clone();
        var sgd = ctx.Solver();
        foreach (var batch in ctx.Batches(f))
        {
            sgd.Descend(f, y, batch);                                   // y ← y − η g_i(y)
        }

        y.Add(-1, x);                                                   // Δ_i = y − x
        return y;
    }

    public static AlgorithmEntry Entry { get; } = new(
        "fedavg", "FedAvg", "McMahan et al., AISTATS 2017", AlgorithmKind.Federated, CompressionUse.Optional,
        [Option.Weighting("samples"), Option.ServerRate(1)],
        (o, s) => FederatedRuntime.Of(new FedAvg(o.Choice<Weighting>("weighting"), o.Number("server_learning_rate")), s))
    {
        TakesOptimizer = true,
        TakesAggregation = true,
        TakesPrivacy = true,
        AddsOneVector = true,
        TakesHierarchy = true,
        Objective = GlobalObjective.ByWeighting,
        Implementation = typeof(FedAvg),
        PaperTitles = ["Communication-efficient learning of deep networks from decentralized data"],
        Description = "In federated averaging, each participant trains a copy of the global model on its own data. The server then adds "
            + "the weighted mean of the updates to the global model: x ← x + η_g Σ_S p_i Δ_i.",
        State = "the global model on the server; nothing on the clients",
        Messages = "down 4d, up 4d",
        Evidence = Evidence.PublishedCode | Evidence.Independent,
        Verified = "Trajectories match the FedAvg baselines in the code of two later papers: FedSpeed for `weighting: uniform`, and FedAU "
            + "for `weighting: uniform_all` and `weighting: inverse_probability`. With `weighting: samples`, they match an independent "
            + "implementation",
        Details =
        [
            "`weighting` selects the variant of FedAvg: p_i is n_i/Σ_S n_j (`samples`), 1/|S| (`uniform`), 1/N (`uniform_all`) or 1/(N "
                + "π_i) (`inverse_probability`). All four appear in the literature.",
            "A round without participants leaves the model unchanged but still counts as a round.",
        ],
    };
}

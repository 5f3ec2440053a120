namespace Starling.Algorithms.Federated;

/// <summary>
/// FedProx: Li, Sahu, Zaheer, Sanjabi, Talwalkar, Smith, "Federated optimization in heterogeneous networks", MLSys 2020,
/// Algorithm 2: FedAvg whose local loss has the term (μ/2)‖y − x_t‖².
/// </summary>
/// <param name="mu">Weight μ of the proximal term, at least 0.</param>
/// <param name="weighting">How p_i is formed.</param>
internal sealed class FedProx(double mu, Weighting weighting) : AveragingServer<None>(weighting)
{
    public static AlgorithmEntry Entry { get; } = new(
        "fedprox", "FedProx", "Li et al., MLSys 2020", AlgorithmKind.Federated, CompressionUse.Optional,
        [Option.NonNegative("mu", 0.1, "Weight μ of the proximal term."), Option.Weighting("uniform")],
        (o, s) => FederatedRuntime.Of(new FedProx(o.Number("mu"), o.Choice<Weighting>("weighting")), s))
    {
        TakesOptimizer = true,
        TakesAggregation = true,
        TakesPrivacy = true,
        AddsOneVector = true,
        TakesHierarchy = true,
        Objective = GlobalObjective.ByWeighting,
        Implementation = typeof(FedProx),
        PaperTitles = ["Federated optimization in heterogeneous networks"],
        Description = "FedProx is FedAvg with the proximal term (μ/2)‖y − x‖² added to each client's loss. The term keeps local models "
            + "close to the global model, which limits client drift on non-IID data.",
        State = "the global model on the server; nothing on the clients",
        Messages = "down 4d, up 4d",
        Evidence = Evidence.PublishedCode | Evidence.Identity,
        Verified = "Trajectories match the FedProx baseline in the code of the FedSpeed paper. Identity: with `mu: 0`, it equals FedAvg",
        Details =
        [
            "The proximal term adds μ(y − x) to the gradient. It is added after gradient clipping.",
            "By default, all clients have equal weight, whereas `fedavg` weights them by sample count. To compare the two, set the same "
                + "`weighting` for both.",
        ],
    };

    public override None InitClient(Problem problem, int client) => None.Value;

    public override (None State, DeltaMessage Message) Local(None state, ModelMessage down, IObjective f, LocalContext ctx)
    {
        var x = down.X.Value;
        var y = x.Clone();
        var sgd = ctx.Solver();
        foreach (var batch in ctx.Batches(f))
        {
            sgd.Descend(f, y, batch, mu, anchor: x);                    // y ← y − η(g_i(y) + μ(y − x_t))
        }

        return (state, new(ctx.Pack(y - x)));
    }
}

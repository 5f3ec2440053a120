namespace Starling.Algorithms.Federated;

/// <summary>
/// FedSAM: Qu, Li, Duan, Liu, Tang, Lu, "Generalized federated learning via sharpness aware minimization", ICML 2022:
/// FedAvg whose clients take sharpness-aware gradients.
/// </summary>
/// <param name="rho">Radius ρ of the perturbation.</param>
/// <param name="weighting">How p_i is formed.</param>
internal sealed class FedSam(double rho, Weighting weighting) : AveragingServer<None>(weighting)
{
    public static AlgorithmEntry Entry { get; } = new(
        "fedsam", "FedSAM", "Qu et al., ICML 2022", AlgorithmKind.Federated, CompressionUse.Optional,
        [Option.Rho(0.1), Option.Weighting("uniform")],
        (o, s) => FederatedRuntime.Of(new FedSam(o.Number("rho"), o.Choice<Weighting>("weighting")), s))
    {
        Passes = 2,
        TakesHierarchy = true,
        Objective = GlobalObjective.ByWeighting,
        Implementation = typeof(FedSam),
        PaperTitles = ["Generalized federated learning via sharpness aware minimization"],
        Description = "FedSAM is FedAvg with sharpness-aware minimisation (SAM) on the clients. Each local step computes the gradient g, "
            + "and then descends along a second gradient that is evaluated at the perturbed point y + ρ g/‖g‖.",
        State = "the global model on the server; nothing on the clients",
        Messages = "down 4d, up 4d",
        Evidence = Evidence.PublishedCode | Evidence.Identity,
        Verified = "Trajectories match the FedSAM baseline in the code of the FedSpeed paper. Identity: with `rho: 0`, it equals FedAvg",
        Details =
        [
            "The perturbation is ρ g/(‖g‖ + 1e-7), with the norm taken over all parameters. Both gradients use the same batch.",
        ],
    };

    private readonly Sam _sam = new(rho);

    public override None InitClient(Problem problem, int client) => None.Value;

    public override (None State, DeltaMessage Message) Local(None state, ModelMessage down, IObjective f, LocalContext ctx)
    {
        var (x, y) = (down.X.Value, down.X.Value.Clone());
        var sgd = ctx.Solver();
        foreach (var batch in ctx.Batches(f))
        {
            sgd.Step(y, _sam.Gradient(f, y, batch));                    // y ← y − η g_i(y + ρ g/‖g‖)
        }

        return (state, new(ctx.Pack(y - x)));
    }
}

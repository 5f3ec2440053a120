namespace Starling.Algorithms.Federated;

/// <summary>
/// pFedMe: Dinh, Tran, Nguyen, "Personalized federated learning with Moreau envelopes", NeurIPS 2020, Algorithm 1: every client keeps a
/// model θ_i of its own near the common one.
/// </summary>
/// <param name="lambda">Pull λ of the personal model towards the common one.</param>
/// <param name="innerSteps">Steps K of the personal model on each batch.</param>
/// <param name="personalRate">Their learning rate η_p.</param>
/// <param name="innerWeightDecay">Their weight decay μ.</param>
/// <param name="beta">Server learning rate β.</param>
/// <param name="weighting">How p_i is formed.</param>
internal sealed class PFedMe(double lambda, int innerSteps, double personalRate, double innerWeightDecay, double beta, Weighting weighting)
    : AveragingServer<PFedMe.Client>(weighting, serverRate: beta), IStateReport<ModelState, PFedMe.Client>, IPersonalised<PFedMe.Client>
{
    public static AlgorithmEntry Entry { get; } = new(
        "pfedme", "pFedMe", "Dinh et al., NeurIPS 2020", AlgorithmKind.Federated, CompressionUse.Optional,
        [
            Option.Positive("lambda", 15, "Weight λ of the proximal term that pulls the personal model towards the global model."),
            Option.Count("inner_steps", 5, "Number K of steps on the personal model per batch."),
            Option.Positive("personal_learning_rate", 0.05, "Learning rate η_p of the personal model."),
            Option.NonNegative("inner_weight_decay", 0, "Weight decay μ of the personal model."),
            Option.Positive("beta", 1, "Server learning rate β."),
            Option.Weighting("uniform"),
        ],
        (o, s) => FederatedRuntime.Of(
            new PFedMe(
                o.Number("lambda"), o.Integer("inner_steps"), o.Number("personal_learning_rate"), o.Number("inner_weight_decay"),
                o.Number("beta"), o.Choice<Weighting>("weighting")),
            s))
    {
        PassesOption = "inner_steps",
        HasOwnSteps = true,
        Objective = GlobalObjective.ByWeighting,
        Implementation = typeof(PFedMe),
        PaperTitles = ["Personalized federated learning with Moreau envelopes"],
        Description = "pFedMe trains a personal model θ_i for each client. On each batch, θ_i takes K steps on the client's loss plus "
            + "(λ/2)‖θ_i − w_i‖², where w_i is the client's copy of the global model, and w_i then moves towards θ_i. The server averages "
            + "the copies w_i.",
        State = "the global model on the server; the personal model θ_i on each client",
        Messages = "down 4d, up 4d",
        Evidence = Evidence.PublishedCode,
        Verified = "Trajectories match the authors' code. That code overwrites the personal models after training, so they were recorded "
            + "just before it does",
        Details =
        [
            "θ_i is reset to the received model at the start of every round and carries over from batch to batch within the round.",
            "The personal model is θ_i. The authors' code overwrites it and reports w_i.",
            "Only participants train, as in the paper. The authors' code trains all clients, which gives the same global model.",
        ],
    };

    public override Client InitClient(Problem problem, int client) => new(problem.X0);

    public override (Client State, DeltaMessage Message) Local(Client state, ModelMessage down, IObjective f, LocalContext ctx)
    {
        var x = down.X.Value;
        var (w, theta, solver) = (x.Clone(), x.Clone(), ctx.Solver());
        foreach (var batch in ctx.Batches(f))
        {
            for (var k = 0; k < innerSteps; k++)
            {
                var g = theta.Empty();
                f.Gradient(theta, batch, g);
                solver.Clip(g);
                // θ ← θ − η_p(∇f(θ) + λ(θ − w) + μθ)
                new Step((float)personalRate, (float)innerWeightDecay, (float)lambda, w).Apply(theta, g);
            }

            w.Add(-ctx.LearningRate * lambda, w - theta);                               // w ← w − η λ(w − θ)
        }

        w.Add(-1, x);
        return (new(theta), new(ctx.Pack(w)));                                          // θ_i ; Δ_i = w − x_t
    }

    public Vector PersonalModel(Client client) => client.Theta;

    public IEnumerable<StateValue> Report(ModelState server, Client client, IObjective f, LocalContext ctx)
    {
        var (loss, far) = (f.Loss(client.Theta, Batch.Full(f.SampleCount)), client.Theta - server.X);
        yield return StateValue.Of("theta", client.Theta);
        yield return StateValue.Of("personal_loss", loss) with { IsMean = true };
        yield return StateValue.Of("moreau_loss", loss + (lambda / 2 * far.Dot(far))) with { IsMean = true };
    }

    /// <summary>Client state: its personal model θ_i, shape (d); x₀ before it first takes part.</summary>
    public sealed record Client(Vector Theta);
}

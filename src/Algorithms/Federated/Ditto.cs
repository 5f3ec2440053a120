namespace Starling.Algorithms.Federated;

/// <summary>
/// Ditto: Li, Hu, Beirami, Smith, "Ditto: fair and robust federated learning through personalization", ICML 2021, Algorithm 1: beside the
/// common model, which is that of FedAvg, every client trains one of its own that stays near it.
/// </summary>
/// <param name="lambda">Pull λ of the personal model towards the common one.</param>
/// <param name="personalSteps">Steps of the personal model in a round.</param>
/// <param name="personalRate">Their learning rate η_p.</param>
/// <param name="weighting">How p_i is formed.</param>
internal sealed class Ditto(double lambda, int personalSteps, double personalRate, Weighting weighting)
    : AveragingServer<Ditto.Client>(weighting), IStateReport<ModelState, Ditto.Client>, IPersonalised<Ditto.Client>
{
    public static AlgorithmEntry Entry { get; } = new(
        "ditto", "Ditto", "Li et al., ICML 2021", AlgorithmKind.Federated, CompressionUse.Optional,
        [
            Option.NonNegative("lambda", 1, "Weight λ of the proximal term that pulls the personal model towards the global model."),
            Option.Count(
                "personal_steps", 5, "Number of steps on the personal model per round, taken after the steps on the global model."),
            Option.Positive("personal_learning_rate", null, "Learning rate η_p of the personal model.") with { Example = "0.05" },
            Option.Weighting("uniform"),
        ],
        (o, s) => FederatedRuntime.Of(
            new Ditto(
                o.Number("lambda"), o.Integer("personal_steps"), o.Number("personal_learning_rate"), o.Choice<Weighting>("weighting")),
            s))
    {
        MoreStepsOption = "personal_steps",
        Objective = GlobalObjective.ByWeighting,
        Implementation = typeof(Ditto),
        PaperTitles = ["Ditto: fair and robust federated learning through personalization"],
        Description = "Ditto trains the global model with FedAvg. In addition, each client trains a personal model v on its own loss plus "
            + "the proximal term (λ/2)‖v − x‖², which keeps v close to the global model.",
        State = "the global model on the server; the personal model v on each client",
        Messages = "down 4d, up 4d",
        Evidence = Evidence.Independent | Evidence.Identity,
        Verified = "Trajectories match an independent implementation. Identity: the global model equals that of FedAvg",
        Details =
        [
            "In each round, a client first trains the global model and then draws further batches for its personal model. The proximal "
                + "term is centred on the global model as it was received.",
        ],
    };

    public override Client InitClient(Problem problem, int client) => new(problem.X0);

    public override (Client State, DeltaMessage Message) Local(Client state, ModelMessage down, IObjective f, LocalContext ctx)
    {
        var (x, v, solver) = (down.X.Value, state.V.Clone(), ctx.Solver());
        var delta = FedAvg.Update(x, f, ctx);
        foreach (var batch in ctx.MoreBatches(f, personalSteps))
        {
            var g = v.Empty();
            f.Gradient(v, batch, g);
            solver.Clip(g);
            new Step((float)personalRate, 0, (float)lambda, x).Apply(v, g);             // v ← v − η_p(∇f(v) + λ(v − x))
        }

        return (new(v), new(ctx.Pack(delta)));
    }

    public Vector PersonalModel(Client client) => client.V;

    public IEnumerable<StateValue> Report(ModelState server, Client client, IObjective f, LocalContext ctx)
    {
        yield return StateValue.Of("theta", client.V);
        yield return StateValue.Of("personal_loss", f.Loss(client.V, Batch.Full(f.SampleCount))) with { IsMean = true };
    }

    /// <summary>Client state: its personal model v_i, shape (d); x₀ before it first takes part.</summary>
    public sealed record Client(Vector V);
}

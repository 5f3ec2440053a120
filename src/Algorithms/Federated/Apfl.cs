namespace Starling.Algorithms.Federated;

/// <summary>
/// APFL: Deng, Kamani, Mahdavi, "Adaptive personalized federated learning", 2020: a client's own model is a mixture of the common one,
/// which is that of FedAvg, and a v that it trains for this mixture.
/// </summary>
/// <param name="alpha">Share a of v at first, 0 to 1.</param>
/// <param name="isAdaptive">Whether each client learns its share.</param>
/// <param name="weighting">How p_i is formed.</param>
internal sealed class Apfl(double alpha, bool isAdaptive, Weighting weighting)
    : AveragingServer<Apfl.Client>(weighting), IStateReport<ModelState, Apfl.Client>, IPersonalised<Apfl.Client>
{
    public static AlgorithmEntry Entry { get; } = new(
        "apfl", "APFL", "Deng et al., 2020", AlgorithmKind.Federated, CompressionUse.Optional,
        [
            Option.Fraction("alpha", 0.5, "Mixing weight a of the client's own parameters v in its personal model."),
            Option.Flag(
                "adaptive", false, "Whether each client learns its mixing weight, which it updates after the first step of each round."),
            Option.Weighting("samples"),
        ],
        (o, s) => FederatedRuntime.Of(new Apfl(o.Number("alpha"), o.Flag("adaptive"), o.Choice<Weighting>("weighting")), s))
    {
        Passes = 2,
        Objective = GlobalObjective.ByWeighting,
        Implementation = typeof(Apfl),
        PaperTitles = ["Adaptive personalized federated learning"],
        Description = "APFL (adaptive personalised federated learning) trains the global model with FedAvg and gives each client a "
            + "personal model. The personal model is the mixture a v + (1 − a) y, where v is a second set of parameters that the client "
            + "trains for this mixture and never sends.",
        State = "the global model on the server; the personal model, v and the mixing weight a on each client",
        Messages = "down 4d, up 4d",
        Evidence = Evidence.Independent | Evidence.Identity,
        Verified = "Trajectories match an independent implementation, which was compared with functions from the authors' code. Identity: "
            + "the global model equals that of FedAvg",
        Details =
        [
            "The personal model is a v + (1 − a) y, as of the last round in which the client participated. The authors' code mixes outputs "
                + "instead of parameters, which is equivalent only for linear models.",
            "The mixing weight is updated as in the authors' code, with the factor a² + (1 − a)² and the decay term 0.02 a.",
            "Momentum and weight decay apply to the global model only, not to v.",
        ],
    };

    public override Client InitClient(Problem problem, int client) => new(problem.X0, problem.X0, alpha);

    public override (Client State, DeltaMessage Message) Local(Client state, ModelMessage down, IObjective f, LocalContext ctx)
    {
        var (x, y, v, a) = (down.X.Value, down.X.Value.Clone(), state.V.Clone(), state.A);
        var sgd = ctx.Solver();
        foreach (var batch in ctx.Batches(f))
        {
            sgd.Descend(f, y, batch);                                   // y ← y − η g_i(y)
            var g = y.Empty();
            f.Gradient(Vector.Combine(a, v, 1 - a, y), batch, g);
            sgd.Clip(g);
            v.Add(-sgd.Rate * a, g);                                    // v ← v − η a g_i(a v + (1 − a) y)
            if (isAdaptive && ctx.Steps == 1)
            {
                var slope = ((a * a) + ((1 - a) * (1 - a))) * (v - y).Dot(g);
                a = Math.Clamp(a - (sgd.Rate * (slope + (0.02 * a))), 0, 1);
            }
        }

        return (new(Vector.Combine(a, v, 1 - a, y), v, a), new(ctx.Pack(y - x)));
    }

    public Vector PersonalModel(Client client) => client.Theta;

    public IEnumerable<StateValue> Report(ModelState server, Client client, IObjective f, LocalContext ctx) =>
        [StateValue.Of("theta", client.Theta), StateValue.Of("alpha", client.A)];

    /// <summary>Client state: its personal model θ_i and v_i, each of shape (d) and x₀ at first, and its share a.</summary>
    public sealed record Client(Vector Theta, Vector V, double A);
}

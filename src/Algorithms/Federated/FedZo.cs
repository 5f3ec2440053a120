namespace Starling.Algorithms.Federated;

/// <summary>
/// FedZO: Fang, Yu, Jiang, Shi, Jones, Zhou, "Communication-efficient stochastic zeroth-order optimization for federated learning", IEEE
/// Transactions on Signal Processing 2022: FedAvg whose clients see losses only.
/// </summary>
/// <param name="directions">Directions q in which a step looks.</param>
/// <param name="mu">How far μ it looks.</param>
/// <param name="orthonormal">Whether the directions of a step are made orthonormal.</param>
/// <param name="weighting">How p_i is formed.</param>
/// <param name="serverRate">Server learning rate η_g.</param>
internal sealed class FedZo(int directions, double mu, bool orthonormal, Weighting weighting, double serverRate)
    : AveragingServer<None>(weighting, serverRate)
{
    public static AlgorithmEntry Entry { get; } = new(
        "fedzo", "FedZO", "Fang et al., IEEE TSP 2022", AlgorithmKind.Federated, CompressionUse.Optional,
        [
            Option.Count("directions", 20, "Number q of random directions per step. Each step evaluates the loss q + 1 times."),
            Option.Positive("mu", 0.01, "Step size μ of the finite differences."),
            Option.Flag("orthonormal", true, "Whether the directions of a step are orthonormalised."),
            Option.Weighting("uniform"), Option.ServerRate(1),
        ],
        (o, s) => FederatedRuntime.Of(
            new FedZo(
                DirectionsOf(o, s.Problem.X0.Length), o.Number("mu"), o.Flag("orthonormal"), o.Choice<Weighting>("weighting"),
                o.Number("server_learning_rate")),
            s))
    {
        HasOwnSteps = true,
        AsksForLosses = true,
        HasUnevenWork = true,
        Objective = GlobalObjective.ByWeighting,
        Implementation = typeof(FedZo),
        PaperTitles = ["Communication-efficient stochastic zeroth-order optimization for federated learning"],
        Description = "FedZO is a zeroth-order version of FedAvg: clients evaluate only losses, never gradients. Each local step "
            + "estimates the gradient from finite differences of the loss in q random directions.",
        State = "the global model on the server; nothing on the clients",
        Messages = "down 4d, up 4d",
        Evidence = Evidence.Independent | Evidence.Algebra,
        Verified = "Trajectories match an independent implementation, whose gradient estimator matches the one in the code of the FZooS "
            + "paper. Algebra: with as many orthonormal directions as there are parameters (d), the estimate is the true gradient divided "
            + "by d",
        Details =
        [
            "The gradient estimate is not multiplied by d. With orthonormal directions its expectation is ∇f/d, so use learning rates "
                + "about d times as large as for SGD.",
            "All loss evaluations of a step use the same batch.",
        ],
    };

    public override None InitClient(Problem problem, int client) => None.Value;

    public override (None State, DeltaMessage Message) Local(None state, ModelMessage down, IObjective f, LocalContext ctx)
    {
        var x = down.X.Value;
        var w = x.Clone();
        var random = ctx.Key.Stream(Purpose.Directions);
        var sgd = ctx.Solver();
        double[][] u = [.. Enumerable.Range(0, directions).Select(_ => GC.AllocateUninitializedArray<double>(w.Length))];
        foreach (var batch in ctx.Batches(f))
        {
            Draw(u, random);
            sgd.Step(w, Estimate(f, w, batch, u));                      // w ← w − η ĝ
        }

        return (state, new(ctx.Pack(w - x)));
    }

    private static int DirectionsOf(OptionValues o, int dim) => o.Integer("directions") is var q && (q <= dim || !o.Flag("orthonormal"))
        ? q
        : throw new InputException($"algorithm.directions: {q} orthonormal directions are too many for {dim} parameters; use fewer.");

    // ĝ = (1/q) Σ_l (f(w + μ u_l) − f(w))/μ · u_l, shape (d).
    private Vector Estimate(IObjective f, Vector w, Batch batch, double[][] u)
    {
        var here = f.Loss(w, batch);
        var (estimate, room) = (new double[w.Length], new float[w.Length]);
        foreach (var direction in u)
        {
            using var scope = new VectorScope();
            var ul = WideSums.Round(direction, room);
            var slope = (f.Loss(Vector.Combine(1, w, mu, w.Like(ul)), batch) - here) / mu;
            WideSums.Add(estimate, slope / directions, ul);
        }

        return w.Like(WideSums.Round(estimate, room));
    }

    private void Draw(double[][] u, RandomStream random)
    {
        foreach (var direction in u)
        {
            for (var j = 0; j < direction.Length; j++)
                direction[j] = random.NextNormal();
        }

        if (orthonormal)
            _ = Qr.Orthonormalise(u);
    }
}

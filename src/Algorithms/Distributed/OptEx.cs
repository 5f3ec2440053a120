namespace Starling.Algorithms.Distributed;

/// <summary>
/// OptEx: Shu, Fang, He, Yu, "OptEx: expediting first-order optimization with approximately parallelized iterations", NeurIPS 2024. The
/// server predicts where the next N steps will be, and N workers compute the gradients at these points at once.
/// </summary>
/// <param name="settings">The problem and the learning rates.</param>
/// <param name="optimizer">The optimiser.</param>
/// <param name="history">Number T₀ of pairs that are kept.</param>
/// <param name="lengthScale">Length scale ℓ of the kernel.</param>
/// <param name="noise">Variance σ² of the observed gradients.</param>
internal sealed class OptEx(RuntimeSettings settings, Optimizer optimizer, int history, double lengthScale, double noise)
    : IFederatedAlgorithm<OptEx.Server, None, ModelMessage, DeltaMessage, Gathered>, IPerClientBroadcast<ModelMessage>, IKeepsUploads
{
    public static AlgorithmEntry Entry { get; } = new(
        "optex", "OptEx", "Shu et al., NeurIPS 2024", AlgorithmKind.OneStep, CompressionUse.None,
        [
            Option.Count("history", 50, "Number T₀ of past points and gradients from which gradients are predicted.") with { Max = 10_000 },
            Option.Positive("length_scale", 0.1, "Length scale ℓ of the Matérn kernel, relative to the mean of √‖θ‖ over the history."),
            Option.Positive("noise", 0.001, "Variance σ² that the predictor assumes for the observed gradients."),
            Optimizer.SgdByDefault,
        ],
        (o, s) => FederatedRuntime.Of(
            new OptEx(s, new(o.Section("optimizer")!, s.Problem.Layout), o.Integer("history"), o.Number("length_scale"), o.Number("noise")),
            s, opensOwnPackets: true))
    {
        NeedsSharedData = true,
        NeedsFullParticipation = true,
        NeedsRounds = true,
        HasOwnSteps = true,
        Traits = [Trait.SecureSum.RuledOut("needs the gradient at each worker's own point")],
        Objective = GlobalObjective.Clients,
        Implementation = typeof(OptEx),
        PaperTitles = ["OptEx: expediting first-order optimization with approximately parallelized iterations"],
        Description = "OptEx parallelises consecutive steps of an optimiser. The server takes N − 1 steps with gradients that a Gaussian "
            + "process predicts, and sends each of the N points to one worker. The true gradients extend the predictor's history, and the "
            + "last one gives the round's final step.",
        State = "the next N points, the optimiser state and the last T₀ points and gradients on the server; nothing on the workers",
        Messages = "down 4d, up 4d",
        Evidence = Evidence.Independent | Evidence.Identity,
        Verified = "Trajectories match an independent implementation, which equals the JAX version of the authors' code. Identity: with "
            + "one worker, it equals `dsgd`",
        Details =
        [
            "The optimiser's state passes through all N steps of a round, which share the round's `local.learning_rate`. In round 1, the "
                + "predicted gradients are 0.",
            "The server's computation takes no simulated time.",
            "The paper claims √N times fewer rounds. On the digits, this holds at a fixed small learning rate. At the best learning rate, "
                + "averaging the gradients with `dsgd` is as fast, and Adam with a large rate and many workers may not converge. See "
                + "[the example](../../../examples/optex/README.md).",
        ],
    };

    public int VectorsOfUpload => 1;

    private int Workers => settings.Problem.Clients;

    private Vector X0 => settings.Problem.X0;

    public Server Init(Problem problem) => LookAhead(problem.X0, optimizer.Start(problem.X0), GradientHistory.Empty(), round: 1);

    public None InitClient(Problem problem, int client) => None.Value;

    // All points in one vector, of which each worker receives its own.
    public ModelMessage Broadcast(Server server, RoundContext ctx)
    {
        var all = new Vector(ctx.Problem.X0.Storage.Allocate(Workers * X0.Length));
        for (var i = 0; i < Workers; i++)
            all.Slice(i * X0.Length, X0.Length).Set(server.Points.Vectors[i]);
        return new(Packet.Dense(all));
    }

    public ModelMessage For(ModelMessage all, int client) => new(all.X.OpenPart(client, X0));

    public (None State, DeltaMessage Message) Local(None state, ModelMessage down, IObjective f, LocalContext ctx) =>
        (state, new(ctx.Pack(ctx.LossGradient(f, Open(down.X, ctx.Problem)))));             // g_i = ∇f(θ_i)

    public Gathered Contribute(Upload<DeltaMessage> upload, RoundContext ctx) =>
        new([upload.Client], [Open(upload.Message.Delta, ctx.Problem)]);

    public Server Finish(Server server, Gathered sum, RoundContext ctx)
    {
        var points = new Gathered(sum.Clients, Array.ConvertAll(sum.Clients, i => server.Points.Vectors[i]));
        var (theta, state) = (points.Vectors[^1].Clone(), server.State.Copy());
        var gradients = new Gathered(sum.Clients, Array.ConvertAll(sum.Vectors, g => g.Clone()));
        optimizer.Step(theta, sum.Vectors[^1], state, ctx.LearningRate, momentum: null);    // θ ← optimizer(θ_{N−1}, g_{N−1})
        return LookAhead(theta, state, server.History.With(points, gradients, history), ctx.Round + 1);
    }

    public Vector Model(Server server) => server.Points.Vectors[0];

    private static Vector Open(Packet packet, Problem problem) => packet.Open(DenseEncoding.Instance, problem.X0).Value;

    // θ_0 = θ ; θ_s = optimizer(θ_{s−1}, μ(θ_{s−1}))
    private Server LookAhead(Vector theta, OptimizerState state, GradientHistory pairs, int round)
    {
        var (mu, points) = (pairs.Predictor(lengthScale, noise), new Vector[Workers]);
        points[0] = theta;
        for (var s = 1; s < Workers; s++)
        {
            points[s] = points[s - 1].Clone();
            optimizer.Step(points[s], mu(points[s]), state, settings.Local.RateAt(round), momentum: null);
        }

        return new(new([.. Enumerable.Range(0, Workers)], points), state, pairs);
    }

    /// <summary>The next round's points θ_i, of which θ_0 is the model, the optimiser state at the last one, and the history.</summary>
    public sealed record Server(Gathered Points, OptimizerState State, GradientHistory History);
}

namespace Starling.Algorithms.Federated;

/// <summary>
/// FZooS: Shu, Lin, Dai, Low, "Federated zeroth-order optimization using trajectory-informed surrogate gradients", 2023: clients see losses
/// only, and learn from all that they have asked for; the server averages what they have learned.
/// </summary>
/// <param name="surrogate">How a client makes a gradient of values.</param>
/// <param name="features">The random features φ that clients share; null: they do not correct each other.</param>
/// <param name="extra">Further points e of a step.</param>
/// <param name="radius">How far from the model these are, r.</param>
/// <param name="correction">Weight c of what the other clients have learned.</param>
/// <param name="weighting">How p_i is formed.</param>
internal sealed class FZooS(
    GaussianProcess.Options surrogate, Lazy<RandomFeatures>? features, int extra, double radius, double correction, Weighting weighting,
    long pointBytes)
    : IFederatedAlgorithm<FZooS.Server, FZooS.Client, FZooS.Down, FZooS.Up, FZooS.Part>
{
    long IFederatedAlgorithm<Server, Client, Down, Up, Part>.DeclaredClientBytes => surrogate.Most * pointBytes;

    public static AlgorithmEntry Entry { get; } = new(
        "fzoos", "FZooS", "Shu et al., 2023", AlgorithmKind.Federated, CompressionUse.None,
        [
            Option.Count("features", 500, "Number M of random features with which clients send their surrogate model to the server."),
            Option.Positive(
                "length_scale", 10,
                "Kernel length scale ℓ, the distance over which the loss changes. Use a few times the distance to the minimum."),
            Option.Count(
                "history", 150, "Number H of loss values that a client keeps to fit its surrogate.", min: 2) with { Max = byte.MaxValue },
            Option.Count("extra", 5, "Number e of extra points near the model at which each step also evaluates the loss.", min: 0),
            Option.Positive("radius", 0.1, "Maximum distance r of the extra points from the model, per parameter."),
            Option.Positive("noise", 1e-6, "Noise variance σ² of the loss values, relative to a signal variance of 1."),
            Option.NonNegative(
                "correction", 1,
                "Weight c of the correction from the other clients' surrogates. With 0, clients do not send their surrogates."),
            Option.Weighting("uniform"),
        ],
        (o, s) => FederatedRuntime.Of(
            new FZooS(
                new(o.Number("length_scale"), o.Number("noise"), HistoryOf(o, s)),
                o.Number("correction") == 0 ? null
                    : new(() => new(new RandomKey(s.Seed), o.Integer("features"), s.Problem.X0.Length, o.Number("length_scale"))),
                o.Integer("extra"), o.Number("radius"), o.Number("correction"), o.Choice<Weighting>("weighting"), s.Problem.ModelBytes),
            s))
    {
        AsksForLosses = true,
        HasUnevenWork = true,
        NeedsFullBatches = true,
        TakesOptimizer = true,
        Traits = [Trait.SecureSum.RuledOut("also aggregates feature weights, which have no known range")],
        Objective = GlobalObjective.ByWeighting,
        Implementation = typeof(FZooS),
        PaperTitles = ["Federated zeroth-order optimization using trajectory-informed surrogate gradients"],
        Description = "FZooS is a zeroth-order method: clients evaluate only losses, never gradients. Each client fits a Gaussian process "
            + "(the surrogate) to its recent loss values and steps along the gradient of the surrogate. The server averages the models "
            + "and the surrogates, and clients use the mean surrogate to correct their drift.",
        State = "the global model and the mean surrogate on the server; recent points, their losses and the client's own surrogate on "
            + "each client",
        Messages = "down 4d + 4M + 4, up 4d + 4M + 4 (M is the number of random features)",
        Evidence = Evidence.Independent | Evidence.Identity,
        Verified = "Trajectories match an independent implementation, whose surrogate gradients equal those of the authors' code and of "
            + "scikit-learn. Identity: with a single client, the correction has no effect",
        Details =
        [
            "Each participant evaluates the loss 1 + e times per local step and computes no gradients.",
            "The kernel is Gaussian with a fixed length scale. The authors' code differs in three ways: it uses a Matérn kernel whose "
                + "length scale is estimated in every fit, it fits the nearest values instead of the most recent ones, and it chooses the "
                + "extra points where uncertainty is highest.",
            "A client's correction is the difference between the global surrogate of the previous round and its own surrogate from the "
                + "last round in which it participated.",
            "Loss values are scaled by the range of the values that the client keeps.",
        ],
    };

    public Server Init(Problem problem) => new(problem.X0, []);

    public Client InitClient(Problem problem, int client) => new([], [], []);

    public Down Broadcast(Server server, RoundContext ctx) => new(server.W, ctx.Pack(server.X));

    public (Client State, Up Message) Local(Client state, Down down, IObjective f, LocalContext ctx)
    {
        var x = down.X.Value;
        var y = x.Clone();
        using var asked = new GaussianProcess(surrogate, state.Points, state.Values);
        var drift = down.W.Length > 0 && state.W.Length > 0 ? down.W.Zip(state.W, (all, own) => (double)all - own).ToArray() : null;
        var (random, offset) = (ctx.Key.Stream(Purpose.Queries), new float[y.Length]);
        var sgd = ctx.Solver();
        foreach (var batch in ctx.Batches(f))
        {
            asked.Add(y, f.Loss(y, batch));
            for (var l = 0; l < extra; l++)
            {
                var near = Vector.Combine(1, y, radius, y.Like(Drawn(offset, random)));                 // y + r o_l
                asked.Add(near, f.Loss(near, batch));
            }

            sgd.Descend(new Learned(f, asked, drift, features, correction / ctx.Steps), y, batch);      // y ← y − η ĝ
        }

        var w = features is null ? [] : features.Value.Fit(asked);
        return (new([.. asked.Points.Select(point => x.Like(point.Span))], [.. asked.Values], w), new(w, ctx.Pack(y - x)));
    }

    public Part Contribute(Upload<Up> upload, RoundContext ctx)
    {
        var (w, delta) = upload.Message;
        if (w.Length != (features?.Value.Count ?? 0) || !Array.TrueForAll(w, float.IsFinite))
            throw new CodecException($"A fzoos message must contain {features?.Value.Count ?? 0} feature weights, all of them finite.");
        var sum = weighting.Part(upload, delta.Value);
        return new(sum, Array.ConvertAll(w, weight => sum.Weight * weight));
    }

    public Server Finish(Server server, Part sum, RoundContext ctx)
    {
        var divisor = weighting.Divisor(sum.Sum, ctx);
        return new(
            Vector.Combine(1, server.X, 1 / divisor, sum.Sum.Delta),            // x ← x + Σ p_i Δ_i
            Array.ConvertAll(sum.W, weight => (float)(weight / divisor)));      // w̄ = Σ p_i w_i
    }

    public Vector Model(Server server) => server.X;

    // A client's state grows over its first rounds, and must be stored as a whole.
    private static int HistoryOf(OptionValues o, RuntimeSettings s)
    {
        var (history, fit) = (o.Integer("history"), WireBuffer.MostBytes / (4 * (s.Problem.X0.Length + 2L)));
        var asked = (1.0 + o.Integer("extra")) * s.Local.StepsFor(1) * s.Problem.Rounds;
        return Math.Min(history, asked) <= fit ? history : throw new InputException(
            $"algorithm.history: {history} points are too many, because a client can store only {fit} for this model; use fewer points or "
                + "a smaller model.");
    }

    private static float[] Drawn(float[] offset, RandomStream random)
    {
        for (var j = 0; j < offset.Length; j++)
            offset[j] = (float)((2 * random.NextDouble()) - 1);
        return offset;
    }

    /// <summary>Server state: x, shape (d), and w̄, shape (M), without numbers before the first round.</summary>
    public sealed record Server(Vector X, float[] W);

    /// <summary>
    /// Client state: the last points that it asked for, at most H of shape (d), their losses, and its weights w_i, shape (M), without
    /// numbers before it first takes part.
    /// </summary>
    public sealed record Client(Vector[] Points, double[] Values, float[] W);

    /// <summary>Down: w̄, shape (M), and x, shape (d).</summary>
    public sealed record Down(float[] W, Packet X);

    /// <summary>Up: w_i, shape (M), and Δ_i, shape (d).</summary>
    public sealed record Up(float[] W, Packet Delta);

    /// <summary>Σ p_i Δ_i and Σ p_i w_i, before they are divided.</summary>
    public sealed record Part(WeightedSum Sum, double[] W);

    // f as the client knows it: ĝ = ∇ of the process, + c/(k + 1) ∇φᵀ(w̄ − w_i).
    private sealed class Learned(IObjective f, GaussianProcess asked, double[]? drift, Lazy<RandomFeatures>? features, double correction)
        : IObjective
    {
        public int Dim => f.Dim;

        public int SampleCount => f.SampleCount;

        public void Gradient(Vector x, Batch batch, Vector into)
        {
            var y = x.ToArray();
            var g = asked.Gradient(y);
            if (drift is not null)
                features!.Value.AddGradient(y, drift, correction, g);
            into.Storage.CopyFromHost(WideSums.Round(g, into: y));
        }

        public double Loss(Vector x, Batch batch) => f.Loss(x, batch);
    }
}

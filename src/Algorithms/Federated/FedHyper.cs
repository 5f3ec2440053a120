namespace Starling.Algorithms.Federated;

/// <summary>Which learning rates FedHyper moves.</summary>
internal enum HyperVariant
{
    /// <summary>The server's (FedHyper-G).</summary>
    Global,

    /// <summary>The server's, with momentum (FedHyper-G with momentum).</summary>
    GlobalMomentum,

    /// <summary>The clients', by the server (FedHyper-SL).</summary>
    ServerLocal,

    /// <summary>The clients', step by step (FedHyper-CL).</summary>
    ClientLocal,

    /// <summary><see cref="GlobalMomentum"/> and <see cref="ClientLocal"/>.</summary>
    Full,
}

/// <summary>
/// FedHyper: Wang, Wu, Pan, Tian et al., "FedHyper: a universal and robust learning rate scheduler for federated learning with
/// hypergradient descent", ICLR 2024: learning rates grow while updates agree with the last ones, and fall where they do not. Inner
/// products are not free of scale: another factor on the loss moves rates differently.
/// </summary>
internal sealed class FedHyper(OptionValues options, double eta) : HyperServer<ModelMessage>(options, eta)
{
    public const double Lowest = 0.001;
    public const double Highest = 0.1;

    public static AlgorithmEntry Entry { get; } = new(
        "fedhyper", "FedHyper", "Wang et al., ICLR 2024", AlgorithmKind.Federated, CompressionUse.Optional,
        [
            Option.Choice(
                "variant", "global", "Which learning rates are adapted.",
                "global", "global_momentum", "server_local", "client_local", "full"),
            Option.Choice(
                "form", "released",
                "Whether the bounds and update rules follow the authors' released code or the paper.", "released", "paper"),
            Bound("gamma_alpha", 3, "Bound γ_α on the server learning rate. Ignored with form: released."),
            Bound("gamma_beta", 10, "Bound γ_β on the client learning rates. Ignored with form: released."),
            Option.Decay("momentum", 0.9, "Server momentum of the variants global_momentum and full."),
            Option.Weighting("uniform"),
        ],
        Create)
    {
        TakesOptimizer = true,
        RateColumn = "alpha",
        Objective = GlobalObjective.ByWeighting,
        Implementation = typeof(FedHyper),
        PaperTitles = ["FedHyper: a universal and robust learning rate scheduler for federated learning with hypergradient descent"],
        Description = "FedHyper adapts learning rates during training by hypergradient descent. A learning rate grows while successive "
            + "updates point in the same direction (their inner product is positive), and shrinks otherwise. `variant` selects whether "
            + "this applies to the server learning rate α, the client learning rate, or both.",
        State = "the global model, the last mean update, its momentum, the adapted learning rates and their inner products on the server; "
            + "nothing on the clients",
        Messages = "down 4d, up 4d; down is 4d + 8 for variant server_local, and 8d + 4 for client_local and full (8d if form is paper)",
        Evidence = Evidence.PublishedCode,
        Verified = "Trajectories match the authors' code, except that `form: paper` and `variant: server_local` are compared with an "
            + "independent implementation",
        Details =
        [
            "The inner product is taken between the unscaled mean updates Δ̄, not between the scaled updates α Δ̄.",
            "`form: released` uses the fixed bounds of the authors' code, which are 0.2 to 5 for the server. The bounds of `form: paper` "
                + "have not been confirmed.",
            "The inner products are not scale-invariant: multiplying the loss by c changes the learning rate c² times as fast.",
        ],
    };

    public override ModelMessage Broadcast(HyperState state, RoundContext ctx) => new(ctx.Pack(state.X));

    public override (None State, DeltaMessage Message) Local(None state, ModelMessage down, IObjective f, LocalContext ctx) =>
        (state, new(ctx.Pack(Update(down.X.Value, ctx.LearningRate, f, ctx))));

    /// <summary>FedAvg's update at a rate that is the same for all steps.</summary>
    internal static Vector Update(Vector x, double rate, IObjective f, LocalContext ctx)
    {
        var (y, sgd) = (x.Clone(), ctx.Solver());
        sgd.Rate = rate;
        foreach (var batch in ctx.Batches(f))
        {
            if (ctx.Options is { Optimizer: null, Rates: null })
                ctx.ReportStep("local_rate", rate);
            sgd.Descend(f, y, batch);                                                   // y ← y − η g_i(y)
        }

        y.Add(-1, x);
        return y;
    }

    private static Option Bound(string name, double usual, string summary) =>
        Option.Positive(name, usual, summary) with { Min = 1, MinExclusive = false };

    private static FederatedRuntime Create(OptionValues options, RuntimeSettings settings)
    {
        var variant = options.Choice<HyperVariant>("variant");
        var (isPaper, eta) = (options.Text("form") == "paper", settings.Local.LearningRate);
        if (isPaper && variant is HyperVariant.GlobalMomentum or HyperVariant.Full)
            throw new InputException(
                $"algorithm.form: the paper does not define the variant {options.Text("variant")}; use form: released.");
        if (variant is not (HyperVariant.Global or HyperVariant.GlobalMomentum) && settings.Local.LearningRateDecay != 1)
            throw new InputException("local.learning_rate_decay: fedhyper adapts the client learning rate itself; remove this key.");
        if (variant is not (HyperVariant.Global or HyperVariant.GlobalMomentum) && settings.Local is not { Optimizer: null, Rates: null })
            throw new InputException("local: fedhyper adapts the client learning rate itself; remove optimizer and schedule.");
        if (variant == HyperVariant.ServerLocal && !isPaper && eta is < Lowest or > Highest)
        {
            throw new InputException(
                $"local.learning_rate: {eta} is out of range; form: released needs a value from {Lowest} to {Highest}.");
        }

        return variant switch
        {
            HyperVariant.Global or HyperVariant.GlobalMomentum => FederatedRuntime.Of(new FedHyper(options, eta), settings),
            HyperVariant.ServerLocal => FederatedRuntime.Of(new FedHyperServerLocal(options, eta), settings),
            _ when isPaper => FederatedRuntime.Of(new FedHyperClientPaper(options, eta), settings),
            _ => FederatedRuntime.Of(new FedHyperClientLocal(options, eta), settings),
        };
    }
}

/// <summary>FedHyper-SL: the server sends the learning rate β that all clients use.</summary>
internal sealed class FedHyperServerLocal(OptionValues options, double eta) : HyperServer<FedHyperServerLocal.Down>(options, eta)
{
    public override Down Broadcast(HyperState state, RoundContext ctx) => new(state.Beta, ctx.Pack(state.X));

    public override (None State, DeltaMessage Message) Local(None state, Down down, IObjective f, LocalContext ctx) =>
        (state, new(ctx.Pack(FedHyper.Update(down.X.Value, down.Beta, f, ctx))));

    /// <summary>The model and the clients' learning rate: 4d + 8 bytes.</summary>
    public sealed record Down(double Beta, Packet X);
}

/// <summary>FedHyper-CL as in the authors' code: a factor m on the rate, moved after every step but the first.</summary>
internal sealed class FedHyperClientLocal(OptionValues options, double eta) : HyperServer<FedHyperClientLocal.Down>(options, eta)
{
    public override Down Broadcast(HyperState state, RoundContext ctx) => new(state.D, ctx.Participants, ctx.Pack(state.X));

    public override (None State, DeltaMessage Message) Local(None state, Down down, IObjective f, LocalContext ctx)
    {
        var (x, m, last) = (down.X.Value, 1.0, down.D.Clone());
        var (y, sgd) = (x.Clone(), ctx.Solver());
        foreach (var batch in ctx.Batches(f))
        {
            var before = y.Clone();
            sgd.Rate = ctx.LearningRate * m;
            ctx.ReportStep("local_rate", sgd.Rate);
            sgd.Descend(f, y, batch);
            var u = y - before;                                                         // u_k, momentum included
            if (ctx.Steps == 1)
                continue;
            var growth = 1 + (0.1 * u.Dot(down.D) / down.Participants) + u.Dot(last);
            m = Math.Clamp(Math.Min(1.1, growth) * m, 0.1, 10);
            last.Set(u);
        }

        y.Add(-1, x);
        return (state, new(ctx.Pack(y)));
    }

    /// <summary>The model, the last mean update D and the number of participants: 8d + 4 bytes.</summary>
    public sealed record Down(Vector D, int Participants, Packet X);
}

/// <summary>FedHyper-CL as in the paper: the rate moves by inner products of gradients.</summary>
internal sealed class FedHyperClientPaper(OptionValues options, double eta) : HyperServer<FedHyperClientPaper.Down>(options, eta)
{
    public override Down Broadcast(HyperState state, RoundContext ctx) => new(state.D, ctx.Pack(state.X));

    public override (None State, DeltaMessage Message) Local(None state, Down down, IObjective f, LocalContext ctx)
    {
        var (x, rate) = (down.X.Value, ctx.LearningRate);
        var (y, sgd, beta, last) = (x.Clone(), ctx.Solver(), rate, x.ZerosLike());
        var steps = ctx.Options.StepsFor(f.SampleCount);
        foreach (var batch in ctx.Batches(f))
        {
            var g = y.Empty();
            f.Gradient(y, batch, g);
            sgd.Clip(g);
            if (ctx.Steps > 1)                                                          // β_k = β_{k−1} + ⟨g_k, g_{k−1}⟩ − ⟨g_k, D⟩/K
                beta = Math.Clamp(beta + g.Dot(last) - (g.Dot(down.D) / steps), rate / GammaBeta, rate * GammaBeta);
            last.Set(g);
            sgd.Rate = beta;
            ctx.ReportStep("local_rate", beta);
            sgd.StepUnclipped(y, g);
        }

        y.Add(-1, x);
        return (state, new(ctx.Pack(y)));
    }

    /// <summary>The model and the last mean update D: 8d bytes.</summary>
    public sealed record Down(Vector D, Packet X);
}

/// <summary>The server of FedHyper, which all variants share.</summary>
/// <param name="options">The options of the algorithm.</param>
/// <param name="eta">Local learning rate η.</param>
internal abstract class HyperServer<TDown>(OptionValues options, double eta)
    : IFederatedAlgorithm<HyperState, None, TDown, DeltaMessage, WeightedSum>, IStateReport<HyperState, None>
{
    private readonly HyperVariant _variant = options.Choice<HyperVariant>("variant");
    private readonly bool _isPaper = options.Text("form") == "paper";
    private readonly Weighting _weighting = options.Choice<Weighting>("weighting");
    private readonly double _momentum = options.Number("momentum");
    private readonly double _gammaAlpha = options.Number("gamma_alpha");

    protected double GammaBeta { get; } = options.Number("gamma_beta");

    public HyperState Init(Problem problem) =>
        new(problem.X0, problem.X0.ZerosLike(), HasMomentum ? problem.X0.ZerosLike() : null, 1, 0, 0, eta);

    public None InitClient(Problem problem, int client) => None.Value;

    public abstract TDown Broadcast(HyperState state, RoundContext ctx);

    public abstract (None State, DeltaMessage Message) Local(None state, TDown down, IObjective f, LocalContext ctx);

    public WeightedSum Contribute(Upload<DeltaMessage> upload, RoundContext ctx) => _weighting.Part(upload, upload.Message.Delta.Value);

    public HyperState Finish(HyperState s, WeightedSum sum, RoundContext ctx)
    {
        var delta = sum.Delta / _weighting.Divisor(sum, ctx);                           // Δ̄
        if (s.M is { } m)
        {
            var inner = delta.Dot(m);
            var o = Math.Clamp(s.Alpha - 1 + inner, -0.2, 4);
            var x = s.X + Vector.Combine(1 + o, delta, _momentum * o, m);               // x ← x + (1 + o)Δ̄ + μ o M
            return s with { X = x, D = delta, M = Vector.Combine(1, delta, _momentum, m), Alpha = 1 + o, Inner = inner };
        }

        var product = _variant == HyperVariant.ClientLocal ? 0 : delta.Dot(s.D);
        var (low, high) = _isPaper ? (1 / _gammaAlpha, _gammaAlpha) : (0.2, 5);
        var alpha = _variant == HyperVariant.Global ? Math.Clamp(s.Alpha + product, low, high) : 1;
        var (total, beta) = (s.Total, s.Beta);
        if (_variant == HyperVariant.ServerLocal)
        {
            total += product;
            beta = _isPaper
                ? Math.Clamp(beta + product, eta / GammaBeta, eta * GammaBeta)
                : Math.Clamp(eta * (1 + total), FedHyper.Lowest, FedHyper.Highest);
        }

        return new(Vector.Combine(1, s.X, alpha, delta), delta, null, alpha, product, total, beta); // x ← x + α Δ̄
    }

    public Vector Model(HyperState state) => state.X;

    public IEnumerable<StateValue> Report(HyperState state, RoundContext ctx) =>
        [StateValue.Of("alpha", state.Alpha), StateValue.Of("inner_product", state.Inner)];

    private bool HasMomentum => _variant is HyperVariant.GlobalMomentum or HyperVariant.Full;
}

/// <summary>
/// Server state: model x, last mean update D = Δ̄ and its momentum M, each of shape (d); the server's rate α, the last inner product, their
/// sum, and the clients' rate β.
/// </summary>
internal sealed record HyperState(Vector X, Vector D, Vector? M, double Alpha, double Inner, double Total, double Beta);

namespace Starling.Algorithms.Federated;

/// <summary>
/// FedOpt with any optimiser: Reddi, Charles, Zaheer, Garrett, Rush, Konečný, Kumar, McMahan, "Adaptive federated optimization", ICLR 2021,
/// Algorithm 1: the server takes −Δ̄ for a gradient.
/// </summary>
/// <param name="optimizer">ServerOpt.</param>
/// <param name="rate">Server learning rate η_g over the rounds.</param>
/// <param name="weighting">How p_i is formed.</param>
internal sealed class ServerOptimizer(Optimizer optimizer, RateSchedule rate, Weighting weighting)
    : IFederatedAlgorithm<ServerOptimizer.Server, None, ModelMessage, DeltaMessage, WeightedSum>, IStateReport<ServerOptimizer.Server, None>
{
    public static AlgorithmEntry Entry { get; } = new(
        "fedopt", "FedOpt", "Reddi et al., ICLR 2021", AlgorithmKind.Federated, CompressionUse.Optional,
        [
            Option.Positive("server_learning_rate", null, "Server learning rate η_g.") with
            {
                Required = false, DefaultText = "1 for sgd, its variants with momentum, dog and prodigy; otherwise 0.1",
            },
            Optimizer.Key with { Example = "{ kind: adam }" },
            RateSchedule.Key,
            Option.Weighting("uniform"),
        ],
        Create)
    {
        TakesOptimizer = true,
        TakesAggregation = true,
        TakesPrivacy = true,
        AddsOneVector = true,
        Objective = GlobalObjective.ByWeighting,
        Implementation = typeof(ServerOptimizer),
        PaperTitles = ["Adaptive federated optimization"],
        Description = "FedOpt is FedAvg with an optimiser of your choice on the server. The server treats the negated mean update −Δ̄ as "
            + "a gradient (the pseudo-gradient) and passes it to the optimiser.",
        State = "the global model and the optimiser state on the server; nothing on the clients",
        Messages = "down 4d, up 4d",
        Evidence = Evidence.PublishedCode,
        Verified = "Trajectories match the optimisers and learning rate schedules of `torch.optim`, and the authors' code of the "
            + "optimisers DoG, Prodigy, AdEMAMix, AdaBelief, Cautious, Grams and Lookahead",
        Details =
        [
            "The pseudo-gradient is −Δ̄. In a round without participants, the optimiser takes no step and keeps its moments, but the "
                + "schedule advances.",
            "Learning rates are computed in double precision, divided by the bias corrections, and then rounded once.",
        ],
    };

    public Server Init(Problem problem) => new(problem.X0, optimizer.Start(problem.X0));

    public None InitClient(Problem problem, int client) => None.Value;

    public ModelMessage Broadcast(Server server, RoundContext ctx) => new(ctx.Pack(server.X));

    public (None State, DeltaMessage Message) Local(None state, ModelMessage down, IObjective f, LocalContext ctx) =>
        (state, new(ctx.Pack(FedAvg.Update(down.X.Value, f, ctx))));

    public WeightedSum Contribute(Upload<DeltaMessage> upload, RoundContext ctx) => weighting.Part(upload, upload.Message.Delta.Value);

    public Server Finish(Server server, WeightedSum sum, RoundContext ctx)
    {
        var (x, state) = (server.X.Clone(), server.State.Copy());
        var g = -1 / weighting.Divisor(sum, ctx) * sum.Delta;                           // g = −Δ̄
        optimizer.Step(x, g, state, rate.Rate(ctx.Round - 1), rate.Momentum?.Invoke(ctx.Round - 1));
        return new(x, state);
    }

    public Vector Model(Server server) => server.X;

    public IEnumerable<StateValue> Report(Server server, RoundContext ctx)
    {
        yield return StateValue.Of("server_rate", rate.Rate(ctx.Round - 1));
        if (optimizer.HasMomentum)
            yield return StateValue.Of("server_momentum", rate.Momentum?.Invoke(ctx.Round - 1) ?? optimizer.Momentum);
        if (optimizer.FirstMoment(server.State) is { } m)
            yield return StateValue.Of("first_moment", m);
        if (optimizer.SecondMoment(server.State) is { } v)
            yield return StateValue.Of("second_moment", v);
    }

    /// <summary>Whether the optimiser is SGD with some form of momentum.</summary>
    internal static bool HasSgdMomentum(OptionValues options) =>
        options.Section("optimizer")!.Text("kind") is "momentum" or "nesterov" or OptimizerRules.ServerOnly;

    /// <summary>Returns the default η_g. Optimisers that normalise their step need a smaller one.</summary>
    internal static double ChooseDefaultRate(OptionValues options) =>
        HasSgdMomentum(options) || options.Section("optimizer")!.Text("kind") is "sgd" or "dog" or "prodigy" ? 1 : 0.1;

    private static FederatedRuntime Create(OptionValues options, RuntimeSettings settings)
    {
        var (section, problem) = (options.Section("optimizer")!, settings.Problem);
        var optimizer = new Optimizer(section, problem.Layout);
        var eta = options.NumberOrNull("server_learning_rate") ?? ChooseDefaultRate(options);
        var schedule = RateSchedule.Create(options.Section("schedule")!, new(eta, problem.Rounds, optimizer.HasMomentum));
        return FederatedRuntime.Of(new ServerOptimizer(optimizer, schedule, options.Choice<Weighting>("weighting")), settings);
    }

    /// <summary>Server state: model x, shape (d), and what the optimiser keeps.</summary>
    public sealed record Server(Vector X, OptimizerState State);
}

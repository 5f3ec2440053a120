namespace Starling.Algorithms.Federated;

/// <summary>
/// DP-FedAvg, client level: McMahan, Ramage, Talwar, Zhang, "Learning differentially private recurrent language models", ICLR 2018,
/// Algorithm 1 with weights of 1: updates are clipped, and noise hides whether a client was there.
/// </summary>
/// <param name="clip">Largest norm S of an update.</param>
/// <param name="sigma">Noise multiplier σ.</param>
/// <param name="noise">Where z comes from.</param>
/// <param name="optimizer">What the server does with the mean update.</param>
/// <param name="rate">Server learning rate η_g over the rounds.</param>
internal sealed class DpFedAvg(double clip, double sigma, PrivacyNoise noise, Optimizer optimizer, RateSchedule rate)
    : IFederatedAlgorithm<ServerOptimizer.Server, None, ModelMessage, DeltaMessage, WeightedSum>
{
    public static AlgorithmEntry Entry { get; } = new(
        "dp_fedavg", "DP-FedAvg (client level)", "McMahan et al., ICLR 2018", AlgorithmKind.Federated, CompressionUse.None,
        [
            Option.Positive("clip", null, "Clipping norm S: the maximum L2 norm of an update.") with { Example = "0.5" },
            .. PrivacyOptions.All,
            Option.ServerRate(1),
            Optimizer.Key with
            {
                Required = false,
                DefaultText = "sgd",
                Section = Optimizer.Key.Section! with { DefaultKind = "sgd" },
            },
            RateSchedule.Key,
            PrivacyNoise.Key,
        ],
        Create)
    {
        ExactlyOne = PrivacyOptions.ExactlyOne,
        TakesOptimizer = true,
        NeedsRounds = true,
        HidesClients = true,
        TakesPrivacy = true,
        Objective = GlobalObjective.Clients,
        Implementation = typeof(DpFedAvg),
        PaperTitles = ["Learning differentially private recurrent language models"],
        Description = "FedAvg with client-level differential privacy. The server clips each update to the norm S, adds Gaussian noise "
            + "with standard deviation σS to the sum, and divides by the expected number of participants. The noise hides whether any one "
            + "client took part.",
        State = "the global model and the optimiser state on the server; nothing on the clients",
        Messages = "down 4d, up 4d",
        Evidence = Evidence.Independent,
        Verified = "Trajectories match an independent implementation when both read the same noise from a file",
        Details =
        [
            "The sum is divided by the expected number of participants (the sampling rate times the number of clients), so that the "
                + "actual number is not revealed.",
            "Noise is added in every round, including rounds without participants.",
            "The server clips the updates that it receives, so no client can exceed the bound. Every update has weight 1.",
        ],
    };

    public ServerOptimizer.Server Init(Problem problem) => new(problem.X0, optimizer.Start(problem.X0));

    public None InitClient(Problem problem, int client) => None.Value;

    public ModelMessage Broadcast(ServerOptimizer.Server server, RoundContext ctx) => new(ctx.Pack(server.X));

    public (None State, DeltaMessage Message) Local(None state, ModelMessage down, IObjective f, LocalContext ctx)
    {
        var delta = FedAvg.Update(down.X.Value, f, ctx);
        ctx.Report("update_norm", Math.Sqrt(delta.Dot(delta)));
        return (state, new(ctx.Pack(delta)));
    }

    // The server clips, so that no client can exceed S.
    public WeightedSum Contribute(Upload<DeltaMessage> upload, RoundContext ctx)
    {
        var delta = upload.Message.Delta.Value;
        return new(Clipping.Factor(delta, clip) * delta, 1);                            // Δ_i min(1, S/‖Δ_i‖)
    }

    public ServerOptimizer.Server Finish(ServerOptimizer.Server server, WeightedSum sum, RoundContext ctx)
    {
        var (x, state, g) = (server.X.Clone(), server.State.Copy(), sum.Delta.Clone());
        g.Add(sigma * clip, noise.Next(x, ctx.Round - 1, ctx.Key.Stream(Purpose.Privacy)));
        g.Scale(-1 / (ctx.Problem.SamplingRate * ctx.Clients ?? sum.Weight));           // −(Σ Δ_i min(1, S/‖Δ_i‖) + σSz)/(qN)
        optimizer.Step(x, g, state, rate.Rate(ctx.Round - 1), rate.Momentum?.Invoke(ctx.Round - 1));
        return new(x, state);
    }

    // That nobody was there must not show either.
    public ServerOptimizer.Server FinishEmpty(ServerOptimizer.Server server, RoundContext ctx) =>
        ctx.Problem.SamplingRate is null ? server : Finish(server, new(server.X.ZerosLike(), 0), ctx);

    public Vector Model(ServerOptimizer.Server server) => server.X;

    private static FederatedRuntime Create(OptionValues options, RuntimeSettings settings)
    {
        var (problem, optimizer) = (settings.Problem, new Optimizer(options.Section("optimizer")!, settings.Problem.Layout));
        var eta = options.Number("server_learning_rate");
        var rate = RateSchedule.Create(options.Section("schedule")!, new(eta, problem.Rounds, optimizer.HasMomentum));
        var noise = problem.HasRealClients ? PrivacyNoise.Secret : new(options["noise"] as float[]);
        return FederatedRuntime.Of(
            new DpFedAvg(options.Number("clip"), options.Number("noise_multiplier"), noise, optimizer, rate), settings);
    }
}

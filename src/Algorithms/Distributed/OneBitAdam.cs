namespace Starling.Algorithms.Distributed;

/// <summary>
/// 1-bit Adam: Tang, Gan, Awan, Rajbhandari, Li, Lian, Liu, Zhang, He, "1-bit Adam: communication efficient large-scale training with
/// Adam's convergence speed", ICML 2021, Algorithm 1. After T_w warm-up steps of uncompressed Adam, the second moment v is frozen and
/// momenta are exchanged as signs, with error feedback on the workers (e_i) and on the server (s). Every worker keeps its own x, m and v
/// and replays the server's last step. For this, the server broadcasts x₀ in round 1, mean gradients during warm-up, and compressed momenta
/// afterwards.
/// </summary>
/// <param name="rule">Adam's hyperparameters β₁, β₂ and ε. Bias correction applies only during warm-up.</param>
/// <param name="options">The warm-up length T_w, the compression layout and the frozen mask.</param>
internal sealed class OneBitAdam(AdamRule rule, OneBitOptions options)
    : IFederatedAlgorithm<OneBitAdam.Server, OneBitAdam.Worker, OneBitAdam.Message, OneBitAdam.Message, OneBitAdam.Part>
{
    private readonly SharedReplay _replay = new();

    private string Advice => $"It usually helps to increase algorithm.warmup_rounds, or to use a larger algorithm.epsilon{EpsilonHint}."
        + (options.Mask is null ? " If some inputs are always 0, set algorithm.frozen_mask: zero_inputs." : "");

    private string EpsilonHint => rule.Epsilon < 1e-3 ? " such as 1e-3, which ReLU networks need" : "";

    public Server Init(Problem problem)
    {
        _ = options.Mask?.For(problem);
        var segments = Layout(problem).Server.Length;
        return new(AdamState.Start(problem.X0), null, problem.X0.ZerosLike(), new float[segments], new float[segments]);
    }

    public Worker InitClient(Problem problem, int client) =>
        new(AdamState.Start(problem.X0), problem.X0.ZerosLike(), new float[Layout(problem).Worker.Length]);

    public Message Broadcast(Server server, RoundContext ctx) => new(
        ctx.Round == 1 ? Packet.Dense(server.Adam.X)
        : server.G is { } g ? Packet.Dense(g)
        : new(server.Adam.M, new OneBitEncoding(Layout(ctx.Problem).Server, server.Scales)));

    public (Worker State, Message Message) Local(Worker state, Message down, IObjective f, LocalContext ctx)
    {
        // Afterwards, x, m and v equal the server's.
        var adam = _replay.Run(state.Adam, down.Step, ctx.Round, () => Follow(state.Adam, down.Step, ctx));
        var g = ctx.LossGradient(f, adam.X);
        if (ctx.Round <= options.WarmupRounds)
            return (state with { Adam = adam }, new(Packet.Dense(g)));
        var segments = Layout(ctx.Problem).Worker;
        var error = new Padded(state.E, state.PaddingE);
        var p = OneBit.Sum((rule.Beta1, adam.M), (1 - rule.Beta1, g), error, segments); // p = β₁ m + (1 − β₁) g_i + e_i
        var (sent, e) = OneBit.Pack(p, segments);                                       // m̂_i = C(p), e_i ← p − m̂_i
        UploadMetrics.LogNorm(UploadMetrics.Error, e.Value);
        return (new(adam, e.Value, e.Padding), new(sent));
    }

    public Part Contribute(Upload<Message> upload, RoundContext ctx)
    {
        if (ctx.Round <= options.WarmupRounds)
            return new(upload.Message.Step.Open(DenseEncoding.Instance, ctx.Problem.X0).Value, []);
        var segments = Layout(ctx.Problem).Worker;
        var padding = new float[segments.Length];
        var sent = upload.Message.Step.Open(new OneBitEncoding(segments, padding), ctx.Problem.X0);
        return new(sent.Value, [.. padding.Select(value => (double)value)]);
    }

    public Server Finish(Server server, Part sum, RoundContext ctx)
    {
        var mean = sum.Value / ctx.Participants;
        if (ctx.Round <= options.WarmupRounds)
            return server with { Adam = rule.Step(server.Adam, mean, ctx.Local, ctx.Round), G = mean };
        var segments = Layout(ctx.Problem).Server;
        var padding = segments.Select((segment, i) => (float)(sum.Padding[segment.Tensor] / ctx.Participants) + server.PaddingS[i]);
        var a = new Padded(mean + server.S, [.. padding]);                          // a = mean m̂_i + s
        var sent = OneBit.Compress(a, segments);                                    // C(a), broadcast
        var s = OneBit.TakeError(a, sent, segments);                                // s ← a − C(a)
        var adam = rule.FrozenStep(server.Adam, Masked(sent.Value, ctx.Problem), ctx.Local, ctx.Round);
        return new(adam, null, s.Value, s.Padding, sent.Padding);
    }

    public Vector Model(Server server) => server.Adam.X;

    public string? Remedy(int round) => round <= options.WarmupRounds
        ? null
        : $"The second moment v has been frozen since round {Math.Max(1, options.WarmupRounds)}, and steps are very large where it is near "
            + $"0. {Advice}";

    public string? Remark(Server server) => FrozenMoment.Runaways(server.Adam) is (var count and > 0, var largest)
        ? $"The result is unreliable: {count} weights exceed {FrozenMoment.Large} (the largest is {largest}) because their second moment v "
            + $"was near 0 when it was frozen. {Advice}"
        : null;

    // Replays the step that the server took in the previous round.
    private AdamState Follow(AdamState adam, Packet step, LocalContext ctx)
    {
        if (ctx.Round <= options.WarmupRounds + 1)
        {
            var dense = step.Open(DenseEncoding.Instance, adam.X).Value;
            return ctx.Round == 1 ? adam with { X = dense } : rule.Step(adam, dense, ctx.Options, ctx.Round - 1);
        }

        var segments = Layout(ctx.Problem).Server;
        var m = step.Open(new OneBitEncoding(segments, new float[segments.Length]), adam.X).Value;
        return rule.FrozenStep(adam, Masked(m, ctx.Problem), ctx.Options, ctx.Round - 1);
    }

    private Vector Masked(Vector m, Problem problem) => options.Mask is { } mask ? m * mask.For(problem) : m;

    private OneBitLayout Layout(Problem problem) => OneBitLayout.From(problem.Layout, problem.Clients, options);

    /// <summary>
    /// Server state: Adam's x, m and v; the mean gradient g of the latest warm-up step; the compression error s and its padding; and the
    /// scales of the latest compressed momentum.
    /// </summary>
    public sealed record Server(AdamState Adam, Vector? G, Vector S, float[] PaddingS, float[] Scales);

    /// <summary>Worker state, 16d bytes: Adam's x, m and v, and the compression error e_i with its padding.</summary>
    public sealed record Worker(AdamState Adam, Vector E, float[] PaddingE);

    /// <summary>A dense vector of 4d bytes, or a compressed vector of ⌈d/8⌉ bytes plus 4 bytes per scale.</summary>
    public sealed record Message(Packet Step);

    /// <summary>The sum of the workers' vectors, and the sum of their padding values per tensor.</summary>
    public sealed record Part(Vector Value, double[] Padding);

    public static AlgorithmEntry Entry { get; } = new(
        "onebit_adam", "1-bit Adam", "Tang et al., ICML 2021", AlgorithmKind.OneStep, CompressionUse.None,
        [
            .. AdamRule.Options.Select(option => option.Name == "epsilon" ? option with { Default = 1e-4 } : option),
            Option.Count(
                "warmup_rounds", null,
                "Number T_w of uncompressed warm-up steps before the second moment v is frozen. 15 to 25 % of all rounds is typical.") with
            {
                Min = 0, Example = "200",
            },
            Option.Choice(
                "tensors", "flat", "Whether the model is compressed as one flat vector or tensor by tensor.", "flat", "per_tensor"),
            Option.Choice(
                "server_chunks", "1",
                "Number of chunks, each with its own scale, in the server's compression. The word workers selects one chunk per client.",
                "1", "workers"),
            Option.Choice("padding", "none", "Whether vectors are padded before compression, as in DeepSpeed.", "none", "deepspeed"),
            new(
                "frozen_mask",
                OptionKind.WordOrFile,
                "Parameters whose momentum is held at 0 after warm-up. zero_inputs selects the first-layer weights of inputs that are 0 "
                    + "in every sample. In a mask file, 1 keeps an entry and 0 freezes it.")
            {
                Default = "none", Words = ["none", "zero_inputs"], Surveying = "zero_inputs", Format = FileFormat.Mask,
            },
        ],
        (o, s) => FederatedRuntime.Of(new OneBitAdam(AdamRule.From(o), OneBitOptions.From(o)), s, opensOwnPackets: true))
    {
        NeedsFullParticipation = true,
        NeedsRounds = true,
        DecouplesDecay = true,
        WarmUpOption = "warmup_rounds",
        Traits = [Trait.SecureSum.RuledOut("compresses updates")],
        AllReduce = new(o => o.Integer("warmup_rounds"), CompressedAllReduce.CreateSteps),
        Objective = GlobalObjective.Clients,
        Implementation = typeof(OneBitAdam),
        PaperTitles = ["1-bit Adam: communication efficient large-scale training with Adam's convergence speed"],
        Description = "1-bit Adam runs uncompressed Adam for T_w warm-up rounds and then freezes the second moment v. After that, clients "
            + "and server exchange the momentum as one sign bit per parameter plus a scale, with error feedback in both directions. Every "
            + "client keeps a copy of Adam's state and replays the server's steps, so the model itself is sent only once.",
        State = "the model, Adam's moments and the compression error on the server and on each client; the server also keeps its last "
            + "mean gradient and its last scales",
        Messages = "4d each way during warm-up (down for one more round); then ⌈d/8⌉ for the signs plus 4 per scale each way",
        Evidence = Evidence.PublishedCode | Evidence.Independent,
        Verified = "Trajectories match the authors' code (DeepSpeed) with `tensors: per_tensor`, `server_chunks: workers` and `padding: "
            + "deepspeed`, including a run with `frozen_mask`. With the default of one flat vector and one chunk, they match an "
            + "independent implementation",
        Details =
        [
            "To compress a vector u of length d, the compressor sends its signs, counting 0 as positive, and the scale ‖u‖₂/√d. The norm "
                + "of the compression error can exceed the norm of u.",
            "The server sends the initial model in round 1, the mean gradients until round T_w + 1, and compressed momenta after that.",
            "An upload has one scale, and a download has one per chunk. With `tensors: per_tensor`, each tensor has its own signs and "
                + "scales.",
            "`warmup_rounds` counts the uncompressed rounds. DeepSpeed's `freeze_step` equals `warmup_rounds` + 1.",
            "Parameters whose gradient is always 0 keep v = 0, and compression noise leaks into them. Use `frozen_mask` to prevent this.",
            "The default of `epsilon` is larger than the paper's. The weights of a ReLU unit that is inactive during the warm-up also keep "
                + "v = 0, so they take steps of γm/ε afterwards. For the paper's value, set `epsilon: 1e-8`.",
        ],
    };
}

namespace Starling.Algorithms.Distributed;

/// <summary>
/// ZeRO-3 (Rajbhandari et al., SC 2020), ZeRO++ (Wang et al., 2023) and its three-level layout (Xu et al., 2025). The server only stands
/// in for the workers' collectives: bytes and simulated time are those of <see cref="ZeroLayout.Exchange"/>.
/// </summary>
/// <param name="layout">How weights and gradients are sharded and rounded.</param>
/// <param name="optimizer">The optimiser.</param>
/// <param name="microBatches">Number K of micro-batches per step of the optimiser.</param>
internal sealed class Zero(ZeroLayout layout, Optimizer optimizer, int microBatches)
    : IFederatedAlgorithm<Zero.Server, None, ModelMessage, Zero.Up, Gathered>, IKeepsUploads
{
    private const string NeedsSteps = "zero needs the same number of micro-batches on every worker; use local.steps";

    public static AlgorithmEntry Entry { get; } = new(
        "zero", "ZeRO-3 and ZeRO++", "Wang et al., 2023; Xu et al., 2025", AlgorithmKind.Federated, CompressionUse.None,
        [
            Option.Count("node_size", null, "Number n of consecutive workers that form a node.") with { Example = "2" },
            Option.Choice(
                "partition", "all",
                "Where the weights are kept: sharded across all workers (all), with a second copy in each node (secondary), or with "
                    + "a copy in each group of `weight_group` workers (levels).",
                "all", "secondary", "levels"),
            Option.Count("weight_group", 2, "Number w of workers that share a copy of the weights with `partition: levels`."),
            Option.Count("weight_bits", 16, "Bits per weight in a message: 32, 16 (bfloat16) or 8.", min: 8) with { Max = 32 },
            Option.Count("gradient_bits", 16, "Bits per gradient element in a message: 32, 16, 8 or 4.", min: 4) with { Max = 32 },
            Option.Count("block", 1024, "Number of values that share a scale at 8 or 4 bits."),
            Optimizer.SgdByDefault,
        ],
        (o, s) => FederatedRuntime.Of(
            new Zero(ZeroLayout.From(o, s.Problem), new(o.Section("optimizer")!, s.Problem.Layout), StepsOf(s.Local)), s))
    {
        NeedsFullParticipation = true,
        NeedsRounds = true,
        HasOwnSteps = true,
        ExchangeOf = (o, problem, steps) => ZeroLayout.From(o, problem).Exchange(steps),
        Traits = [Trait.SecureSum.RuledOut("rounds individual gradients, and has no server")],
        Validate = Validate,
        Objective = GlobalObjective.Clients,
        Implementation = typeof(Zero),
        PaperTitles =
        [
            "ZeRO++: extremely efficient collective communication for giant model training",
            "Scaling large language model training on Frontier with low-bandwidth partitioning",
        ],
        Description = "Sharded data-parallel training across nodes of several workers. A round is one step of the optimiser on "
            + "`local.steps` micro-batches per worker. The defaults give ZeRO-3, and `partition: secondary`, `weight_bits: 8` and "
            + "`gradient_bits: 4` give ZeRO++.",
        State = "the float32 model and the optimiser state; nothing else on the workers",
        Messages = "between workers only; a shard of m values at b bits takes ⌈mb/8⌉ bytes, plus 4 per block at 8 or 4 bits",
        Evidence = Evidence.Independent | Evidence.Identity,
        Verified = "Trajectories, bytes and simulated times match an independent implementation, whose quantizer equals the one in "
            + "DeepSpeed's tests. Identity: with 32 bits and one micro-batch, it equals `fedopt` with one local step of rate 1. The "
            + "messages of `levels` have not been compared with the paper's text or with code by its authors",
        Details =
        [
            "Weights and gradients are really rounded, without error feedback. Gradients are taken at the rounded weights, and the "
                + "float32 weights are evaluated and saved. The learning rate is `local.learning_rate`.",
            "`bytes_up` and `bytes_down` count all messages between workers, and `bytes_between_nodes` counts those that leave a node. "
                + "The buffers of a Python module, such as BatchNorm statistics, are not counted.",
            "To simulate time, list one entry of `network.sites` per node, or use `network.kind: edges`. Communication does not "
                + "overlap with computation, and the memory that sharding saves is not simulated.",
            "DeepSpeed differs in four ways: it forms blocks per tensor, does not round the gradients of one-dimensional tensors, "
                + "rounds the weights again for the backward pass, and divides the quantized sum only by the number of nodes.",
            "[The example](../../../examples/zero/README.md) measures traffic, accuracy and time on a slow and a fast network.",
        ],
    };

    public int VectorsOfUpload => microBatches;

    public Server Init(Problem problem) => new(problem.X0, optimizer.Start(problem.X0));

    public None InitClient(Problem problem, int client) => None.Value;

    public ModelMessage Broadcast(Server server, RoundContext ctx) => new(ctx.Pack(Q(server.X, layout.WeightBits)));    // ŵ = Q(x)

    public (None State, Up Message) Local(None state, ModelMessage down, IObjective f, LocalContext ctx)
    {
        var (w, solver) = (down.X.Value, ctx.Solver());
        Vector[] gradients = [.. Enumerable.Range(0, microBatches).Select(_ => w.ZerosLike())];
        foreach (var batch in ctx.Batches(f))
        {
            var g = gradients[ctx.Steps - 1];
            f.Gradient(w, batch, g);                                        // g_ik = ∇f_i(ŵ)
            solver.Clip(g);
            g.Set(Q(g, layout.GradientBits));
        }

        return (state, new(new([.. gradients.Select(_ => ctx.Client)], gradients)));
    }

    public Gathered Contribute(Upload<Up> upload, RoundContext ctx) => upload.Message.Gradients;

    public Server Finish(Server server, Gathered sum, RoundContext ctx)
    {
        var (x, state, total) = (server.X.Clone(), server.State.Copy(), server.X.ZerosLike());
        foreach (var node in sum.Vectors.Chunk(layout.NodeSize * microBatches))
            AddNode(node, total);
        optimizer.Step(x, total / sum.Vectors.Length, state, ctx.LearningRate, momentum: null);     // x ← optimizer(x, G/(NK))
        return new(x, state);
    }

    public Vector Model(Server server) => server.X;

    private static int StepsOf(LocalOptions local) => local.Steps ?? throw new InputException($"local.epochs: {NeedsSteps}.");

    private static void Validate(Validation v)
    {
        var n = v.Integer("algorithm.node_size");
        if (n > 0 && v.Clients % n > 0)
            v.Reject("algorithm.node_size", ZeroLayout.Uneven(v.Clients!.Value, n.Value));
        if (v.Get<string>("algorithm.partition") == "levels" && v.Integer("algorithm.weight_group") is > 0 and var w && n % w > 0)
            v.Reject("algorithm.weight_group", $"groups of {w} do not fill a node of {n} workers; use a divisor of {n}");
        if (v.Integer("algorithm.weight_bits") is { } weight and not (32 or 16 or 8))
            v.Reject("algorithm.weight_bits", $"{weight} is not allowed; use 32, 16 or 8");
        if (v.Integer("algorithm.gradient_bits") is { } gradient and not (32 or 16 or 8 or 4))
            v.Reject("algorithm.gradient_bits", $"{gradient} is not allowed; use 32, 16, 8 or 4");
        v.Forbid(NeedsSteps, "local.epochs");
        v.Forbid("the workers of zero communicate without a server; remove this key", "network.server.up", "network.server.down");
        v.Forbid("zero supports only simulated clients; remove this key", v.ExternalKey);
    }

    // Adds a node's share of G. Its rounded gradients are ordered by worker, and then by micro-batch.
    private void AddNode(Vector[] gradients, Vector total)
    {
        using var scope = new VectorScope();
        var isLevels = layout.Partition == ZeroPartition.Levels;
        var roundsAgain = !isLevels && layout is { QuantizesGradients: true, Nodes: > 1 };
        var node = total.ZerosLike();
        for (var k = 0; k < microBatches; k++)
        {
            var u = gradients[k].Clone();                                   // u_sk = Σ_i Q(g_ik)
            for (var place = k + microBatches; place < gradients.Length; place += microBatches)
                u.Add(gradients[place]);
            node.Add(roundsAgain ? Q(u, layout.GradientBits) : u);
        }

        total.Add(isLevels ? Q(node, layout.WideBits) : node);
    }

    private Vector Q(Vector v, int bits) => layout.Shards.Round(v, bits);

    /// <summary>The model x, shape (d), and the optimiser state.</summary>
    public sealed record Server(Vector X, OptimizerState State);

    /// <summary>A worker's K rounded gradients, each of shape (d).</summary>
    public sealed record Up(Gathered Gradients);
}

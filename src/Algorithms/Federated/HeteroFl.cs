namespace Starling.Algorithms.Federated;

/// <summary>
/// HeteroFL (Diao, Ding, Tarokh, ICLR 2021) and FedRolex (Alam, Liu, Yan, Zhang, NeurIPS 2022). Each client trains a sub-model of its own
/// width, and each parameter moves by the mean update of the participants that hold it.
/// </summary>
/// <param name="problem">The model, and the sub-model of each client.</param>
/// <param name="weighting">How the weights w_i are chosen.</param>
/// <param name="scales">Whether hidden layers divide their output by r during training.</param>
/// <param name="rolls">Whether the window of units moves by one in every round, as in FedRolex.</param>
internal sealed class HeteroFl(Problem problem, Weighting weighting, bool scales, bool rolls)
    : IFederatedAlgorithm<ModelState, None, ModelMessage, DeltaMessage, HeteroFl.Sum>, IPerClientBroadcast<ModelMessage>
{
    private static readonly string[] _models = ["mlp", "cnn", "lenet5"];

    public static AlgorithmEntry Entry { get; } = Create("heterofl", "HeteroFL", "Diao et al., ICLR 2021", rolls: false) with
    {
        PaperTitles = ["HeteroFL: computation and communication efficient federated learning for heterogeneous clients"],
        Description = "In HeteroFL, weak clients train a narrower sub-model that consists of the first units of each hidden layer. Each "
            + "parameter of the global model moves by the weighted mean of the updates of the participants that hold it.",
        Evidence = Evidence.Identity | Evidence.Algebra,
        Verified = "Identity: with `widths: [1]` it is FedAvg. Algebra: a round that is written out step by step. It shares its code "
            + "with `fedrolex`, whose trajectory matches an independent implementation",
        Details =
        [
            .. SharedDetails,
            "Units beyond the largest width in use are never trained. They keep their initial values, and remain part of the evaluated "
                + "model.",
            "The authors also use static batch normalisation and mask the classes that a client lacks. Neither is implemented. For their "
                + "gradient clipping, set `local.clip_norm`.",
            "[The example](../../../examples/sub-models/README.md) measures the saving in time and bytes.",
        ],
    };

    public static AlgorithmEntry Rolex { get; } = Create("fedrolex", "FedRolex", "Alam et al., NeurIPS 2022", rolls: true) with
    {
        PaperTitles = ["FedRolex: model-heterogeneous federated learning with rolling sub-model extraction"],
        Description = "FedRolex is HeteroFL with a rolling window: the units of a sub-model move by one in every round. The whole global "
            + "model is therefore trained even if no client can hold it.",
        Evidence = Evidence.Independent,
        Verified = "Trajectories match an independent implementation, whose windows equal those of the authors' code",
        Details =
        [
            "In round t, unit j of a sub-model is unit (j − t + 1) mod H of the full layer.",
            .. SharedDetails,
            "The authors' code weights some tensors by the order of the participants. Starling weights all tensors alike.",
            "The paper reports higher accuracy than HeteroFL. On the digits, this advantage does not appear: see "
                + "[the example](../../../examples/sub-models/README.md).",
        ],
    };

    private static string[] SharedDetails =>
    [
        "Of L widths, client i gets entry i mod L. With `data.groups`, or the partition `pathological` or `feature-noise`, a client's data "
            + "also follows from i, so the clients are first shuffled by the seed. A list with one entry per client keeps its order.",
        "The model must be `mlp`, `cnn` or `lenet5`. A client of width r keeps ⌈rH⌉ of the H units or channels of each hidden layer, "
            + "and all inputs and outputs. The column `width` of clients.csv lists each client's r.",
        "A sub-model is a smaller network, so it also takes less real time. In simulated time, a client's work is multiplied by c(r), "
            + "its sub-model's share of the multiplications in a forward pass. `devices.overhead` is not scaled.",
        "A parameter that no participant holds is unchanged. The full model is evaluated, without scaling.",
        "`scale` enlarges the gradients of narrow clients, so combine it with `local.clip_norm`.",
        "Asynchronous schedules, `schedule.late: use`, `local.optimizer` and `local.adversarial` are rejected.",
        SeveralModels.Rejected,
    ];

    private SubModels SubModels =>
        problem.SubModels ?? throw new InputException("algorithm.name: this problem has no sub-models; load it from an experiment.");

    public ModelState Init(Problem problem) => new(problem.X0);

    public None InitClient(Problem problem, int client) => None.Value;

    // The units are rotated here, so that every sub-model is the leading block of the broadcast.
    public ModelMessage Broadcast(ModelState server, RoundContext ctx) =>
        new(Packet.Dense(Window(problem.Layout, ctx.Round).Cut(server.X)));

    public ModelMessage For(ModelMessage all, int client) =>
        new(Packet.Dense(new UnitWindow(problem.Layout, SubModels[client].Layout, shift: 0).Cut(Open(all.X, problem.Layout))));

    public (None State, DeltaMessage Message) Local(None state, ModelMessage down, IObjective f, LocalContext ctx)
    {
        var (r, layout, _) = SubModels[ctx.Client];
        var delta = FedAvg.Update(Open(down.X, layout), f.Narrow(r, scales ? 1 / r : 1), ctx);     // Δ_i, shape (d_r)
        return (state, new(Packet.Dense(delta)));
    }

    public Sum Contribute(Upload<DeltaMessage> upload, RoundContext ctx)
    {
        var layout = SubModels[upload.Client].Layout;
        var (delta, w) = weighting.Part(upload, Open(upload.Message.Delta, layout));
        var window = Window(layout, upload.SentRound);
        return new(window.Pad(delta), window.Pad(delta.Affine(0, w)));
    }

    // Weights are at least 1, so the divisor changes only where nobody holds a parameter and the sum is 0.
    public ModelState Finish(ModelState server, Sum sum, RoundContext ctx) =>
        new(server.X + (sum.Delta / Vector.Max(sum.Weights, sum.Weights.Affine(0, 1))));           // x_j ← x_j + Σ w_i Δ_ij / Σ w_i

    public Vector Model(ModelState server) => server.X;

    private static AlgorithmEntry Create(string name, string title, string paper, bool rolls) => new(
        name, title, paper, AlgorithmKind.Federated, CompressionUse.None,
        [
            new("widths", OptionKind.Numbers, "Ratios r of the hidden units that clients keep. Clients get the entries in turn.")
            {
                Required = true, Min = 0, MinExclusive = true, Max = 1, Example = "[1, 0.5]",
            },
            Option.Time(
                "budget", null,
                "Time per sample. If set, each client gets the largest of the widths with which its device stays within this time, or "
                + "else the smallest.") with { Required = false, MinExclusive = true, DefaultText = "none" },
            Option.Flag("scale", false, "Whether the output of each hidden layer is divided by r during training."),
            SeveralModels.Weighting,
        ],
        (o, s) => FederatedRuntime.Of(
            new HeteroFl(s.Problem, o.Choice<Weighting>("weighting"), o.Flag("scale"), rolls), s, opensOwnPackets: true))
    {
        TrainsSubModels = true,
        NeedsRounds = true,
        Traits = SeveralModels.Traits,
        Validate = Validate,
        Objective = GlobalObjective.ByWeighting,
        Implementation = typeof(HeteroFl),
        State = "the global model on the server; nothing on the clients",
        Messages = "down 4d_r, up 4d_r for a sub-model with d_r parameters",
    };

    private static void Validate(Validation v)
    {
        var name = v.Algorithm!.Name;
        SeveralModels.Validate(v);
        if (v.Get<string>("model.kind") is { } model && !_models.Contains(model))
            v.Reject("model.kind", $"{name} cannot make {model} narrower; use one of {string.Join(", ", _models)}");
        if (!v.IsSet("devices") || v.Lists(Trait.MessageTimes, ClaimKind.RulesOut))
        {
            v.Forbid(
                "needs each client's time per sample; set devices to a kind other than durations, such as "
                + "{ kind: log-normal, per_sample: 1ms }, or remove this key",
                "algorithm.budget");
        }

        v.Forbid($"{name} does not generate adversarial examples for sub-models; remove this key", "local.adversarial");
        v.Forbid($"{name} aggregates only the updates of the current round; use discard", "schedule.late");
    }

    private UnitWindow Window(ParameterLayout layout, int round) => new(problem.Layout, layout, rolls ? round - 1 : 0);

    private Vector Open(Packet packet, ParameterLayout layout) =>
        packet.Open(DenseEncoding.Instance, problem.X0.Slice(0, layout.Dim)).Value;

    /// <summary>For each parameter, Σ w_i Δ_i and Σ w_i over the participants that hold it, shape (d) each.</summary>
    public sealed record Sum(Vector Delta, Vector Weights);
}

namespace Starling.Algorithms.Federated;

/// <summary>
/// FedNTD: Lee, Jeong, Shin, Bae, Yun, "Preservation of the global knowledge by not-true distillation in federated learning", NeurIPS 2022:
/// clients keep to what the model received says of the wrong classes of their samples.
/// </summary>
/// <param name="beta">Weight β of the distillation.</param>
/// <param name="tau">Its temperature τ.</param>
/// <param name="weighting">How p_i is formed.</param>
internal sealed class FedNtd(double beta, double tau, Weighting weighting) : AveragingServer<None>(weighting)
{
    public static AlgorithmEntry Entry { get; } = new(
        "fedntd", "FedNTD", "Lee et al., NeurIPS 2022", AlgorithmKind.Federated, CompressionUse.Optional,
        [
            Option.NonNegative("beta", 1, "Weight β of the distillation loss."),
            Option.Positive("temperature", 1, "Softmax temperature τ, by which the logits are divided."),
            Option.Weighting("samples"),
        ],
        (o, s) => FederatedRuntime.Of(new FedNtd(o.Number("beta"), o.Number("temperature"), o.Choice<Weighting>("weighting")), s))
    {
        NeedsLayer = Layer.Outputs,
        TakesHierarchy = true,
        Objective = GlobalObjective.ByWeighting,
        Implementation = typeof(FedNtd),
        PaperTitles = ["Preservation of the global knowledge by not-true distillation in federated learning"],
        Description = "FedNTD (not-true distillation) keeps clients from forgetting what the global model has learned. Each client adds a "
            + "distillation loss that keeps its predictions for the wrong classes of a sample close to those of the global model. The "
            + "server aggregates as in FedAvg.",
        State = "the global model on the server; nothing on the clients",
        Messages = "down 4d, up 4d",
        Evidence = Evidence.Independent | Evidence.Identity,
        Verified = "Trajectories match an independent implementation, which was compared with the loss function of the authors' code. "
            + "Identity: with `beta: 0`, it equals FedAvg",
        Details =
        [
            "FedNTD requires `model.loss: cross_entropy`. With two classes there is only one not-true class and nothing to distil, so it "
                + "reduces to FedAvg.",
            "The received model is evaluated once per sample and round or, with `data.augment`, on every image of every step. Simulated "
                + "time does not include this work.",
        ],
    };

    public override None InitClient(Problem problem, int client) => None.Value;

    public override (None State, DeltaMessage Message) Local(None state, ModelMessage down, IObjective f, LocalContext ctx)
    {
        var (x, y, layers) = (down.X.Value, down.X.Value.Clone(), ILayers.From(f));
        var received = new FixedLayer(f, x, Layer.Outputs);
        var sgd = ctx.Solver();
        foreach (var batch in ctx.Batches(f))
        {
            var (zg, g) = (received.Read(batch), y.Empty());
            layers.Gradient(y, batch, new(Layer.Outputs, (j, label, z, into) => Distil(z, zg[j], label, into)), g);
            sgd.Step(y, g);                                             // y ← y − η ∇(cross entropy + β τ² KL(p‖q))
        }

        return (state, new(ctx.Pack(y - x)));
    }

    // into ← β τ² ∂KL(p‖q)/∂z = βτ(q − p).
    private void Distil(ReadOnlySpan<float> z, float[] zg, int label, Span<float> into)
    {
        var (p, q) = (NotTrue(zg, label), NotTrue(z, label));
        for (var c = 0; c < z.Length; c++)
            into[c] = c == label ? 0 : (float)(beta * tau * (q[c] - p[c]));
    }

    // The softmax of z/τ over all classes but the right one.
    private double[] NotTrue(ReadOnlySpan<float> z, int label)
    {
        var (shares, largest, sum) = (new double[z.Length], double.NegativeInfinity, 0.0);
        for (var c = 0; c < z.Length; c++)
            largest = c == label ? largest : Math.Max(largest, z[c]);
        for (var c = 0; c < z.Length; c++)
            sum += shares[c] = c == label ? 0 : PortableMath.Exp((z[c] - largest) / tau);
        for (var c = 0; c < z.Length; c++)
            shares[c] /= sum;
        return shares;
    }
}

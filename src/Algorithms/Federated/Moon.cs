namespace Starling.Algorithms.Federated;

/// <summary>
/// MOON: Li, He, Song, "Model-contrastive federated learning", CVPR 2021: the representation z of a sample is drawn towards z_g, that by
/// the model received, and away from z_o, that by the client's last one.
/// </summary>
/// <param name="mu">Weight μ of the contrastive loss.</param>
/// <param name="tau">Its temperature τ.</param>
/// <param name="weighting">How p_i is formed.</param>
internal sealed class Moon(double mu, double tau, Weighting weighting) : AveragingServer<Moon.Client>(weighting)
{
    public static AlgorithmEntry Entry { get; } = new(
        "moon", "MOON", "Li et al., CVPR 2021", AlgorithmKind.Federated, CompressionUse.Optional,
        [
            Option.NonNegative("mu", 1, "Weight μ of the contrastive loss."),
            Option.Positive("temperature", 0.5, "Temperature τ of the contrastive loss, by which the cosine similarities are divided."),
            Option.Weighting("samples"),
        ],
        (o, s) => FederatedRuntime.Of(new Moon(o.Number("mu"), o.Number("temperature"), o.Choice<Weighting>("weighting")), s))
    {
        Passes = 2,
        NeedsLayer = Layer.Representation,
        TakesHierarchy = true,
        Objective = GlobalObjective.ByWeighting,
        Implementation = typeof(Moon),
        PaperTitles = ["Model-contrastive federated learning"],
        Description = "MOON adds a contrastive loss to the local training of FedAvg. The loss pulls the representation of each sample "
            + "towards the one that the global model computes, and away from the one that the client's previous model computes.",
        State = "the global model on the server; the previous local model on each client",
        Messages = "down 4d, up 4d",
        Evidence = Evidence.Independent | Evidence.Identity,
        Verified = "Trajectories match an independent implementation, which was compared with the authors' code, without momentum or a "
            + "projection head. Identities: it equals FedAvg in round 1, and in all rounds with `mu: 0`",
        Details =
        [
            "The representation is the input of the last layer, so the `linear` model has none. The authors' networks end in a two-layer "
                + "projection head without a final ReLU. To reproduce their results, supply your own module that returns "
                + "`(outputs, representation)`.",
            "In a client's first round, its previous model is the initial model.",
            "The global model and the previous model are evaluated once per sample and round or, with `data.augment`, on every image of "
                + "every step. Together, these forward passes are counted as a second gradient.",
            "Training is unstable with a narrow representation and a large μ.",
        ],
    };

    public override Client InitClient(Problem problem, int client) => new(problem.X0);

    public override (Client State, DeltaMessage Message) Local(Client state, ModelMessage down, IObjective f, LocalContext ctx)
    {
        var (x, y, layers) = (down.X.Value, down.X.Value.Clone(), ILayers.From(f));
        var (received, last) = (new FixedLayer(f, x, Layer.Representation), new FixedLayer(f, state.Last, Layer.Representation));
        var sgd = ctx.Solver();
        foreach (var batch in ctx.Batches(f))
        {
            var (zg, zo, g) = (received.Read(batch), last.Read(batch), y.Empty());
            layers.Gradient(y, batch, new(Layer.Representation, (j, _, z, into) => Contrast(z, zg[j], zo[j], into)), g);
            sgd.Step(y, g);                                             // y ← y − η ∇(ℓ_sup + μ ℓ_con)
        }

        return (new(y), new(ctx.Pack(y - x)));
    }

    // into ← μ ∂ℓ_con/∂z, with ℓ_con = −log(e^{cos(z, z_g)/τ}/(e^{cos(z, z_g)/τ} + e^{cos(z, z_o)/τ})).
    private void Contrast(ReadOnlySpan<float> z, float[] zg, float[] zo, Span<float> into)
    {
        var (near, far) = (Cosine(z, zg), Cosine(z, zo));
        var factor = mu / tau * PortableMath.Sigmoid((far.Value - near.Value) / tau);
        for (var k = 0; k < z.Length; k++)
            into[k] = (float)(factor * ((far.A * zo[k]) - (near.A * zg[k]) - ((far.B - near.B) * z[k])));
    }

    // cos(z, w), whose derivative by z is A w − B z.
    private static (double Value, double A, double B) Cosine(ReadOnlySpan<float> z, ReadOnlySpan<float> w)
    {
        const double least = 1e-8;
        var square = Reductions.Dot(z, z);
        var norms = Math.Max(Math.Sqrt(square * Reductions.Dot(w, w)), least);
        var cosine = Reductions.Dot(z, w) / norms;
        return (cosine, 1 / norms, norms > least ? cosine / square : 0);
    }

    /// <summary>Client state: its model after its last round, shape (d); x₀ before the first.</summary>
    public sealed record Client(Vector Last);
}

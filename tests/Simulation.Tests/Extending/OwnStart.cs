namespace Starling.Simulation.Tests.Extending;

/// <summary>FedAvg in which a client starts from a mix of the server model x and its previous model y_i: y ← (1 − λ)x + λ y_i.</summary>
/// <param name="own">Weight λ of the client's previous model, from 0 to 1. With 0, this is FedAvg.</param>
/// <param name="weighting">How the aggregation weight p_i of each update is computed.</param>
internal sealed class OwnStart(double own, Weighting weighting)
    : IFederatedAlgorithm<ModelState, OwnStart.Client, ModelMessage, DeltaMessage, WeightedSum>
{
    public static AlgorithmEntry Entry { get; } = new(
        "own_start", "FedAvg from own models", "an example", AlgorithmKind.Federated, CompressionUse.Optional,
        [Option.Fraction("own", 0.5, "Weight λ of the client's previous model."), Option.Weighting("samples")],
        (o, s) => FederatedRuntime.Of(new OwnStart(o.Number("own"), o.Choice<Weighting>("weighting")), s))
    {
        Implementation = typeof(OwnStart),
        Messages = "down 4d, up 4d",
        Verified = "identity: FedAvg at own 0",
    };

    public ModelState Init(Problem problem) => new(problem.X0);

    public Client InitClient(Problem problem, int client) => new(null);

    public ModelMessage Broadcast(ModelState server, RoundContext ctx) => new(ctx.Pack(server.X));

    public (Client State, DeltaMessage Message) Local(Client state, ModelMessage down, IObjective f, LocalContext ctx)
    {
        var x = down.X.Value;
        var y = state.Y is { } last ? Vector.Combine(1 - own, x, own, last) : x.Clone();
        var sgd = ctx.Solver();
        foreach (var batch in ctx.Batches(f))
            sgd.Descend(f, y, batch);                                   // y ← y − η g_i(y)
        return (new(y), new(ctx.Pack(y - x)));                          // Δ_i = y − x
    }

    public WeightedSum Contribute(Upload<DeltaMessage> upload, RoundContext ctx) =>
        weighting.Part(upload, upload.Message.Delta.Value);

    public ModelState Finish(ModelState server, WeightedSum sum, RoundContext ctx) =>
        new(Vector.Combine(1, server.X, 1 / weighting.Divisor(sum, ctx), sum.Delta));  // x ← x + Σ p_i Δ_i

    public Vector Model(ModelState server) => server.X;

    /// <summary>Client state: the previous local model y_i, of shape (d), or null until the client first participates.</summary>
    public sealed record Client(Vector? Y);
}

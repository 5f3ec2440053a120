namespace Starling.Simulation.Tests.Extending;

/// <summary>FedAvg in which even clients start from the model x, and odd clients from x + λm, where m is the last server step.</summary>
/// <param name="lambda">Length λ of the look-ahead. With 0, this is FedAvg.</param>
internal sealed class LookAhead(double lambda)
    : IFederatedAlgorithm<LookAhead.Server, None, LookAhead.Down, DeltaMessage, WeightedSum>, IPerClientBroadcast<LookAhead.Down>
{
    public static AlgorithmEntry Entry { get; } = new(
        "look_ahead", "FedAvg with two starting points", "an example", AlgorithmKind.Federated, CompressionUse.Optional,
        [Option.NonNegative("lambda", 0.5, "Length λ of the look-ahead.")],
        (o, s) => FederatedRuntime.Of(new LookAhead(o.Number("lambda")), s))
    {
        Implementation = typeof(LookAhead),
        Messages = "down 4d + 1, up 4d",
        Verified = "identity: FedAvg at lambda 0",
    };

    public Server Init(Problem problem) => new(problem.X0, problem.X0.ZerosLike());

    public None InitClient(Problem problem, int client) => None.Value;

    public Down Broadcast(Server server, RoundContext ctx) => new([server.X, Vector.Combine(1, server.X, lambda, server.M)]);

    public Down For(Down all, int client) => new([all.Starts[client % 2]]);

    public (None State, DeltaMessage Message) Local(None state, Down down, IObjective f, LocalContext ctx)
    {
        var x = down.Starts[0];                                         // the only point that this client receives
        var y = x.Clone();
        var sgd = ctx.Solver();
        foreach (var batch in ctx.Batches(f))
            sgd.Descend(f, y, batch);
        return (state, new(ctx.Pack(y - x)));
    }

    public WeightedSum Contribute(Upload<DeltaMessage> upload, RoundContext ctx) =>
        Weighting.Samples.Part(upload, upload.Message.Delta.Value);

    public Server Finish(Server server, WeightedSum sum, RoundContext ctx)
    {
        var x = Vector.Combine(1, server.X, 1 / sum.Weight, sum.Delta);
        return new(x, x - server.X);
    }

    public Vector Model(Server server) => server.X;

    /// <summary>Server state: the model x and its last step m, each of shape (d).</summary>
    public sealed record Server(Vector X, Vector M);

    /// <summary>Starting points of shape (d): two in the broadcast, and one in a client's message.</summary>
    public sealed record Down(Vector[] Starts);
}

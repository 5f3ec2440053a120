namespace Starling.Algorithms.Federated;

/// <summary>An algorithm that changes only the clients of <see cref="FedAvg"/>. The server sets x ← x + η_g Σ p_i Δ_i.</summary>
/// <param name="weighting">How the aggregation weights p_i are chosen.</param>
/// <param name="serverRate">Server learning rate η_g.</param>
internal abstract class AveragingServer<TClient>(Weighting weighting, double serverRate = 1)
    : IFederatedAlgorithm<ModelState, TClient, ModelMessage, DeltaMessage, WeightedSum>
{
    private readonly FedAvg _fedAvg = new(weighting, serverRate);

    public ModelState Init(Problem problem) => _fedAvg.Init(problem);

    public abstract TClient InitClient(Problem problem, int client);

    public ModelMessage Broadcast(ModelState server, RoundContext ctx) => _fedAvg.Broadcast(server, ctx);

    public abstract (TClient State, DeltaMessage Message) Local(TClient state, ModelMessage down, IObjective f, LocalContext ctx);

    public WeightedSum Contribute(Upload<DeltaMessage> upload, RoundContext ctx) => _fedAvg.Contribute(upload, ctx);

    public ModelState Finish(ModelState server, WeightedSum sum, RoundContext ctx) => _fedAvg.Finish(server, sum, ctx);

    public Vector Model(ModelState server) => server.X;
}

namespace Starling.Algorithms.Federated;

/// <summary>
/// FedVARP: Jhunjhunwala, Sharma, Nagarkatti, Joshi, "FedVARP: tackling the variance due to partial client participation
/// in federated learning", UAI 2022: the last updates of all clients serve as control variates of the participants' mean.
/// The table of last updates is spread out as in <see cref="Mifa"/>.
/// </summary>
/// <param name="serverRate">Server learning rate η_g.</param>
/// <param name="alpha">Rate α at which the memories follow the updates. Below 1, this is Discover (Tondji et al., 2021).</param>
internal sealed class FedVarp(double serverRate, double alpha)
    : IFederatedAlgorithm<Mifa.Server, Mifa.Client, ModelMessage, DeltaMessage, WeightedSum>
{
    public static AlgorithmEntry Entry { get; } = new(
        "fedvarp", "FedVARP", "Jhunjhunwala et al., UAI 2022", AlgorithmKind.Federated, CompressionUse.Optional,
        [
            Option.ServerRate(1),
            Option.Positive("alpha", 1, "Rate α at which each memory y_i follows the client's updates. Values below 1 give Discover.") with
            {
                Max = 1, IsLater = true,
            },
        ],
        (o, s) => FederatedRuntime.Of(new FedVarp(o.Number("server_learning_rate"), o.Number("alpha")), s))
    {
        TakesOptimizer = true,
        BookkeepingOf = Mifa.Entry.BookkeepingOf,
        Objective = GlobalObjective.Clients,
        Implementation = typeof(FedVarp),
        PaperTitles = ["FedVARP: tackling the variance due to partial client participation in federated learning"],
        Description = "FedVARP reduces the variance that partial participation causes. It remembers each client's most recent update y_i "
            + "and the mean ȳ of these over all clients, and uses them as control variates for the participants' new updates.",
        State = "the global model and ȳ on the server; the most recent update y_i on each client",
        Messages = "down 4d, up 4d",
        Evidence = Evidence.PublishedCode | Evidence.Identity,
        Verified = "Trajectories match the FedVARP baseline in the code of the FedAU paper. Identity: with full participation, it equals "
            + "FedAvg",
        Details =
        [
            "The server step is ȳ + mean_S (Δ_i − y_i), using the values of ȳ and y_i from before the round.",
            "With `alpha` below 1, each memory is a moving average: y_i ← y_i + α (Δ_i − y_i). This is Discover (Tondji et al., 2021) "
                + "with one cluster per client, and without its QHM and IGT variants. Its trajectories match an independent "
                + "implementation, but the rule has not been compared with the paper's text or with code by its authors. "
                + "[The example](../../../examples/discover/README.md) shows when it helps.",
        ],
    };

    private readonly Mifa _mifa = new(serverRate);

    public Mifa.Server Init(Problem problem) => _mifa.Init(problem);

    public Mifa.Client InitClient(Problem problem, int client) => _mifa.InitClient(problem, client);

    public ModelMessage Broadcast(Mifa.Server server, RoundContext ctx) => _mifa.Broadcast(server, ctx);

    public (Mifa.Client State, DeltaMessage Message) Local(Mifa.Client state, ModelMessage down, IObjective f, LocalContext ctx)
    {
        var m = ctx.Pack(FedAvg.Update(down.X.Value, f, ctx) - state.G);                // m_i = Δ_i − y_i
        return (new(Vector.Combine(1, state.G, alpha, m.Value)), new(m));               // y_i ← y_i + α m_i
    }

    public WeightedSum Contribute(Upload<DeltaMessage> upload, RoundContext ctx) => _mifa.Contribute(upload, ctx);

    public Mifa.Server Finish(Mifa.Server server, WeightedSum sum, RoundContext ctx)
    {
        var v = Vector.Combine(1, server.MeanG, 1.0 / ctx.Participants, sum.Delta);     // ȳ + mean_S (Δ_i − y_i)
        return new(
            Vector.Combine(1, server.X, serverRate, v),                                 // x ← x + η_g v
            Vector.Combine(1, server.MeanG, alpha / ctx.Clients, sum.Delta));           // ȳ ← mean_N y_i
    }

    public Vector Model(Mifa.Server server) => server.X;
}

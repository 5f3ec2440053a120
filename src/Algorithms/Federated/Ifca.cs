namespace Starling.Algorithms.Federated;

/// <summary>
/// IFCA: Ghosh, Chung, Yin, Ramchandran, "An efficient framework for clustered federated learning", NeurIPS 2020, Algorithm 1 with model
/// averaging. The server keeps k models, and each participant trains the one with the lowest loss on its samples.
/// </summary>
/// <param name="clusters">Number of models k.</param>
/// <param name="weighting">How the weights w_i are chosen.</param>
internal sealed class Ifca(int clusters, Weighting weighting)
    : IFederatedAlgorithm<Ifca.Server, None, Ifca.Down, Ifca.Up, Ifca.Sum>, IChoosesModel<Ifca.Server>, IStateReport<Ifca.Server, None>
{
    public static AlgorithmEntry Entry { get; } = new(
        "ifca", "IFCA", "Ghosh et al., NeurIPS 2020", AlgorithmKind.Federated, CompressionUse.None,
        [Option.Count("clusters", null, "Number of models k.") with { Max = 255, Example = "4" }, SeveralModels.Weighting],
        (o, s) => FederatedRuntime.Of(new Ifca(o.Integer("clusters"), o.Choice<Weighting>("weighting")), s))
    {
        ModelCountOption = "clusters",
        TakesOptimizer = true,
        HasWholeModel = true,
        Traits = [.. SeveralModels.Traits, Trait.LossValues.Needed],
        Validate = SeveralModels.Validate,
        Objective = GlobalObjective.ByWeighting,
        Implementation = typeof(Ifca),
        PaperTitles = ["An efficient framework for clustered federated learning"],
        Description = "The iterative federated clustering algorithm trains k models for clients whose data falls into unknown groups. "
            + "Each participant trains the model with the lowest loss on its samples, and each model moves by the weighted mean of its "
            + "updates.",
        State = "the k models on the server; nothing on the clients",
        Messages = "down 4kd + 1, up 4d + 4",
        Evidence = Evidence.Independent | Evidence.Identity,
        Verified = "Trajectories match an independent implementation, which equals the authors' code. Identity: with `clusters: 1` it is "
            + "FedAvg",
        Details =
        [
            "Model 0 starts from `model.init`. The others are drawn independently, as for `kaiming_uniform`. Use a built-in model or "
                + "a Python module. Python tasks and TorchScript models have only one set of initial parameters, and are rejected. So is "
                + "a module with frozen tensors or with buffers that training changes.",
            "A model that no participant chooses is unchanged. Ties go to the lowest index. At its end, a run reports how many "
                + "clients choose each model. If model 0 starts from a trained model, all of them usually choose that one.",
            "For the evaluation, each client chooses a model by its training loss, and "
                + "`personal_accuracy` is that model's accuracy on the client's test samples. The authors choose by the test loss.",
            "The other columns, the saved model and the final hash describe only the model that most participants chose in the last round "
                + "that had any. Set `output.state` to save all k models as `models`, and each participant's choice as `cluster`.",
            "In simulated time, the choice adds k·n_i forward passes to a client's work, each a third of a gradient.",
            SeveralModels.Rejected,
            "With as many models as groups, two groups may end up sharing a model. Use more models than you expect groups: see "
                + "[the example](../../../examples/clustered-data/README.md).",
        ],
    };

    public Server Init(Problem problem) => problem.FurtherModels.Length == clusters - 1
        ? new([problem.X0, .. problem.FurtherModels.Select(x => problem.X0.Like(x))], MostChosen: 0)
        : throw new InputException($"algorithm.clusters: this problem lacks {clusters} initial models; load it from an experiment.");

    public None InitClient(Problem problem, int client) => None.Value;

    public Down Broadcast(Server server, RoundContext ctx) => new(server.Models);

    public (None State, Up Message) Local(None state, Down down, IObjective f, LocalContext ctx)
    {
        var j = Choose(down.Models, f);
        ctx.Report("cluster", j);
        return (state, new(j, ctx.Pack(FedAvg.Update(down.Models[j], f, ctx))));
    }

    public Sum Contribute(Upload<Up> upload, RoundContext ctx)
    {
        var (delta, w) = weighting.Part(upload, upload.Message.Delta.Value);
        return new(OnlyAt(delta, delta.ZerosLike), OnlyAt(w, () => 0), OnlyAt(1, () => 0));

        T[] OnlyAt<T>(T value, Func<T> zero) =>
            [.. Enumerable.Range(0, clusters).Select(j => j == upload.Message.Cluster ? value : zero())];
    }

    public Server Finish(Server server, Sum sum, RoundContext ctx) => new(
        [.. server.Models.Select((x, j) => sum.Counts[j] == 0 ? x : Vector.Combine(1, x, 1 / sum.Weights[j], sum.Deltas[j]))],
        MostChosen: Array.IndexOf(sum.Counts, sum.Counts.Max()));

    public Vector Model(Server server) => server.Models[server.MostChosen];

    public ChosenModel ModelFor(Server server, IObjective f)
    {
        var j = Choose(server.Models, f);
        return new(j, server.Models[j]);
    }

    public IEnumerable<StateValue> Report(Server server, RoundContext ctx) =>
        [new("models", [.. server.Models.SelectMany(x => x.ToArray()).Select(value => (double)value)], IsRow: true)];

    // argmin_j f_i(x_j)
    private static int Choose(Vector[] models, IObjective f)
    {
        var losses = Array.ConvertAll(models, x => f.Loss(x, Batch.Full(f.SampleCount)));
        return Array.TrueForAll(losses, double.IsFinite) ? Array.IndexOf(losses, losses.Min()) : throw new NotFiniteNumberException();
    }

    /// <summary>The k models, and the index of the one that most participants chose in the last round that had any.</summary>
    public sealed record Server(Vector[] Models, int MostChosen);

    /// <summary>The k models.</summary>
    public sealed record Down(Vector[] Models);

    /// <summary>The index of the chosen model, and its update Δ_i.</summary>
    public sealed record Up(int Cluster, Packet Delta);

    /// <summary>For each model, Σ w_i Δ_i, Σ w_i and the number of participants that chose it.</summary>
    public sealed record Sum(Vector[] Deltas, double[] Weights, int[] Counts);
}

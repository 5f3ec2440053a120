namespace Starling.Algorithms.Federated;

/// <summary>
/// Per-FedAvg, first order: Fallah, Mokhtari, Ozdaglar, "Personalized federated learning with theoretical guarantees: a model-agnostic
/// meta-learning approach", NeurIPS 2020, Algorithm 1 without Hessians: a common model that is good after one step on a client's own data.
/// </summary>
/// <param name="alpha">Learning rate α of that step.</param>
/// <param name="weighting">How p_i is formed.</param>
internal sealed class PerFedAvg(double alpha, Weighting weighting)
    : AveragingServer<None>(weighting), IStateReport<ModelState, None>
{
    public static AlgorithmEntry Entry { get; } = new(
        "per_fedavg", "Per-FedAvg (first order)", "Fallah et al., NeurIPS 2020", AlgorithmKind.Federated, CompressionUse.Optional,
        [Option.Positive("alpha", 0.01, "Learning rate α of the personalisation step."), Option.Weighting("uniform")],
        (o, s) => FederatedRuntime.Of(new PerFedAvg(o.Number("alpha"), o.Choice<Weighting>("weighting")), s))
    {
        Passes = 2,
        TakesBatchPerPass = true,
        HasOwnSteps = true,
        AdaptationOption = "alpha",
        Objective = GlobalObjective.ByWeighting,
        Implementation = typeof(PerFedAvg),
        PaperTitles = ["Personalized federated learning with theoretical guarantees: a model-agnostic meta-learning approach"],
        Description = "Per-FedAvg applies meta-learning (MAML) to find a global model that performs well after one gradient step on a "
            + "client's own data. Each local step takes a trial step with learning rate α, evaluates the gradient at the resulting point, "
            + "and applies that gradient to the model from before the trial step.",
        State = "the global model on the server; nothing on the clients",
        Messages = "down 4d, up 4d",
        Evidence = Evidence.PublishedCode,
        Verified = "Trajectories match the Per-FedAvg baseline in the code of the pFedMe paper",
        Details =
        [
            "This is the first-order variant, which uses no Hessian. Each step takes two batches, one for each of its two gradients.",
            "A client's personal model is obtained by one step on all of its training samples. Adapting on test samples would overstate "
                + "its quality.",
        ],
    };

    public override None InitClient(Problem problem, int client) => None.Value;

    public override (None State, DeltaMessage Message) Local(None state, ModelMessage down, IObjective f, LocalContext ctx)
    {
        var x = down.X.Value;
        var (w, solver) = (x.Clone(), ctx.Solver());
        foreach (var batch in ctx.Batches(f))
        {
            var g = w.Empty();
            f.Gradient(w, batch, g);
            solver.Clip(g);
            var adapted = Vector.Combine(1, w, -alpha, g);                              // w' = w − α g(w; D)
            f.Gradient(adapted, ctx.AnotherBatch(), g);
            solver.Clip(g);
            w.Add(-ctx.LearningRate, g);                                                // w ← w − β g(w'; D')
        }

        w.Add(-1, x);
        return (state, new(ctx.Pack(w)));
    }

    public IEnumerable<StateValue> Report(ModelState server, None client, IObjective f, LocalContext ctx)
    {
        var (all, g) = (Batch.Full(f.SampleCount), server.X.Empty());
        f.Gradient(server.X, all, g);
        yield return StateValue.Of("adapted_loss", f.Loss(Vector.Combine(1, server.X, -alpha, g), all));
    }
}

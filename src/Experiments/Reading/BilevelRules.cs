namespace Starling.Experiments.Reading;

/// <summary>What must hold where a problem has two levels, and a direction stands in place of the gradient.</summary>
internal sealed class BilevelRules(SectionValues file, ModelKind? model, AlgorithmEntry algorithm, FaultList faults)
{
    private const string Losses = "needs loss values, but bilevel training provides only update directions";

    public void Check()
    {
        if (!file.HasValue("bilevel"))
        {
            if (algorithm.NeedsLevels)
                Fault("bilevel", $"missing; {algorithm.Name} needs this section, such as {{ upper: {{ kind: weights, ridge: 0.01 }} }}");
            return;
        }

        CheckModel();
        CheckTerms();
        if (algorithm.AsksForLosses)
            Fault("algorithm.name", $"{algorithm.Name} {Losses}; use a gradient-based algorithm");
        if (algorithm is { NeedsLevels: false } and ({ HasPersonalModels: true } or { AdaptationOption: not null }))
            Fault("algorithm.name", $"{algorithm.Name} has personalised models and does not support bilevel problems; use multiblock");
        if (algorithm.MovesAdjoint && file.Get<string>("bilevel.direction.kind") == "penalty")
            Fault("bilevel.direction", $"{algorithm.Name} updates an adjoint variable, which penalty does not have; use implicit");
        if (file.HasValue("local.curriculum"))
            Fault("local.curriculum", $"a curriculum {Losses}; remove it");
        if (file.Get<string>("participation.kind") == "difficulty")
            Fault("participation.kind", $"difficulty {Losses}; use another kind");
        foreach (var key in ((string[])["local.privacy", "local.adversarial"]).Where(file.HasValue))
            Fault(key, "needs per-sample gradients, which a bilevel step does not compute; remove it");
        if (file.Get<string>("attack.kind") == "label_flip")
        {
            Fault(
                "attack.kind",
                "label_flip would change the samples of both levels; use another attack, or put the wrong labels into the dataset");
        }

        if (file.External() > 0)
            Fault("data.external_clients", "bilevel supports only simulated clients; use 0");
    }

    private void CheckModel()
    {
        if (model is { HasOwnLoss: true })
            Fault("model.kind", $"a {model.Name} model has a built-in loss, which bilevel cannot change; use another model");
        if (model?.Name == "linear" && file.Get<string>("bilevel.upper.kind") == "body")
        {
            Fault(
                "bilevel.upper.kind", "body means all layers except the last, but linear has only one layer; use another model, or ridge");
        }
    }

    private void CheckTerms()
    {
        const string own = "bilevel has its own regularisation terms; remove this key";
        if (file.HasValue("model.regulariser") && file.Get<string>("model.regulariser.kind") != "none")
            Fault("model.regulariser", own);
        foreach (var key in ((string[])["local.weight_decay", "local.optimizer.weight_decay"]).Where(key => file.Get<double>(key) > 0))
            Fault(key, own);
    }

    private void Fault(string key, string problem) => faults.Add(file.PlaceOf(key), key, problem);
}

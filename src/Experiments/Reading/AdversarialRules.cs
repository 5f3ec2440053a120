namespace Starling.Experiments.Reading;

/// <summary>What must hold where inputs are moved against the model.</summary>
internal sealed class AdversarialRules(SectionValues file, AlgorithmEntry algorithm, FaultList faults)
{
    private const string Training = "local.adversarial", Evaluation = "evaluation.adversarial";

    public void Check()
    {
        CheckBounds(Training);
        CheckBounds(Evaluation);
        if (!file.HasValue(Training))
            return;
        if (algorithm.Kind == AlgorithmKind.Gossip)
            Fault(Training, $"applies only to algorithms with a server, but {algorithm.Name} is decentralised; remove it");
        if (algorithm.AsksForLosses)
            Fault(Training, $"adversarial examples need gradients, but {algorithm.Name} uses only loss values; remove this key");
    }

    private void CheckBounds(string section)
    {
        var (lower, upper) = (file.Get<double?>($"{section}.lower"), file.Get<double?>($"{section}.upper"));
        if (lower is null != upper is null)
            Fault(section, "set both lower and upper, or neither");
        else if (lower >= upper)
            Fault($"{section}.lower", $"{lower} is not less than upper ({upper}); use a smaller value");
    }

    private void Fault(string key, string problem) => faults.Add(file.PlaceOf(key), key, problem);
}

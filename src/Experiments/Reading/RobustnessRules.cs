namespace Starling.Experiments.Reading;

/// <summary>What sections <c>aggregation</c> and <c>attack</c> ask of the rest of the file.</summary>
internal sealed class RobustnessRules(
    SectionValues file, IReadOnlyList<AlgorithmEntry> algorithms, AlgorithmEntry algorithm, FaultList faults)
{
    public void Check()
    {
        var aggregator = file.HasValue("aggregation") ? file.Get<string>("aggregation.kind") : null;
        var attack = file.HasValue("attack") ? file.Get<string>("attack.kind") : null;
        var keepsApart = aggregator is not (null or "mean") || file.Get<long?>("aggregation.bucketing") > 1;
        foreach (var section in new[] { keepsApart ? "aggregation" : null, attack is null ? null : "attack" }.OfType<string>())
        {
            if (!algorithm.TakesAggregation)
                Fault(section, $"not supported by {algorithm.Name}, which does more than average the updates; use one of {Fitting()}");
        }

        if ((keepsApart || attack is "alie" or "ipm") && file.Get<string>("algorithm.weighting") is { } weighting and not "uniform")
        {
            var rule = keepsApart ? aggregator : attack;
            Fault("algorithm.weighting", $"{rule} weights all updates equally and does not support {weighting}; use uniform");
        }

        if (aggregator is "krum" or "multi_krum")
            CheckKrum();
        if (attack is not null)
            CheckAttack(attack);
    }

    // Where the number of participants varies, only the rounds tell.
    private void CheckKrum()
    {
        var updates = file.Get<string>("participation.kind") switch
        {
            "full" or null => file.Clients(),
            "uniform" => file.Get<long?>("participation.count"),
            _ => null,
        };
        var (attackers, select) = (file.Get<long?>("aggregation.attackers") ?? 0, file.Get<long?>("aggregation.select") ?? 1);
        if (algorithm.Kind == AlgorithmKind.Gossip || updates is null)
            return;
        var buckets = (updates.Value + Bucketing - 1) / Bucketing;
        if (buckets < (2 * attackers) + 3)
        {
            Fault(
                "aggregation.attackers",
                $"{attackers} attackers need at least {(2 * attackers) + 3} updates, but a round has {buckets}; "
                + $"use at most {Math.Max(0, (buckets - 3) / 2)}, or sample more clients");
        }
        else if (select > buckets - attackers)
        {
            Fault(
                "aggregation.select",
                $"selecting {select} of {buckets} updates would include Byzantine ones; use at most {buckets - attackers}");
        }
    }

    private void CheckAttack(string attack)
    {
        var (named, count) = (file.Get<ValueList<int>>("attack.clients"), file.Get<long?>("attack.count"));
        if (file.Simulated() is { } clients && AttackSection.FaultOf(named, count, clients) is var (key, problem))
            Fault(key, problem);
        if (attack == "label_flip" && file.Get<string>("model.loss") == "half_squared_error")
        {
            Fault(
                "attack.kind",
                "label_flip needs class labels, but half_squared_error is a regression loss; use another attack, such as sign_flip");
        }

        if (attack is "alie" or "ipm" && algorithm.Kind == AlgorithmKind.Gossip)
        {
            Fault(
                "attack.kind",
                $"{attack} needs all updates of a round, but a node receives only its neighbours'; use another attack, such as sign_flip");
        }
    }

    private long Bucketing => file.Get<long?>("aggregation.bucketing") ?? 1;

    private string Fitting() => string.Join(", ", algorithms.Where(entry => entry.TakesAggregation).Select(entry => entry.Name));

    private void Fault(string key, string problem) => faults.Add(file.PlaceOf(key), key, problem);
}

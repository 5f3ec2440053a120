namespace Starling.Experiments.Setup.Notes;

/// <summary>Compares the number of vectors that a robust aggregation rule needs with the number that it will get.</summary>
internal static class AggregationNotes
{
    /// <summary>Returns a note if the rule is the plain mean, or is replaced by the median, in some or all rounds.</summary>
    public static IEnumerable<RunFinding> Collect(RunSetup setup) =>
        RunFinding.CreateAll(Severities.Warning, "aggregation", Describe(setup));

    private static IEnumerable<string> Describe(RunSetup setup)
    {
        if (setup.Runtime.Settings.Aggregation is not { } aggregation)
            yield break;
        var sizes = RoundSizes.Predict(setup);
        var rule = setup.Experiment.Aggregation!.Kind;
        var inputs = setup.IsGossip ? "models" : "updates";
        var receiver = setup.IsGossip ? "node" : "round";
        var remedy = setup.IsGossip ? "use a denser topology" : "aggregate more updates at a time";
        if (sizes.Least < aggregation.Least)
        {
            var where = sizes.Most < aggregation.Least ? $"no {receiver} has more than {sizes.Most}, so each" : $"a {receiver} with fewer";
            yield return $"aggregation: {rule} needs at least {aggregation.Least} {inputs}; {where} uses their coordinate-wise median";
        }
        else if (aggregation.LeastToFilter is null)
        {
            yield return $"aggregation: with these options, {rule} is the plain mean and gives no protection";
        }
        else if (sizes.Most < aggregation.LeastToFilter)
        {
            yield return $"aggregation: gives no protection, because {rule} discards nothing and is the plain mean with fewer than "
                + $"{aggregation.LeastToFilter} {inputs}, and no {receiver} has more than {sizes.Most}; {remedy}, or change the rule";
        }
        else if (sizes.Least < aggregation.LeastToFilter)
        {
            yield return $"aggregation: if a {receiver} has fewer than {aggregation.LeastToFilter} {inputs}, {rule} is their plain mean "
                + "and gives no protection";
        }
    }
}

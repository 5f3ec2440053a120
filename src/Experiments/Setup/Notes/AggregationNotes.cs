namespace Starling.Experiments.Setup.Notes;

/// <summary>Compares the number of vectors that a robust aggregation rule needs with the number that it will get.</summary>
internal static class AggregationNotes
{
    /// <summary>Returns a note if the rule is replaced by the median, or is the plain mean in some rounds.</summary>
    public static IEnumerable<RunFinding> Collect(RunSetup setup) =>
        RunFinding.CreateAll(Severities.Warning, "aggregation", Describe(setup));

    private static string? Describe(RunSetup setup)
    {
        if (setup.Runtime.Settings.Aggregation is not { } aggregation)
            return null;
        var sizes = RoundSizes.Predict(setup);
        var rule = setup.Experiment.Aggregation!.Kind;
        var (inputs, receiver) = RoundSizes.NameParts(setup);
        if (sizes.Least < aggregation.Least)
        {
            var where = sizes.Most < aggregation.Least ? $"no {receiver} has more than {sizes.Most}, so each" : $"a {receiver} with fewer";
            return $"aggregation: {rule} needs at least {aggregation.Least} {inputs}; {where} uses their coordinate-wise median";
        }

        if (!(sizes.Least < aggregation.LeastToFilter && aggregation.LeastToFilter <= sizes.Most))
            return null;
        return $"aggregation: if a {receiver} has fewer than {aggregation.LeastToFilter} {inputs}, {rule} is their plain mean "
            + "and gives no protection";
    }
}

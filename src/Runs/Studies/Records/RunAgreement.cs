namespace Starling.Runs.Studies.Records;

/// <summary>Finds runs that trained the same model up to rounding. Hashes cannot tell, because a key may change the rounding.</summary>
internal static class RunAgreement
{
    // Runs that differed only in rounding were at most 2e-6 apart after 1,000 rounds.
    private const double Tolerance = 1e-5;

    private static readonly string[] _losses = ["test_loss", "train_loss"];

    /// <summary>Returns the groups of two or more items whose runs agree with every seed.</summary>
    /// <param name="runsOf">Returns an item's runs, in the same order of seeds for all items.</param>
    public static T[][] FindGroups<T>(IEnumerable<T> items, Func<T, IReadOnlyList<ScoredRun>> runsOf, Measure measure)
    {
        List<(IReadOnlyList<ScoredRun> Runs, List<T> Items)> groups = [];
        foreach (var item in items)
        {
            var runs = runsOf(item);
            var index = groups.FindIndex(group => AgreeWithEverySeed(group.Runs, runs, measure));
            if (index < 0)
                groups.Add((runs, [item]));
            else
                groups[index].Items.Add(item);
        }

        return [.. groups.Where(group => group.Items.Count > 1).Select(group => group.Items.ToArray())];
    }

    private static bool AgreeWithEverySeed(IReadOnlyList<ScoredRun> some, IReadOnlyList<ScoredRun> others, Measure measure) =>
        some.Count > 0 && some.Count == others.Count && some.Zip(others).All(pair => Agree(pair.First, pair.Second, measure));

    // A key that changes only the simulated time, or only the cost that is measured, has done its job.
    private static bool Agree(ScoredRun run, ScoredRun other, Measure measure)
    {
        if (run.Seed != other.Seed || run.Rounds != other.Rounds || run.IsDiverged || other.IsDiverged)
            return false;
        var losses = _losses.SelectMany(column => PairValues(run.ValuesOf(column), other.ValuesOf(column)));
        if (!losses.All(AreClose) || !losses.Any())
            return false;
        if (run.Total(Budget.Seconds) != other.Total(Budget.Seconds) && run.Manifest.Sites is null)
            return false;
        if (measure.Goal is { Cost: var cost } && run.Total(cost) != other.Total(cost))
            return false;
        return PairValues(run.ReadScores(measure.Metric), other.ReadScores(measure.Metric)).All(AreClose);
    }

    private static IEnumerable<(double, double)> PairValues(double?[] some, double?[] others) =>
        from pair in some.Zip(others)
        where pair is (not null, not null)
        select (pair.First!.Value, pair.Second!.Value);

    private static bool AreClose((double First, double Second) pair) =>
        Math.Abs(pair.First - pair.Second) <= Tolerance * Math.Max(Math.Abs(pair.First), Math.Abs(pair.Second));
}

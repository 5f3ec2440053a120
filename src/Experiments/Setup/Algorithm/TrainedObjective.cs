namespace Starling.Experiments.Setup.Algorithm;

/// <summary>Says how the objective that a run minimises weights its clients, for the set-up and for stored runs alike.</summary>
internal static class TrainedObjective
{
    // An even split leaves a remainder, which hardly changes the objective.
    private const double SizeTolerance = 0.05;

    // With one update per aggregation, its number of samples cancels out.
    private static readonly (string Key, string Value, Func<Experiment, object?> Read)[] _singleUpdates =
    [
        ("schedule.kind", "asynchronous", experiment => experiment.Schedule?.Kind),
        ("schedule.size", "1", experiment => experiment.Schedule?.Options["size"]),
        ("participation.kind", "walk", experiment => experiment.Participation.Kind),
        ("participation.count", "1", experiment => experiment.Participation.Options["count"]),
    ];

    /// <summary>Returns a value of <c>evaluation.objective</c>, or null if the algorithm declares no objective.</summary>
    public static string? Find(Experiment experiment)
    {
        var declared = AlgorithmFacts.EntryOf(experiment).FindObjective(experiment.Algorithm.Options["weighting"] as string);
        return Correct(declared, _singleUpdates.Any(one => $"{one.Read(experiment)}" == one.Value));
    }

    /// <summary>Returns the same for a stored run.</summary>
    /// <param name="declared">The objective that its algorithm declares, or null.</param>
    /// <param name="keys">The keys of its resolved file.</param>
    public static string? Find(string? declared, IReadOnlyDictionary<string, string> keys) =>
        Correct(declared, _singleUpdates.Any(one => keys.GetValueOrDefault(one.Key) == one.Value));

    /// <summary>Whether the clients' numbers of samples differ enough for the weighting to matter.</summary>
    public static bool AreUnequal(IReadOnlyList<double?> sizes) => sizes.Max() > ((1 + SizeTolerance) * sizes.Min()) + 1;

    /// <summary>Returns how clients count in an objective, such as "equally".</summary>
    public static string DescribeWeights(string objective) => objective == GlobalObjectives.Samples ? "by their samples" : "equally";

    private static string? Correct(string? declared, bool hasSingleUpdates) =>
        declared is not null && hasSingleUpdates ? GlobalObjectives.Uniform : declared;
}

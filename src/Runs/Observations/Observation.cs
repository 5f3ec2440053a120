namespace Starling.Runs.Observations;

/// <summary>Something that a person would want to know of a run, if it is so.</summary>
/// <param name="Name">Its name, such as <c>still_improves</c>.</param>
/// <param name="In">One or two sentences with numbers and what to do next; null where it is not so, or not certain.</param>
internal sealed record Observation(string Name, Func<ObservedRun, string?> In)
{
    /// <summary>One of <see cref="Severities"/>.</summary>
    public string Severity { get; private init; } = Severities.Advice;

    /// <summary>All observations, the most important first.</summary>
    public static IReadOnlyList<Observation> All { get; } =
    [
        .. SetSeverity(
            Severities.Misleading,
            LearningObservations.Exploded,
            ModelObservations.Unreliable,
            ModelObservations.NothingSent,
            OfOneModelAndTask(DataObservations.RareClasses)),
        .. SetSeverity(
            Severities.Warning,
            LearningObservations.StaysAtChance,
            CostObservations.SurplusPasses,
            ClientObservations.DrainedWeights,
            ModelObservations.NoSharpness,
            SecureObservations.Cut,
            SecureObservations.Coarse,
            SecureObservations.Void,
            OfOneModelAndTask(LearningObservations.LossRises),
            OfOneModelAndTask(LearningObservations.NoBetterThanOneClass),
            OfOneModelAndTask(DataObservations.WorseThanMean),
            ClientObservations.NeverTookPart),
        ModelObservations.Choices,
        OfOneModelAndTask(LearningObservations.Overfits),
        OfOneModelAndTask(LearningObservations.HasFallen),
        OfOneModelAndTask(LearningObservations.Oscillates),
        OfOneModelAndTask(LearningObservations.StillImproves),
        ClientObservations.EmptyRounds,
        CostObservations.GpusWait,
    ];

    /// <summary>Returns a finding for each observation that holds.</summary>
    public static IReadOnlyList<RunFinding> Collect(ObservedRun run) =>
        [.. All.SelectMany(observation => RunFinding.CreateAll(observation.Severity, observation.Name, observation.In(run)))];

    private static IEnumerable<Observation> SetSeverity(string severity, params Observation[] observations) =>
        observations.Select(observation => observation with { Severity = severity });

    // The curves also move when the data drifts, or when another of the server's models is evaluated.
    private static Observation OfOneModelAndTask(Observation observation) => observation with
    {
        In = run => AlgorithmFacts.ModelCount(run.Experiment) > 1 || run.Experiment.Data.Groups?.Integer("from_round") > 1
            ? null
            : observation.In(run),
    };
}

namespace Starling.Reports.Observations;

/// <summary>What secure sums did to a run.</summary>
internal static class SecureObservations
{
    private const double Harmless = 0.001;

    /// <summary>Elements of updates were beyond the range, which biases the sum.</summary>
    public static Observation Cut { get; } = new("cut", run =>
    {
        RoundRecord[] beyond = [.. run.Records.Where(record => record.ExtraOf(ExtraColumns.Cut.Name) > Harmless)];
        if (beyond.MaxBy(record => record.ExtraOf(ExtraColumns.Cut.Name)) is not { } worst)
            return null;
        return $"In {beyond.Length} of {run.Records.Count} rounds, more than 0.1 % of the update elements were clipped, up to "
            + $"{SignificantDigits.Percent(worst.ExtraOf(ExtraColumns.Cut.Name)!.Value, 1)} in round {worst.Round}, which biases the sum. "
            + $"Raise secure_aggregation.range above {run.Experiment.SecureAggregation?.Range}.";
    });

    /// <summary>So many clients fell silent that rounds were void.</summary>
    public static Observation Void { get; } = new("void", run =>
        run.Records.Count(IsVoid) is > 0 and var rounds
            ? $"{rounds} of {run.Records.Count} rounds were discarded because too many clients dropped out to unmask the sum. "
                + "More clients per round make this less likely."
            : null);

    /// <summary>Whether a round has no participants because too many fell silent.</summary>
    public static bool IsVoid(RoundRecord record) => record.Participants == 0 && record.ExtraOf(ExtraColumns.Silent.Name) > 0;
}

namespace Starling.Runs;

/// <summary>The mean accuracy of the models that clients or nodes use. It is shown beside that of the global model.</summary>
/// <param name="Measure">Its column of metrics.csv.</param>
/// <param name="Value">From 0 to 1.</param>
internal sealed record ClientAccuracy(Measure Measure, double Value)
{
    /// <summary>Returns those that were measured in a round.</summary>
    public static IEnumerable<ClientAccuracy> ReadAll(RoundRecord record)
    {
        if (record.ExtraOf(Measure.PersonalAccuracy.Column) is { } personal)
            yield return new(Measure.PersonalAccuracy, personal);
        if (record.MeanNodeAccuracy is { } nodes)
            yield return new(Measure.NodeAccuracy, nodes);
    }
}

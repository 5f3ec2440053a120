namespace Starling.Runs.Observations;

/// <summary>A training loss that rises at the end of a run. Its values are those of a <see cref="Trend"/>, or single evaluations.</summary>
/// <param name="First">The loss at the start.</param>
/// <param name="Lowest">The lowest loss before the end.</param>
/// <param name="Last">The loss at the end.</param>
/// <param name="Chance">By how much two values may differ by chance; 0 if there are too few evaluations to tell.</param>
internal sealed record RisingLoss(double First, double Lowest, double Last, double Chance)
{
    /// <summary>Returns null unless the loss rises steadily at the end.</summary>
    public static RisingLoss? Find(IReadOnlyList<RoundRecord> records)
    {
        if (Trend.FromRecords(records, record => record.TrainLoss) is { } trend)
            return Rises([trend.Middle, trend.Before, trend.Last]) ? new(trend.First, trend.EarlyLowest, trend.Last, trend.Chance) : null;
        double[] losses = [.. records.Select(record => record.TrainLoss).OfType<double>()];
        return losses.Length > 1 && Rises([.. losses.TakeLast(3)]) ? new(losses[0], losses.Min(), losses[^1], Chance: 0) : null;
    }

    private static bool Rises(double[] values) => values.Zip(values.Skip(1)).All(pair => pair.First < pair.Second);
}

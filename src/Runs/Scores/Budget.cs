namespace Starling.Runs.Scores;

/// <summary>What is spent on a run, so that arms can be compared with equal budgets.</summary>
internal enum Budget
{
    /// <summary>Rounds, or aggregations.</summary>
    Rounds,

    /// <summary>Encoded bytes of all messages.</summary>
    Bytes,

    /// <summary>Encoded bytes of the uploads, including discarded ones.</summary>
    BytesUp,

    /// <summary>Gradients of single samples that clients compute.</summary>
    Gradients,

    /// <summary>Simulated or real seconds.</summary>
    Seconds,
}

internal static class Budgets
{
    /// <summary>Returns what a run has spent until each round, for tables and curves alike. Unknown values are null.</summary>
    public static Dictionary<Budget, double?[]> Accumulate(Func<string, double?[]> readColumn, bool isDecentralised)
    {
        var costs = RoundCost.Accumulate(readColumn).ToArray();
        return new()
        {
            [Budget.Rounds] = readColumn("round"),
            [Budget.Bytes] = [.. costs.Select(cost => cost.SumBytes(isDecentralised))],
            [Budget.BytesUp] = [.. costs.Select(cost => cost.Up.Total)],
            [Budget.Gradients] = [.. costs.Select(cost => cost.Gradients?.Total)],
            [Budget.Seconds] = readColumn("simulated_seconds"),
        };
    }

    /// <summary>What the horizontal axis of a curve over a budget measures.</summary>
    public static Quantity ToQuantity(this Budget budget, string timeName) => budget switch
    {
        Budget.Bytes => new("all messages", Unit.Bytes),
        Budget.BytesUp => new("uploads", Unit.Bytes),
        Budget.Seconds => new(timeName, Unit.Seconds),
        Budget.Gradients => new("per-sample gradients", Unit.Count),
        _ => Quantity.Rounds,
    };
}

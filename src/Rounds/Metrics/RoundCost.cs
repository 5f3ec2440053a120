namespace Starling.Rounds.Metrics;

/// <summary>Bytes or per-sample gradients, split by whether the update that they served was aggregated.</summary>
internal readonly record struct Amount(double Used, double Discarded = 0)
{
    public double Total => Used + Discarded;

    public static Amount operator +(Amount a, Amount b) => new(a.Used + b.Used, a.Discarded + b.Discarded);

    public static Amount operator *(Amount a, double factor) => new(a.Used * factor, a.Discarded * factor);
}

/// <summary>The ledger of one or more rounds. Plans, summaries, reports and studies take all their totals from it.</summary>
/// <param name="Cloud">Bytes between the edge servers and the cloud in both directions, or null without edge servers.</param>
/// <param name="Gradients">Per-sample gradients, or null if a round did not record them.</param>
internal readonly record struct RoundCost(Amount Up, Amount Down, Amount? Cloud, Amount? Gradients)
{
    public static RoundCost Zero { get; } = new(default, default, null, new Amount(0));

    public static IReadOnlyList<string> DiscardedColumns { get; } = ["wasted_up", "wasted_down", "wasted_gradients"];

    /// <summary>The columns of metrics.csv in which the ledger is stored.</summary>
    public static IReadOnlyList<string> Columns { get; } =
        ["bytes_up", "bytes_down", "cloud_bytes_up", "cloud_bytes_down", "gradients", .. DiscardedColumns];

    public static RoundCost operator +(RoundCost a, RoundCost b) =>
        new(a.Up + b.Up, a.Down + b.Down, (a.Cloud + b.Cloud) ?? b.Cloud, a.Gradients + b.Gradients);

    public static RoundCost operator *(RoundCost a, double factor) =>
        new(a.Up * factor, a.Down * factor, a.Cloud * factor, a.Gradients * factor);

    /// <summary>Reads a round's cost. The column bytes_down includes discarded work, but bytes_up and gradients do not.</summary>
    /// <param name="valueOf">Returns the value of one of the other <see cref="Columns"/>, or null if the round has none.</param>
    public static RoundCost Read(double bytesUp, double bytesDown, Func<string, double?> valueOf)
    {
        var wastedDown = valueOf("wasted_down") ?? 0;
        var cost = new RoundCost(new(bytesUp, valueOf("wasted_up") ?? 0), new(bytesDown - wastedDown, wastedDown), null, null);
        if (valueOf("cloud_bytes_up") + valueOf("cloud_bytes_down") is { } cloud)
            cost = cost with { Cloud = new(cloud) };

        // A stored round may have discarded work without recording its gradients. Their total is then unknown.
        var wastedGradients = valueOf("wasted_gradients");
        if (valueOf("gradients") is { } gradients && (wastedGradients is not null || wastedDown == 0))
            cost = cost with { Gradients = new(gradients, wastedGradients ?? 0) };
        return cost;
    }

    /// <summary>Returns the cumulative cost after each round, given a function that returns the values of a column by round.</summary>
    public static IEnumerable<RoundCost> Accumulate(Func<string, double?[]> readColumn)
    {
        var columns = Columns.ToDictionary(name => name, readColumn);
        var total = Zero;
        foreach (var (row, (up, down)) in columns["bytes_up"].Zip(columns["bytes_down"]).Index())
            yield return total += Read(up ?? 0, down ?? 0, name => columns[name][row]);
    }

    /// <summary>Returns the bytes on each link. Without a server, every byte sent is also received, and counts once.</summary>
    public (string Name, Amount Bytes)[] ListLinks(bool isDecentralised)
    {
        if (isDecentralised)
            return [("sent", Up)];
        return Cloud is { Total: > 0 } cloud ? [("up", Up), ("down", Down), ("cloud", cloud)] : [("up", Up), ("down", Down)];
    }

    public double SumBytes(bool isDecentralised) => ListLinks(isDecentralised).Sum(link => link.Bytes.Total);
}

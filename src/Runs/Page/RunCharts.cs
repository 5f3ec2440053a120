namespace Starling.Runs.Page;

/// <summary>The curves of one run.</summary>
internal static class RunCharts
{
    /// <summary>Losses, accuracies, bytes, seconds and, decentralised, how far nodes are apart; only what was measured.</summary>
    /// <param name="records">The rounds.</param>
    /// <param name="isDecentralised">Whether there is no server.</param>
    /// <param name="requested">Columns that the experiment asked for.</param>
    /// <param name="estimated">Columns that are exact only in the last round.</param>
    public static IReadOnlyList<Chart> Create(
        IReadOnlyList<RoundRecord> records, bool isDecentralised, IReadOnlyList<RoundColumn> requested, bool isRealTime, string[] estimated,
        RunStanding standing)
    {
        var accuracy = Measure.NodeAccuracy;
        var global = standing.HasNodes ? standing.GlobalModelName : "model";
        var (work, evaluation) = (Running(records, r => r.WallSeconds), Running(records, r => r.EvaluationSeconds));
        Chart[] charts =
        [
            new(records.Any(r => r.TestLoss is not null) ? "Loss" : "Training loss", Quantity.Rounds, Quantity.Loss, Known(
                Curve(Mark("training", Measure.TrainLoss.Column), records, r => r.TrainLoss),
                Curve("test", records, r => r.TestLoss),
                Curve(Mark("test, mean over nodes", NodeColumns.MeanLoss), records, r => ReadOfNodes(r, NodeColumns.MeanLoss)))),
            new("Test accuracy", Quantity.Rounds, Quantity.Accuracy, Known(
                Curve(global, records, r => RunColumns.ReadValue(r, accuracy.GlobalColumn)),
                Curve(Mark("mean over nodes", accuracy.Column), records, r => r.MeanNodeAccuracy),
                Curve("lowest node", records, r => ReadOfNodes(r, NodeColumns.MinAccuracy)) with { Dashed = true },
                Curve("highest node", records, r => ReadOfNodes(r, NodeColumns.MaxAccuracy)) with { Dashed = true })),
            .. requested.Append(TrainingColumns.Epsilon).Select(column => new Chart(
                TextLayout.CreateTitle(column.Name), Quantity.Rounds, ChooseQuantity(column), ListCurves(column))),
            new("Elements clipped in secure aggregation", Quantity.Rounds, new("", Unit.Share), [
                Curve("clipped", records, ExtraOf(NetworkColumns.Cut)),
            ]),
            new("Client dropouts", Quantity.Rounds, new("", Unit.Count), [Curve("dropped out", records, ExtraOf(NetworkColumns.Silent))]),
            .. standing.Measure is { } measure ? [DrawOverTime(records, standing, measure, isRealTime)] : (Chart[])[],
            new("Staleness of updates", Quantity.Rounds, new("", Unit.Number), records.Any(r => r.ExtraOf("staleness_max") > 0)
                ? Known(
                    Curve("mean", records, r => r.ExtraOf("staleness_mean")),
                    Curve("largest", records, r => r.ExtraOf("staleness_max")))
                : []),
            new("Consensus distance", Quantity.Rounds, Quantity.Loss, [Curve("consensus distance", records, r => r.ConsensusDistance)]),
            new("Cumulative bytes", Quantity.Rounds, new("", Unit.Bytes), [.. CreateByteCurves(records, isDecentralised)]),
            new("Cumulative wall time", Quantity.Rounds, new("", Unit.Seconds), [
                Series.Finite("rounds", work), Series.Finite("evaluation", evaluation),
            ]),
        ];
        return [.. charts.Where(chart => !chart.IsEmpty)];

        string Mark(string name, string column) => Estimates.Cover(estimated, column) ? $"{name} (estimated)" : name;

        Series[] ListCurves(RoundColumn column)
        {
            var mean = ColumnNames.NameNodeMean(column.Name);
            var ofNodes = Curve(Mark("mean over nodes", mean), records, r => ReadOfNodes(r, mean));
            var name = ofNodes.Points.Count > 0 ? global : Mark(column.Name, column.Name);
            return Known(Curve(name, records, r => (double?)column.Of(r)), ofNodes);
        }
    }

    /// <summary>How many clients have which accuracy on their own test samples at the end, where that was measured.</summary>
    public static IEnumerable<Chart> OfClients(IReadOnlyList<ClientAccuracies> accuracies)
    {
        ClientAccuracies[] tested = [.. accuracies.Where(kind => kind.Samples == "test")];
        if (tested.Length > 0)
        {
            yield return new("Clients by accuracy on their own test samples", Quantity.Accuracy, new("", Unit.Count), [
                .. tested.Select(kind => Series.Finite(kind.Model == "own" ? "personal models" : "global model", Outline(kind.Histogram))
                    with { Dashed = kind.Model != "own" }),
            ]);
        }
    }

    private static Chart DrawOverTime(IReadOnlyList<RoundRecord> records, RunStanding standing, Measure measure, bool isRealTime)
    {
        var timed = records.Where(record => record.SimulatedSeconds is not null);
        var curve = Series.Finite("model", timed.Select(r => ((double)r.SimulatedSeconds!.Value, standing.Read(r, measure))));
        var quantity = measure.IsShare ? Quantity.Accuracy : Quantity.Loss;
        return new($"{measure.Heading} over {Quantity.NameTime(isRealTime)}", new("", Unit.Seconds), quantity, [curve]);
    }

    private static Quantity ChooseQuantity(RoundColumn column) => column.Unit == Unit.Share
        ? Quantity.Accuracy
        : new("", Unit.Number, MayBeLog: column.Name is LandscapeMetrics.GradientNorm or LandscapeMetrics.Dissimilarity);

    // In a run without nodes, a column of that name is a plug-in's.
    private static double? ReadOfNodes(RoundRecord record, string column) =>
        record.ConsensusDistance is null ? null : record.ExtraOf(column);

    private static IEnumerable<Series> CreateByteCurves(IReadOnlyList<RoundRecord> records, bool isDecentralised) =>
        from link in records.SelectMany(record => record.Cost.ListLinks(isDecentralised)).Select(link => link.Name).Distinct()
        let bytes = Running(records, record => Array.Find(record.Cost.ListLinks(isDecentralised), one => one.Name == link).Bytes.Total)
        select Series.Finite(isDecentralised ? "to neighbours" : link, bytes) with { Dashed = link == "down" };

    private static IEnumerable<(double X, double? Y)> Outline(int[] heights)
    {
        var bars = heights.Length;
        var (first, last) = (Array.FindIndex(heights, height => height > 0), Array.FindLastIndex(heights, height => height > 0));
        yield return ((double)first / bars, 0);
        for (var bar = first; bar <= last; bar++)
        {
            yield return ((double)bar / bars, heights[bar]);
            yield return ((bar + 1.0) / bars, heights[bar]);
        }

        yield return ((last + 1.0) / bars, 0);
    }

    /// <summary>A quantity summed up to each round.</summary>
    public static IReadOnlyList<(double X, double? Y)> Running(IReadOnlyList<RoundRecord> records, Func<RoundRecord, double> value)
    {
        double sum = 0;
        return [.. records.Select(r => ((double)r.Round, (double?)(sum += value(r))))];
    }

    private static Series Curve(string name, IReadOnlyList<RoundRecord> records, Func<RoundRecord, double?> value) =>
        Series.Finite(name, records.Select(r => ((double)r.Round, value(r))));

    private static Func<RoundRecord, double?> ExtraOf(RoundColumn column) => record => record.ExtraOf(column.Name);

    private static Series[] Known(params Series[] curves) => [.. curves.Where(curve => curve.Points.Count > 0)];
}

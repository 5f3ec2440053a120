namespace Starling.Runs.Charts;

/// <summary>Draws a timeline with a row for each client and a line for each aggregation.</summary>
internal static class TimelineFigure
{
    private const double Width = 746, Left = 52, PlotWidth = 680, RowHeight = 12, BarHeight = 8;
    private const int MaxClients = 24, MaxRounds = 12;

    private static readonly string[] _activities = ["download", "work", "upload"];
    private static readonly string[] _realActivities = ["transfer and queueing", "work"];

    /// <summary>Draws the first rounds, for their participants with the lowest ids.</summary>
    public static Drawing Draw(IReadOnlyList<TimedRound> timeline, bool isReal = false)
    {
        var activities = isReal ? _realActivities : _activities;
        TimedRound[] rounds = [.. timeline.Take(MaxRounds)];
        int[] clients = [.. rounds.SelectMany(round => round.Updates).Select(update => update.Client).Distinct().Order().Take(MaxClients)];
        var (legend, top) = Legend.Rows(activities.Select((name, i) => (name, new Pen(Palette.Colour(i), 6))), Left, 17, PlotWidth);
        var plot = new Plot(
            new(Left, top + 2, PlotWidth, clients.Length * RowHeight),
            Axis.Fit(new(Quantity.NameTime(isReal), Unit.Seconds), [rounds[^1].End], tight: true),
            new(clients.Length, 0, [.. clients.Select((client, row) => new Tick(row + 0.5, $"client {client}"))]));
        var updates = rounds.SelectMany(round => round.Updates).Where(update => clients.Contains(update.Client));
        var critical = rounds.SelectMany(round => round.Updates.Where(update => update.Client == round.Critical)).Intersect(updates);
        var limit = rounds.Any(r => r.Updates.Count < r.Count) ? $", last {rounds.Max(r => r.Updates.Count)} updates of each" : "";
        return new(Width, plot.Frame.Bottom + Plot.BottomMargin,
        [
            new Label(Left, 12, $"First {rounds.Length} rounds{limit}") { IsTitle = true },
            .. legend, .. plot.DrawYAxis(grid: false), .. plot.DrawXAxis(),
            .. activities.Select((_, i) => new Boxes([.. updates.Select(update => Bar(update, i, i + 1))], Palette.Colour(i))),
            .. critical.Select(update => Outline(Bar(update, 0, activities.Length))),
            .. rounds.Select(round => plot.VerticalLine(round.End, new(Palette.Axis, 0.6))),
        ]);

        Box Bar(TimedUpdate update, int from, int to)
        {
            double[] times = isReal
                ? [update.Dispatched, Math.Max(update.Dispatched, update.Arrived - (update.Compute ?? 0)), update.Arrived]
                : [update.Dispatched, update.Received, update.Trained, update.Arrived];
            var (x, y) = plot.At(times[from], Array.IndexOf(clients, update.Client) + 0.5);
            return new(x, y - (BarHeight / 2), plot.XAt(times[to]) - x, BarHeight);
        }
    }

    private static Line Outline(Box box) => new(new(Palette.Ink, 1),
        new(box.X, box.Y), new(box.Right, box.Y), new(box.Right, box.Bottom), new(box.X, box.Bottom), new(box.X, box.Y));
}

namespace Starling.Reports.Timelines;

/// <summary>Draws a timeline: a row for each client, a line for each aggregation.</summary>
internal static class TimelineSvg
{
    private const int Width = 1120, Left = 70, Right = 16, Top = 46, RowHeight = 18, Bottom = 40;
    private const int MostClients = 24, MostRounds = 12, Marks = 8;

    // In their order in time, and in that of the colours.
    private static readonly string[] _activities = ["download", "work", "upload"];

    /// <summary>The first rounds of the clients with the lowest numbers among those that take part in them.</summary>
    public static string Draw(IReadOnlyList<TimedRound> timeline)
    {
        TimedRound[] rounds = [.. timeline.Take(MostRounds)];
        var all = rounds.SelectMany(round => round.Updates).Select(update => update.Client).Distinct().Order().ToArray();
        var clients = all.Take(MostClients).ToArray();
        var end = rounds[^1].End;
        var height = Top + (clients.Length * RowHeight) + Bottom;
        var svg = new StringBuilder();
        Add(svg, $"<svg class=\"chart\" xmlns=\"http://www.w3.org/2000/svg\" role=\"img\" viewBox=\"0 0 {Width} {height}\">\n");
        Add(svg, $"<text class=\"title\" x=\"{Left}\" y=\"18\">First {rounds.Length} rounds{Limit(rounds)}</text>\n");
        foreach (var (colour, name) in _activities.Index())
        {
            Add(svg, $"<g class=\"{ChartStyle.ColourClass(colour)}\">");
            Add(svg, $"<rect class=\"dot\" x=\"{Left + (colour * 96)}\" y=\"27\" width=\"12\" height=\"10\"/>");
            Add(svg, $"<text x=\"{Left + (colour * 96) + 17}\" y=\"36\">{name}</text></g>\n");
        }

        foreach (var (row, client) in clients.Index())
            Add(svg, $"<text x=\"{Left - 8}\" y=\"{Top + (row * RowHeight) + 13}\" text-anchor=\"end\">client {client}</text>\n");
        foreach (var round in rounds)
            DrawRound(svg, round, clients, X);
        DrawAxis(svg, end, Top + (clients.Length * RowHeight), X);
        return svg.Append("</svg>\n").ToString();

        double X(double time) => Left + ((Width - Left - Right) * time / Math.Max(1e-9, end));
    }

    private static string Limit(TimedRound[] rounds) => rounds.Any(round => round.Updates.Count < round.Count)
        ? $", last {rounds.Max(round => round.Updates.Count)} updates of each"
        : "";

    private static void DrawRound(StringBuilder svg, TimedRound round, int[] clients, Func<double, double> x)
    {
        foreach (var update in round.Updates.Where(update => clients.Contains(update.Client)))
        {
            var y = Top + (Array.IndexOf(clients, update.Client) * RowHeight) + 3;
            double[] times = [update.Dispatched, update.Received, update.Trained, update.Arrived];
            for (var part = 0; part < _activities.Length; part++)
            {
                var (colour, start, width) = (ChartStyle.ColourClass(part), x(times[part]), x(times[part + 1]) - x(times[part]));
                var bar = $"<rect class=\"dot\" x=\"{start:0.##}\" y=\"{y}\" width=\"{width:0.##}\" height=\"12\"/>";
                Add(svg, $"<g class=\"{colour}\">{bar}</g>");
            }

            if (update.Client == round.Critical)
            {
                var (start, width) = (x(update.Dispatched), x(update.Arrived) - x(update.Dispatched));
                Add(svg, $"<rect class=\"critical\" x=\"{start:0.##}\" y=\"{y - 1}\" width=\"{width:0.##}\" height=\"14\"/>");
            }

            svg.Append('\n');
        }

        Add(svg, $"<path class=\"axis\" d=\"M{x(round.End):0.##} {Top}v{clients.Length * RowHeight}\"/>\n");
    }

    private static void DrawAxis(StringBuilder svg, double end, int y, Func<double, double> x)
    {
        for (var mark = 0; mark <= Marks; mark++)
        {
            var time = end / Marks * mark;
            Add(svg, $"<path class=\"axis\" d=\"M{x(time):0.##} {y}v5\"/>");
            Add(svg, $"<text x=\"{x(time):0.##}\" y=\"{y + 19}\" text-anchor=\"middle\">{PageNumbers.Seconds(time)}</text>\n");
        }

        Add(svg, $"<path class=\"axis\" d=\"M{Left} {y}h{Width - Left - Right}\"/>\n");
    }

    private static void Add(StringBuilder svg, FormattableString text) => svg.Append(text.ToString(CultureInfo.InvariantCulture));
}

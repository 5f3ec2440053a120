namespace Starling.Runs.Charts;

/// <summary>
/// Draws a partition as a heat map with a column per client and a row per class, below bars for the clients' sample counts. If there are
/// more clients or classes than pixels, a column shows the first client of its range, and neighbouring classes share a row.
/// </summary>
internal static class PartitionFigure
{
    private const double Left = 52, Right = 14, BarTop = 42, BarHeight = 40, Gap = 10, ShadeWidth = 4, TitleCharacter = 5.6;
    private const int Shades = 20;

    /// <param name="name">The name of the experiment.</param>
    public static Drawing Draw(PartitionReport report, string name)
    {
        var (clients, classes) = (new Bins(report.Clients, 1000, 1, 36), new Bins(report.Classes, 400, 2, 20));
        var (sizes, counts) = (new double[clients.Count], new double[clients.Count, classes.Count]);
        for (var column = 0; column < clients.Count; column++)
        {
            var share = report.Client(column * clients.Each);
            sizes[column] = share.Samples;
            foreach (var (label, count) in share.ClassCounts?.Index() ?? [])
                counts[column, label / classes.Each] += count;
        }

        var caption = clients.Each == 1 ? "client" : $"client (one in every {clients.Each} is shown)";
        var x = new Axis(0, clients.End, clients.Ticks(24), caption);
        var y = new Axis(0, sizes.Max(), [new(0, "0"), new(sizes.Max(), NumberFormat.Count(sizes.Max()))], "samples");
        var bars = new Plot(new(Left, BarTop, clients.Length, BarHeight), x, y);
        var map = report.Classes == 0 ? bars : new Plot(
            new(Left, bars.Frame.Bottom + Gap, clients.Length, classes.Length), x, new(classes.End, 0, classes.Ticks(9.3), "class"));
        var boxes = sizes.Select((size, i) => new Box(Left + (i * clients.Step), bars.YAt(size), clients.Filled, BarHeight * size / y.End));
        var title = report.Classes == 0 ? "Samples per client" : "Samples per class and client";
        var heading = new Label(Left, 13, $"{title} ({name})") { IsTitle = true };
        Shape[] shapes =
        [
            heading, .. bars.DrawYAxis(), new Boxes([.. boxes], Palette.Colour(2), 0.6),
            .. report.Classes == 0 ? [] : DrawHeatMap(map, counts, clients, classes), .. map.DrawXAxis(),
        ];
        var width = Left + Math.Max(clients.Length, TitleCharacter * heading.Text.Length) + Right;
        var noun = report.Clients == 1 ? "client" : "clients";
        var totals = $"{NumberFormat.Count(report.TrainSamples)} samples, {NumberFormat.Count(report.Clients)} {noun}";
        return new(width, map.Frame.Bottom + Plot.BottomMargin, shapes) { Title = $"{title} ({name}: {totals})" };
    }

    private static Shape[] DrawHeatMap(Plot plot, double[,] counts, Bins clients, Bins classes)
    {
        var max = counts.Cast<double>().Max();
        var cells = from column in Enumerable.Range(0, clients.Count)
                    from row in Enumerable.Range(0, classes.Count)
                    where counts[column, row] > 0
                    group new Box(Left + (column * clients.Step), plot.Frame.Y + (row * classes.Step), clients.Filled, classes.Filled)
                    by (int)Math.Ceiling(Shades * counts[column, row] / max);
        return
        [
            .. plot.DrawYAxis(grid: false), .. cells.OrderBy(shade => shade.Key).Select(shade => Shaded([.. shade], shade.Key)),
            .. Enumerable.Range(0, Shades).Select(i => Shaded([new(Left + (i * ShadeWidth), 22, ShadeWidth, 6)], i + 1)),
            new Label(Left + (Shades * ShadeWidth) + 5, 28, $"up to {NumberFormat.Count(max)} samples of a class"),
        ];

        // A single sample must still be visible.
        static Boxes Shaded(Box[] boxes, int shade) => new(boxes, Palette.Colour(0), 0.15 + (0.85 * shade / Shades));
    }

    /// <summary>Columns or rows for numbered items, each with an integer width in pixels. Its properties are in points.</summary>
    private sealed class Bins(int items, int pixels, int minPixels, int maxPixels)
    {
        /// <summary>The items in a bin; the last one may have fewer.</summary>
        public int Each { get; } = Math.Max(1, ((items * minPixels) + pixels - 1) / pixels);

        public int Count => (items + Each - 1) / Each;

        /// <summary>The item number at the far end of the last bin.</summary>
        public int End => Count * Each;

        public double Step => Drawing.Pixel * Math.Clamp(pixels / Math.Max(1, Count), minPixels, maxPixels);

        /// <summary>The width of a bin without the gap that follows wide ones.</summary>
        public double Filled => Step < 6 * Drawing.Pixel ? Step : Step - Drawing.Pixel;

        public double Length => Count * Step;

        /// <summary>Ticks at round item numbers that are at least a distance apart.</summary>
        public Tick[] Ticks(double distance)
        {
            var step = Math.Max(1, (int)Axis.RoundStep(distance * Each / Step));
            return [.. Enumerable.Range(0, (items + step - 1) / step).Select(i => new Tick((i * step) + 0.5, $"{i * step}"))];
        }
    }
}

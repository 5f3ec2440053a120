using System.Security;

namespace Starling.Reports.Charts;

/// <summary>
/// Draws who has how many samples of which class: a column for each client, a row for each class, the more samples the stronger the colour.
/// The bars above are all samples of a client. Where there are more clients or classes than pixels, neighbours share a column or row.
/// </summary>
internal sealed class PartitionSvg
{
    private const int Left = 76, Right = 20, BarTop = 62, BarHeight = 60, Gap = 12, Bottom = 46;
    private const int Shades = 20, ShadeWidth = 6, TitleCharacter = 8;

    private readonly PartitionReport _report;
    private readonly string _name;
    private readonly Bins _clients;
    private readonly Bins _classes;
    private readonly double[] _sizes;
    private readonly double[,] _counts;
    private readonly StringBuilder _svg = new();

    /// <param name="report">What is drawn.</param>
    /// <param name="name">Name of the experiment.</param>
    public PartitionSvg(PartitionReport report, string name)
    {
        (_report, _name) = (report, name);
        _clients = new(report.Clients, pixels: 1000, least: 1, most: 36);
        _classes = new(report.Classes, pixels: 400, least: 2, most: 20);
        (_sizes, _counts) = (new double[_clients.Count], new double[_clients.Count, _classes.Count]);
        for (var client = 0; client < report.Clients; client++)
        {
            var (column, share) = (_clients.Of(client), report.Client(client));
            _sizes[column] += (double)share.Samples / _clients.SizeOf(column);
            foreach (var (label, count) in share.ClassCounts?.Index() ?? [])
                _counts[column, _classes.Of(label)] += (double)count / _clients.SizeOf(column);
        }
    }

    /// <summary>Width in pixels; it grows with the clients.</summary>
    public int Width => Left + Math.Max(_clients.Length, TitleCharacter * $"{Title} ({_name})".Length) + Right;

    /// <summary>Height in pixels; it grows with the classes.</summary>
    public int Height => PlotBottom + Bottom;

    private static int ClassTop => BarTop + BarHeight + Gap;

    private string Title => _report.Classes == 0 ? "Samples per client" : "Samples per class and client";

    private int PlotBottom => _report.Classes == 0 ? BarTop + BarHeight : ClassTop + _classes.Length;

    /// <summary>The elements of the picture, its upper left corner at the origin.</summary>
    public string Draw()
    {
        var size = $"{_report.TrainSamples:N0} samples, {_report.Clients:N0} clients";
        Add($"<title>{Title} ({Escaped(_name)}: {size})</title>\n");
        Add($"<text class=\"title\" x=\"{Left}\" y=\"20\">{Title}<tspan font-weight=\"400\"> ({Escaped(_name)})</tspan></text>\n");
        DrawBars();
        if (_report.Classes > 0)
            DrawClasses();
        DrawClientAxis();
        return _svg.ToString();
    }

    private static string Escaped(string text) => SecurityElement.Escape(text);

    private void Add(FormattableString svg) => _svg.Append(svg.ToString(CultureInfo.InvariantCulture));

    private void DrawBars()
    {
        var (most, bottom) = (_sizes.Max(), BarTop + BarHeight);
        Caption("samples", BarTop + (BarHeight / 2));
        Add($"<text x=\"{Left - 8}\" y=\"{BarTop + 8}\" text-anchor=\"end\">{PageNumbers.Count(most)}</text>");
        Add($"<text x=\"{Left - 8}\" y=\"{bottom}\" text-anchor=\"end\">0</text>\n");
        Add($"<g class=\"{ChartStyle.ColourClass(2)}\"><path class=\"dot\" fill-opacity=\"0.6\" shape-rendering=\"crispEdges\" d=\"");
        foreach (var (column, size) in _sizes.Index())
        {
            var height = BarHeight * size / most;
            Add($"M{Left + (column * _clients.Width)} {bottom}v{-height:0.#}h{_clients.Inner}v{height:0.#}z");
        }

        Add($"\"/></g>\n<path class=\"axis\" d=\"M{Left} {bottom}h{_clients.Length}\"/>\n");
    }

    private void DrawClasses()
    {
        Caption("class", ClassTop + (_classes.Length / 2));
        foreach (var (label, y) in _classes.Marks(distance: 14))
            Add($"<text x=\"{Left - 8}\" y=\"{ClassTop + y + 4:0.#}\" text-anchor=\"end\">{label}</text>\n");
        var most = _counts.Cast<double>().Max();
        var cells = from column in Enumerable.Range(0, _clients.Count)
                    from row in Enumerable.Range(0, _classes.Count)
                    where _counts[column, row] > 0
                    group (column, row) by (int)Math.Ceiling(Shades * _counts[column, row] / most);
        Add($"<g class=\"{ChartStyle.ColourClass(0)}\" shape-rendering=\"crispEdges\">\n");
        foreach (var shade in cells.OrderBy(shade => shade.Key))
        {
            Add($"<path class=\"dot\" fill-opacity=\"{Opacity(shade.Key):0.##}\" d=\"");
            foreach (var (column, row) in shade)
            {
                var (x, y) = (Left + (column * _clients.Width), ClassTop + (row * _classes.Width));
                Add($"M{x} {y}h{_clients.Inner}v{_classes.Inner}h-{_clients.Inner}z");
            }

            Add($"\"/>\n");
        }

        DrawScale(most);
    }

    // Ends the group of the cells.
    private void DrawScale(double most)
    {
        for (var shade = 1; shade <= Shades; shade++)
        {
            var x = Left + ((shade - 1) * ShadeWidth);
            Add($"<rect class=\"dot\" fill-opacity=\"{Opacity(shade):0.##}\" x=\"{x}\" y=\"33\" width=\"{ShadeWidth}\" height=\"10\"/>");
        }

        Add($"</g>\n<text x=\"{Left + (Shades * ShadeWidth) + 8}\" y=\"42\">up to {PageNumbers.Count(most)} samples of a class</text>\n");
    }

    // One sample of many must still be seen.
    private static double Opacity(int shade) => 0.15 + (0.85 * shade / Shades);

    private void DrawClientAxis()
    {
        foreach (var (client, x) in _clients.Marks(distance: 36))
        {
            Add($"<path class=\"axis\" d=\"M{Left + x:0.#} {PlotBottom + 2}v4\"/>");
            Add($"<text x=\"{Left + x:0.#}\" y=\"{PlotBottom + 19}\" text-anchor=\"middle\">{client}</text>\n");
        }

        var note = _clients.Each == 1 ? "" : $" (each column averages {_clients.Each} clients)";
        Add($"<text x=\"{Left + (_clients.Length / 2)}\" y=\"{PlotBottom + 38}\" text-anchor=\"middle\">client{note}</text>\n");
    }

    private void Caption(string text, int y) =>
        Add($"<text transform=\"translate(14 {y}) rotate(-90)\" text-anchor=\"middle\">{text}</text>\n");
}

/// <summary>Columns or rows of equal width for numbered things, several in one where there are too many.</summary>
/// <param name="items">Number of things.</param>
/// <param name="pixels">Room for all.</param>
/// <param name="least">Smallest width of a column.</param>
/// <param name="most">Largest width of a column.</param>
internal sealed class Bins(int items, int pixels, int least, int most)
{
    private const int WithGap = 6;

    /// <summary>Things in a column; the last one may have fewer.</summary>
    public int Each { get; } = Math.Max(1, ((items * least) + pixels - 1) / pixels);

    /// <summary>Number of columns.</summary>
    public int Count => (items + Each - 1) / Each;

    /// <summary>Pixels from one column to the next.</summary>
    public int Width => Math.Clamp(pixels / Math.Max(1, Count), least, most);

    /// <summary>Pixels that are filled of a column.</summary>
    public int Inner => Width < WithGap ? Width : Width - 1;

    /// <summary>Pixels of all columns.</summary>
    public int Length => Count * Width;

    /// <summary>The column of a thing.</summary>
    public int Of(int item) => item / Each;

    /// <summary>How many things are in a column.</summary>
    public int SizeOf(int column) => Math.Min(Each, items - (column * Each));

    /// <summary>Things in round numbers, and where the middle of each lies.</summary>
    /// <param name="distance">Pixels between them, at least.</param>
    public IEnumerable<(int Item, double Middle)> Marks(int distance)
    {
        var step = Math.Max(1, (int)Ticks.Step((double)distance * Each / Width));
        for (var item = 0; item < items; item += step)
            yield return (item, (item + 0.5) * Width / Each);
    }
}

namespace Starling.Runs.Studies.Figures;

/// <summary>
/// The learning curves of a sweep, 178 mm wide, with a panel for each setting and a line for each arm. With one arm, the values of the
/// first key are the lines, and those of the second are the panels.
/// </summary>
internal sealed class SweepCurves(ArmComparison sweep)
{
    private const double Width = 505, Left = 34, Gap = 18, TitleHeight = 16, MaxNameWidth = 200;
    private const int MaxColumns = 4;

    // The figure and its caption must fit a page.
    private const double MaxPanelsHeight = 560, MaxHeight = 140, MinHeight = 45;

    public Drawing Draw()
    {
        var (names, panels) = ListPanels();
        var curves = new MeanCurves(sweep.Results, names.Length);
        var entries = names.Select((name, i) => (StudyFigure.Shorten(name, MaxNameWidth), Palette.Curve(i, i)));
        var (legend, top) = Legend.Rows(entries, Left, 14, Width - Left);
        List<Shape> shapes = [new Label(0, 9, curves.Title) { IsTitle = true }, .. legend];
        var columns = CountColumns(panels.Length);
        var rows = (panels.Length + columns - 1) / columns;
        var width = ((Width - Left) / columns) - Gap;
        var height = Math.Clamp((MaxPanelsHeight / rows) - TitleHeight - 4, MinHeight, Math.Min(MaxHeight, 0.8 * width));
        var frame = new Box(Left, top, width, height);
        var shared = curves.CreatePlot(frame);
        foreach (var (i, panel) in panels.Index().Where(_ => shared is not null))
        {
            var (row, column) = Math.DivRem(i, columns);
            frame = frame with { X = Left + (column * (width + Gap)), Y = top + TitleHeight + (row * (height + TitleHeight + 4)) };
            var x = i + columns < panels.Length ? StudyFigure.RemoveLabels(shared!.X) : StudyFigure.ThinLabels(shared!.X, 0, width);
            var plot = new Plot(frame, x, column == 0 ? shared.Y : StudyFigure.RemoveLabels(shared.Y));
            shapes.Add(new Label(frame.X + (width / 2), frame.Y - 4, StudyFigure.Shorten(panel.Title, width + Gap - 2), Anchor.Middle));
            shapes.AddRange([.. plot.DrawYAxis(), .. plot.DrawXAxis(), curves.Draw(plot, panel.Results)]);
        }

        return new(Width, frame.Bottom + Plot.BottomMargin, shapes) { Title = curves.Title };
    }

    // If possible, each block is a row.
    private int CountColumns(int panels)
    {
        var inBlock = sweep.Names.Count > 1 ? sweep.Blocks.Max(block => block.Settings.Length) : panels;
        return inBlock <= MaxColumns ? inBlock : MaxColumns - (panels <= 9 ? 1 : 0);
    }

    private (string[] Names, Panel[] Panels) ListPanels()
    {
        if (sweep.Names.Count > 1)
        {
            var panels = sweep.Blocks.SelectMany(block => block.Settings)
                .Select(setting => new Panel($"{setting}", [.. sweep.Names.Select(name => sweep.ResultOf(name, setting))]));
            return ([.. sweep.Names], [.. panels]);
        }

        string[] values = [.. sweep.Settings.Select(setting => setting.Labels[0]).Distinct()];
        var blocks = sweep.Blocks.Select(block => new Panel(block.Title, Array.ConvertAll(values, value => sweep.Results
            .FirstOrDefault(result => result.Arm.Setting.Labels[0] == value && block.Settings.Contains(result.Arm.Setting)))));
        return (Array.ConvertAll(values, value => $"{sweep.Settings[0].Names[0]} {value}"), [.. blocks]);
    }

    private sealed record Panel(string Title, ArmResult?[] Results);
}

using System.Globalization;
using System.Xml.Linq;

namespace Starling.Simulation.Tests.Runs.Drawings;

public sealed class DrawingTests
{
    private const string Text = "<b>&\"'";

    private static readonly Drawing _everyShape = new(100.5, 80.5,
    [
        new Line(Palette.Curve(0, 1), new(0.5, 0.5), new(9.5, 9.5)), new Area([new(0.5, 1), new(2, 3.5), new(4, 1)], Palette.Colour(1), 0.5),
        new Boxes([new(1.5, 1.5, 2.5, 2.5)], Palette.Colour(2), 0.5), new Dot(new(5.5, 5.5), 1.5, Palette.Faint),
        new Label(10.5, 60.5, "upwards", Anchor.Middle) { IsVertical = true },
        new Group([new Label(1.5, 20.5, Text) { IsTitle = true }]) { Offset = new(30.5, 0.5), Clip = new(0, 0, 60.5, 40.5), Title = Text },
    ])
    { Title = Text };

    [Fact]
    public void Svg_EscapesLabelsAndTitles() =>
        Assert.Equal(3, XElement.Parse(SvgDrawing.ForScreen(_everyShape)).DescendantNodes().OfType<XText>().Count(text => text.Value == Text));

    [Fact]
    public void Svg_DoesNotDependOnTheCulture()
    {
        var (expected, before, comma) = (SvgDrawing.ForPrint(_everyShape), CultureInfo.CurrentCulture, new CultureInfo(""));
        comma.NumberFormat.NumberDecimalSeparator = ",";
        CultureInfo.CurrentCulture = comma;
        try
        {
            Assert.Equal(expected, SvgDrawing.ForPrint(_everyShape));
        }
        finally
        {
            CultureInfo.CurrentCulture = before;
        }
    }

    [Fact]
    public void OnlySvgForScreens_FollowsDarkMode()
    {
        Assert.Contains($"[stroke=\"{Palette.Colour(0)}\"] {{ stroke: {Palette.All[0].Dark} }}", SvgDrawing.ForScreen(_everyShape));
        Assert.DoesNotContain("prefers-color-scheme", SvgDrawing.ForPrint(_everyShape));
    }

    [LatexFact]
    public void Pdf_TakesEveryShape_AndKeepsTextAsText()
    {
        using var folder = new TempFolder();
        File.WriteAllBytes(folder["all.pdf"], PdfDrawing.Write(_everyShape));

        var text = Tool.Run(folder.Path, "pdftotext", "all.pdf", "-");

        Assert.All([Text, "upwards"], label => Assert.Contains(label, text));
    }

    [Fact]
    public void Grid_StartsANewRow_BelowTheTallestPanel()
    {
        var grid = Drawing.Grid([new(100, 50, []), new(100, 70, []), new(100, 50, [])], columns: 2);

        Assert.Equal([new(8, 8), new(116, 8), new(8, 86)], grid.Shapes.Cast<Group>().Select(panel => panel.Offset));
        Assert.Equal((224, 144), (grid.Width, grid.Height));
    }
}

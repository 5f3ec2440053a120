using System.Text.RegularExpressions;
using System.Xml.Linq;
using Starling.Simulation.Tests.Runs.Planning;

namespace Starling.Simulation.Tests.Runs.Charts;

public sealed partial class PartitionSvgTests
{
    [Fact]
    public void EveryClassOfAClient_IsACell_DarkerWithMoreSamples()
    {
        var picture = Draw(PartitionReportTests.Of([0, 0, 0, 0, 1, 1, 2], [0, 0, 0, 1, 1, 1, 0]));
        var shades = picture.Descendants("path").Where(path => path.Attribute("fill-opacity") is not null).Skip(1).ToArray();

        Assert.Equal([2, 1, 1], shades.Select(shade => Cells(shade).Count()));
        Assert.Equal(shades.OrderBy(Opacity), shades);
        Assert.Equal(1, Opacity(shades[^1]));

        static double Opacity(XElement path) => (double)path.Attribute("fill-opacity")!;
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(10, 10)]
    [InlineData(1000, 100)]
    [InlineData(4321, 700)]
    public void AnyNumberOfClientsAndClasses_FitsThePicture(int clients, int classes)
    {
        var samples = Enumerable.Range(0, Math.Max(clients, classes)).ToArray();
        var svg = new PartitionSvg(
            PartitionReportTests.Of(Array.ConvertAll(samples, i => i % classes), Array.ConvertAll(samples, i => i % clients)), "x");
        var cells = XElement.Parse($"<svg>{svg.Draw()}</svg>").Descendants("path").SelectMany(Cells).ToArray();

        Assert.InRange(svg.Width, 300, 1100);
        Assert.InRange(svg.Height, 150, 600);
        Assert.NotEmpty(cells);
        Assert.All(cells, cell => Assert.True(cell.X >= 0 && cell.X < svg.Width && cell.Y > 0 && cell.Y < svg.Height, $"{cell}"));
    }

    [Fact]
    public void Title_TellsWhatIsSeen()
    {
        var picture = Draw(PartitionReportTests.Of([0, 1, 1], [0, 1, 1]), "<a>");

        Assert.Equal("Samples per class and client (<a>: 3 samples, 2 clients)", picture.Element("title")!.Value);
    }

    private static XElement Draw(PartitionReport report, string name = "x") => XElement.Parse($"<svg>{new PartitionSvg(report, name).Draw()}</svg>");

    private static IEnumerable<(double X, double Y)> Cells(XElement path) =>
        Corner().Matches((string)path.Attribute("d")!).Select(corner => (double.Parse(corner.Groups[1].Value), double.Parse(corner.Groups[2].Value)));

    [GeneratedRegex("M([0-9.]+) ([0-9.]+)")]
    private static partial Regex Corner();
}

using Starling.Simulation.Tests.Runs.Planning;

namespace Starling.Simulation.Tests.Runs.Charts;

public sealed class PartitionFigureTests
{
    [Fact]
    public void EveryClassOfAClient_IsACell_DarkerWithMoreSamples()
    {
        var figure = PartitionFigure.Draw(PartitionReportTests.Of([0, 0, 0, 0, 1, 1, 2], [0, 0, 0, 1, 1, 1, 0]), "x");

        // The bars come first, and the 20 shades of the colour scale last.
        var shades = figure.Shapes.OfType<Boxes>().ToArray()[1..^20];
        Assert.Equal([2, 1, 1], shades.Select(shade => shade.Items.Length));
        Assert.Equal(shades.OrderBy(shade => shade.Opacity), shades);
        Assert.Equal(1, shades[^1].Opacity);
    }

    [Fact]
    public void AColumnForTwoClients_ShowsTheFirst()
    {
        int[] clients = [.. Enumerable.Range(0, 2000)];

        var figure = PartitionFigure.Draw(PartitionReportTests.Of(Array.ConvertAll(clients, client => client % 2), clients), "x");

        var cells = Assert.Single(figure.Shapes.OfType<Boxes>().ToArray()[1..^20]).Items;
        Assert.Equal((1000, 1), (cells.Length, cells.DistinctBy(cell => cell.Y).Count()));
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(10, 10)]
    [InlineData(1000, 100)]
    [InlineData(4321, 700)]
    public void AnyNumberOfClientsAndClasses_FitsThePicture(int clients, int classes)
    {
        var samples = Enumerable.Range(0, Math.Max(clients, classes)).ToArray();
        var figure = PartitionFigure.Draw(
            PartitionReportTests.Of(Array.ConvertAll(samples, i => i % classes), Array.ConvertAll(samples, i => i % clients)), "x");
        var cells = figure.Shapes.OfType<Boxes>().SelectMany(boxes => boxes.Items).ToArray();

        Assert.InRange(figure.Width / Drawing.Pixel, 300, 1100);
        Assert.InRange(figure.Height / Drawing.Pixel, 150, 600);
        Assert.NotEmpty(cells);
        Assert.All(cells, cell => Assert.True(cell.X >= 0 && cell.Right < figure.Width && cell.Y > 0 && cell.Bottom < figure.Height, $"{cell}"));
    }

    [Fact]
    public void Title_DescribesTheFigure() => Assert.Equal(
        "Samples per class and client (<a>: 3 samples, 2 clients)",
        PartitionFigure.Draw(PartitionReportTests.Of([0, 1, 1], [0, 1, 1]), "<a>").Title);
}

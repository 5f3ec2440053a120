namespace Starling.Simulation.Tests.Runs.Charts;

public class TimelineFigureTests
{
    [Fact]
    public void Bars_AreAsLongAsTheActivities_AndTheCriticalUpdateIsOutlined()
    {
        var figure = TimelineFigure.Draw([new(1, 0, 10, Critical: 7, 2, [new(3, 0, 1, 2, 3), new(7, 0, 2, 9, 10)])]);

        Box[][] bars = [.. figure.Shapes.OfType<Boxes>().Select(activity => activity.Items)];
        Assert.Equal([1, 2, 1, 7, 1, 1], bars.SelectMany(boxes => boxes).Select(box => Math.Round(box.Width / bars[0][0].Width, 9)));
        Assert.True(bars[0][0].Bottom < bars[0][1].Y);
        var outline = Assert.Single(figure.Shapes.OfType<Line>(), line => line.Pen.Colour == Palette.Ink).Points;
        Assert.Equal(new(bars[0][1].X, bars[0][1].Y), outline[0]);
        Assert.Equal(bars[2][1].Right, outline[2].X, 1e-9);
    }
}

namespace Starling.Simulation.Tests.Runs.Charts;

public class ChartFigureTests
{
    [Fact]
    public void Curves_HaveAPointForEachValue_AndMarkersIfTheyAreShort()
    {
        var shapes = Draw(Curve("a", 40), Curve("b", 7), Curve("c", 1)).Shapes.OfType<Group>().SelectMany(curve => curve.Shapes).ToArray();
        Assert.Equal([40, 7], shapes.OfType<Line>().Select(line => line.Points.Length));
        Assert.Equal(8, shapes.OfType<Dot>().Count());
    }

    [Fact]
    public void EveryPoint_IsInsideTheFigure()
    {
        var figure = Draw(Curve("a", 40), Curve("b", 7));
        Assert.All(figure.Shapes.OfType<Group>().SelectMany(curve => curve.Shapes.OfType<Line>().Single().Points), point =>
        {
            Assert.InRange(point.X, 0, figure.Width);
            Assert.InRange(point.Y, 0, figure.Height);
        });
    }

    [Fact]
    public void TheLegend_WrapsIntoRows_AndOmitsEmptyCurves()
    {
        var figure = Draw([Curve("run without points", 0), .. Enumerable.Range(0, 12).Select(i => Curve($"run number {i}", 3))]);
        var names = figure.Shapes.OfType<Label>().Where(label => label.Text.StartsWith("run ", StringComparison.Ordinal)).ToArray();
        Assert.Equal((12, 4), (names.Length, names.DistinctBy(label => label.Y).Count()));
        Assert.Equal(Draw(Curve("a", 3)).Height + 36, figure.Height);
    }

    [Fact]
    public void Series_OmitsValuesThatAreNotFinite() =>
        Assert.Equal([new Point(1, 5)], Series.Finite("a", [(1, 5.0), (2, null), (3, double.NaN), (4, double.PositiveInfinity)]).Points);

    [Fact]
    public void Downsample_KeepsEndsAndExtremes()
    {
        var points = Enumerable.Range(0, 50_000).Select(i => new Point(i, i == 33_333 ? 99 : i == 12_345 ? -99 : i % 7)).ToArray();
        var kept = new Series("a", points).Downsample(1000);
        Assert.InRange(kept.Count, 500, 1000);
        Assert.Equal((points[0], points[^1]), (kept[0], kept[^1]));
        Assert.Contains(points[33_333], kept);
        Assert.Contains(points[12_345], kept);
        Assert.Equal(kept.OrderBy(p => p.X), kept);
    }

    private static Drawing Draw(params Series[] curves) => ChartFigure.Draw(new("title", Quantity.Rounds, Quantity.Loss, curves));

    private static Series Curve(string name, int points) => new(name, [.. Enumerable.Range(1, points).Select(i => new Point(i, 1.0 / i))]);
}

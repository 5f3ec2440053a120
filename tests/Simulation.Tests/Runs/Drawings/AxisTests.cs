namespace Starling.Simulation.Tests.Runs.Drawings;

public class AxisTests
{
    private static readonly Quantity _number = new("", Unit.Number);

    [Theory]
    [InlineData(0, 1, new[] { 0, 0.2, 0.4, 0.6, 0.8, 1 })]
    [InlineData(0.13, 2.2, new[] { 0, 0.5, 1, 1.5, 2, 2.5 })]
    [InlineData(-3, 8, new double[] { -5, 0, 5, 10 })]
    public void Ticks_EncloseTheValuesInRoundSteps(double min, double max, double[] expected) =>
        Assert.Equal(expected, TicksOf(_number, min, max), AreClose);

    [Fact]
    public void Counts_StartAtZero_AndHaveIntegerTicks() => Assert.Equal([0, 1, 2], TicksOf(Quantity.Rounds, 1, 2));

    [Fact]
    public void ATightAxis_EndsAtTheLargestValue()
    {
        var axis = Axis.Fit(Quantity.Rounds, [23], tight: true);
        Assert.Equal((1, "20"), (axis.Position(23), axis.Ticks[^1].Text));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(-0.25)]
    [InlineData(1e12)]
    public void OneValue_StillGivesARange(double value)
    {
        var ticks = TicksOf(_number, value);
        Assert.True(ticks[0] < value && value < ticks[^1]);
        Assert.InRange(ticks.Length, 3, 12);
    }

    [Theory]
    [InlineData(0.9, false)]
    [InlineData(0.009, true)]
    [InlineData(0, false)]
    public void PositiveLosses_AreLogarithmic_BeyondTwoDecades(double least, bool log)
    {
        var axis = Axis.Fit(Quantity.Loss, [1, least]);
        Assert.Equal((log, log ? "log scale" : ""), (axis.IsLog, axis.Caption));
    }

    [Fact]
    public void LogarithmicTicks_ArePowersOfTen_AtEqualDistances()
    {
        var axis = Axis.Fit(Quantity.Loss, [0.002, 0.7]);
        Assert.Equal([1e-3, 1e-2, 1e-1, 1], axis.Ticks.Select(tick => tick.Value), AreClose);
        Assert.Equal([0, 1.0 / 3, 2.0 / 3, 1], axis.Ticks.Select(tick => axis.Position(tick.Value)), AreClose);
        Assert.InRange(TicksOf(Quantity.Loss, 1e-30, 1).Length, 4, 8);
    }

    [Theory]
    [InlineData(Unit.Bytes, 1e3 - 50, "B", "1,000", 1e3)]
    [InlineData(Unit.Bytes, 2e6, "MB", "2", 2e6)]
    [InlineData(Unit.Seconds, 590, "min", "10", 600)]
    [InlineData(Unit.Share, 0.99, "%", "100", 1)]
    public void Ticks_AreLabelledInASuitableUnit(Unit unit, double max, string caption, string text, double end)
    {
        var axis = Axis.Fit(new("", unit), [0, max]);
        Assert.Equal((caption, new Tick(end, text), 1), (axis.Caption, axis.Ticks[^1], axis.Position(end)));
    }

    private static double[] TicksOf(Quantity quantity, params double[] values) => [.. Axis.Fit(quantity, values).Ticks.Select(tick => tick.Value)];

    private static bool AreClose(double a, double b) => Math.Abs(a - b) < 1e-12;
}

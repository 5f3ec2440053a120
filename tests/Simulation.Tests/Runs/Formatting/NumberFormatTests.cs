namespace Starling.Simulation.Tests.Runs.Formatting;

public class NumberFormatTests
{
    [Theory]
    [InlineData(0.0, "0 B")]
    [InlineData(999.0, "999 B")]
    [InlineData(2600.0, "2.60 kB")]
    [InlineData(5.77e6, "5.77 MB")]
    [InlineData(2e18, "2000.00 PB")]
    [InlineData(null, "–")]
    public void Bytes_HaveTheUnitThatSuits(double? bytes, string text) => Assert.Equal(text, NumberFormat.Bytes(bytes, 2));

    [Theory]
    [InlineData(0.0, "0 s", "0 s")]
    [InlineData(0.0123, "0.012 s", "0.0123 s")]
    [InlineData(0.48, "0.5 s", "0.48 s")]
    [InlineData(42.0, "42 s", "42.0 s")]
    [InlineData(600.0, "10 min", "10.0 min")]
    [InlineData(9000.0, "2.5 h", "2.50 h")]
    [InlineData(864000.0, "10 days", "10.0 days")]
    [InlineData(null, "–", "–")]
    public void Durations_HaveTheUnitThatSuits(double? seconds, string text, string precise) =>
        Assert.Equal((text, precise), (NumberFormat.Duration(seconds), NumberFormat.Duration(seconds, 3)));

    [Theory]
    [InlineData(0, "0")]
    [InlineData(0.05, "0.05")]
    [InlineData(1500, "1,500")]
    [InlineData(-2.5, "−2.5")]
    [InlineData(1e-6, "1e−6")]
    [InlineData(2e9, "2e9")]
    public void Ticks_AreShort(double tick, string text) => Assert.Equal(text, NumberFormat.Tick(tick));

    [Fact]
    public void TheDefaults_SuitATerminal() => Assert.Equal(
        ["1.5 kB", "95.0 %", "0.1235", "–"],
        [NumberFormat.Bytes(1500), NumberFormat.Percent(0.95), NumberFormat.Number(0.123456), NumberFormat.Number(null)]);

    [Theory]
    [InlineData(0.94999, "95.00 %")]
    [InlineData(0.0, "0.00 %")]
    [InlineData(1.0, "100.00 %")]
    [InlineData(0.99999, "99.999 %")]
    [InlineData(0.000012, "0.0012 %")]
    [InlineData(null, "–")]
    public void Percent_HasTwoDecimals_AndMoreNearBothEnds(double? share, string text) => Assert.Equal(text, NumberFormat.Percent(share, 2));

    [Theory]
    [InlineData(12.0, "12")]
    [InlineData(0.004, "0.004")]
    [InlineData(1234567.0, "1,234,567")]
    [InlineData(null, "–")]
    public void Count_HasSeparators_AndShowsSmallMeans(double? count, string text) => Assert.Equal(text, NumberFormat.Count(count));

    [Theory]
    [InlineData(0.0, "0")]
    [InlineData(1.0, "1")]
    [InlineData(-2.5, "-2.5")]
    [InlineData(0.0507471, "0.05075")]
    [InlineData(1.31595e-5, "1.316e-5")]
    [InlineData(-1e-30, "-1e-30")]
    [InlineData(0.9999868405, "0.99998684")]
    [InlineData(0.99995, "0.99995")]
    [InlineData(0.9493, "0.9493")]
    [InlineData(123456.7, "123457")]
    [InlineData(1e6, "1000000")]
    [InlineData(2.5e20, "2.5e20")]
    [InlineData(double.NaN, "NaN")]
    public void SignificantDigits_NeverShowZeroOrOneForAnotherNumber(double value, string text) =>
        Assert.Equal(text, NumberFormat.Number(value));

    [Fact]
    public void SignificantDigits_OfANumberNextToOne_DifferFromOne() =>
        Assert.All(Enumerable.Range(1, 52), bits => Assert.NotEqual("1", NumberFormat.Number(1 - Math.Pow(2, -bits))));
}

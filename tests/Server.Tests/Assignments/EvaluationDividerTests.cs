using Xunit;

namespace Starling.Server.Tests.Assignments;

public sealed class EvaluationDividerTests
{
    private readonly EvaluationDivider _divider = new("here", new(Threads: 1, SecondsPerSample: 1, SecondsPerMessage: 0));

    [Fact]
    public void UnknownSilos_GetEqualParts_ThatBeginWithAPiece() =>
        Assert.Equal([("here", 0..300), ("a", 300..600), ("b", 600..850)], _divider.Divide(850, 100, ["a", "b"]));

    [Fact]
    public void ASiloThatIsThreeTimesAsFast_GetsThreeQuarters()
    {
        _divider.Paces["a"].Measured(new(300, 100), threads: 1, seconds: 100, secondsPerMessage: 0);

        Assert.Equal([("here", 0..200), ("a", 200..800)], _divider.Divide(800, 100, ["a"]));
    }

    [Fact]
    public void ASiloWhoseMessagesTakeTooLong_GetsNothing()
    {
        _divider.Paces["a"].Measured(new(100, 100), threads: 1, seconds: 100, secondsPerMessage: 800);

        Assert.Equal([("here", 0..800)], _divider.Divide(800, 100, ["a"]));
    }

    [Fact]
    public void ASiloThatFailed_IsAskedAgainLater()
    {
        _divider.Paces["a"].Failed();

        Assert.Equal([1, 1, 2], Enumerable.Range(0, 3).Select(_ => _divider.Divide(800, 100, ["a"]).Count));
    }
}

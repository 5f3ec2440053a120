using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Starling.Server.Tests.Execution;

public sealed class AttemptsTests
{
    [Fact]
    public void OfTwoAttempts_TheLaterHasTheHigherNumberOrRound()
    {
        var attempts = new Attempts(At(2_000_000_000));
        var last = (Number: 0, Round: 0);

        foreach (var round in (int[])[1, 2, 2, 2, 3, 1, 2, 2])
        {
            var next = (attempts.Next(round), round);
            Assert.True(next.CompareTo(last) > 0, $"{next} follows {last}");
            last = next;
        }
    }

    [Fact]
    public void ASiloThatTakesOver_NumbersHigher()
    {
        var before = new Attempts(At(2_000_000_000));
        var after = new Attempts(At(2_000_000_005));
        foreach (var round in Enumerable.Range(1, 1000))
            before.Next(round);

        Assert.True(after.Next(1000) > before.Next(1000));
    }

    private static FakeTimeProvider At(long seconds) => new(DateTimeOffset.FromUnixTimeSeconds(seconds));
}

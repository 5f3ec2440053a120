using Starling.Algorithms.Secure;

namespace Starling.Algorithms.Tests.Secure;

public sealed class SecureSimulationTests
{
    [Theory]
    [InlineData(1, 3, 7)]
    [InlineData(2, 3, 7)]
    [InlineData(3, 3, 10)]
    [InlineData(1, 4, 0)]
    [InlineData(2, 4, 0)]
    [InlineData(3, 4, 0)]
    public void OfTenClients_ThreeMayFallSilent_AndNotFour(int phase, int silent, int summed)
    {
        var course = Run(10, (exchange, client) => (int)exchange == phase && client < silent);

        Assert.Equal((summed == 0, summed, silent), (course.IsVoid, course.Summed.Length, course.Silent));
    }

    [Fact]
    public void SilentClients_OfAllExchanges_CountTogether() =>
        Assert.True(Run(10, (exchange, client) => client == (int)exchange || (client == 0 && exchange == SecureExchange.Share)).IsVoid);

    [Theory]
    [InlineData(50, 1, false)]
    [InlineData(51, 1, true)]
    [InlineData(200, 5, false)]
    public void InARing_EveryNeighbourhoodNeedsItsThreshold(int silent, int apart, bool isVoid)
    {
        // Across the ring's end.
        var gone = Enumerable.Range(0, silent).Select(i => (980 + (i * apart)) % 1000).ToHashSet();

        Assert.Equal(isVoid, Run(1000, (exchange, client) => exchange == SecureExchange.Mask && gone.Contains(client)).IsVoid);
    }

    [Theory]
    [InlineData(10, 1202, 2132)]
    [InlineData(100, 11_282, 21_752)]
    [InlineData(151, 16_994, 32_870)]
    [InlineData(4096, 16_994, 32_870)]
    public void Bytes_BesideTheUpdate_StopGrowingAt151Clients(int clients, long up, long down)
    {
        var course = Run(clients, (_, _) => false);

        Assert.Equal((up, down), (course.Up(clients - 1), course.Down(clients - 1)));
    }

    [Fact]
    public void WithTooFewKeys_NothingFollows()
    {
        var course = Run(2, (_, _) => false);

        Assert.Equal((true, SecureSimulation.KeyBytes, 0), (course.IsVoid, course.Up(0), course.Down(0)));
    }

    private static SecureSimulation Run(int clients, Func<SecureExchange, int, bool> isSilent)
    {
        int[] all = [.. Enumerable.Range(0, clients)];
        var course = new SecureSimulation(all, integers: 0, () => all, least: 3);
        while (course.Next is { } exchange)
            course.Pass(client => isSilent(exchange, client));
        return course;
    }
}

using Xunit;

namespace Starling.Server.Tests.Startup;

[Slow]
public sealed class ClusterTests : IDisposable
{
    private readonly TempFolder _folder = new();

    private ServerOptions Options => new() { Data = _folder.Path, GrpcUrl = new("http://127.0.0.1:0"), HttpUrl = new("http://127.0.0.1:0"), Devices = "cpu" };

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task AClusterWithoutADatabase_IsRefused()
    {
        var options = Options with { Cluster = new("a", System.Net.IPAddress.Loopback, 11111, 30000) };

        Assert.StartsWith("--cluster: ", (await Assert.ThrowsAsync<InputException>(() => StarlingServer.StartAsync(options))).Message);
    }

    [Theory]
    [InlineData("Hots=127.0.0.1;Password=not-to-be-told", "not a valid connection string")]
    [InlineData("not-to-be-told", "not a valid connection string")]
    public async Task ADatabaseThatCannotBeUsed_IsBadInput_AndItsPasswordIsNotTold(string connection, string reason)
    {
        var message = (await Assert.ThrowsAsync<InputException>(() => StarlingServer.StartAsync(Options with { Database = connection }))).Message;

        Assert.Contains(reason, message);
        Assert.DoesNotContain("not-to-be-told", message);
    }
}

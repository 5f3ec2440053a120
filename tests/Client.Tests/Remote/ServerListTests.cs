using System.Net;
using System.Net.Sockets;
using Starling.Client.Remote;

namespace Starling.Client.Tests.Remote;

[Integration]
public sealed class ServerListTests(ServedFolder served) : IClassFixture<ServedFolder>
{
    [Fact]
    public async Task ARefusedConnection_IsNamed_AndTheNextServerIsUsed()
    {
        // A port that is bound, but not listening, refuses connections.
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var down = $"http://{socket.LocalEndPoint}";

        var alone = await Captured.RunAsync("list", "--server", down);
        var listed = await Captured.RunAsync(
            "submit", SourceTree.Path("examples/quickstart.yaml"), "--set", "rounds=1", "--watch", "--server", $"{down},{served.Url}");

        Assert.Equal(ExitCode.Unreachable, alone.Code);
        Assert.Contains($"{down}/: the server cannot be reached: the connection was refused. Start a server", alone.Error);
        Assert.Contains("To see local runs, use `starling page`", alone.Error);
        Assert.True(listed.Code == ExitCode.Done, listed.Error);
    }

    [Fact]
    public async Task AfterAFailure_TheNextCallGoesToAnotherServer()
    {
        var first = new ServedFolder();
        await first.InitializeAsync();
        using var server = new ServerConnection([new Uri(first.Url), new Uri(served.Url)], null);
        await CountExperiments();
        Assert.Equal(new Uri(first.Url), server.Address);

        await first.DisposeAsync();

        Assert.True((await Assert.ThrowsAsync<ServerException>(CountExperiments)).IsAway);
        await CountExperiments();
        Assert.Equal(new Uri(served.Url), server.Address);

        async Task<int> CountExperiments() => await server.List(newest: 0, CancellationToken.None).CountAsync();
    }
}

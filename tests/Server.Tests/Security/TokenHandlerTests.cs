using System.Net;
using Grpc.Core;
using Xunit;

namespace Starling.Server.Tests.Security;

/// <summary>No request leaves the process here.</summary>
public sealed class TokenHandlerTests
{
    private readonly IPEndPoint _endpoint = new(IPAddress.Loopback, FreePort.Next());
    private readonly List<string> _sent = [];

    [Theory]
    [InlineData("127.0.0.1", "owner", "127.0.0.1")]
    [InlineData("localhost", "owner", "127.0.0.1")]
    [InlineData("127.0.0.2", "", "127.0.0.2")]
    [InlineData("[::1]", "", "[::1]")]
    [InlineData("starling.example", "", "starling.example")]
    public async Task TheOwnersToken_GoesOnlyToTheAddressThatItsServerHasBound(string host, string token, string target)
    {
        using var file = OwnerTokenFile.Write(_endpoint, "owner");

        await Call($"http://{host}:{_endpoint.Port}", token: null);

        Assert.Equal([$"{target}/call {token}"], _sent);
    }

    [Fact]
    public async Task AFileWithoutItsServer_IsNotSent()
    {
        var file = OwnerTokenFile.Write(_endpoint, "owner");
        file.Dispose();
        Assert.False(File.Exists(file.FilePath));
        await File.WriteAllTextAsync(file.FilePath, "stale");
        await File.WriteAllTextAsync($"{file.FilePath}.lock", "");

        await Call($"http://{_endpoint}", token: null);
        using (OwnerTokenFile.Write(_endpoint, "next"))
            await Call($"http://{_endpoint}", token: null);

        Assert.Equal(["127.0.0.1/call ", "127.0.0.1/call next"], _sent);
    }

    [Fact]
    public async Task AServerThatStartsDuringACall_IsAskedAgain()
    {
        OwnerTokenFile? file = null;

        var failure = await Assert.ThrowsAsync<RpcException>(() => Call($"http://{_endpoint}", token: null, () =>
        {
            file = OwnerTokenFile.Write(_endpoint, "new");
            return new() { Headers = { { "grpc-status", "16" } } };
        }));
        file!.Dispose();

        Assert.Equal(StatusCode.Unavailable, failure.StatusCode);
    }

    [Fact]
    public async Task APlainRemoteAddress_GetsATokenOnlyAfterItHasAnswered()
    {
        const string Probe = "starling.example/grpc.health.v1.Health/Check ";

        var failure = await Assert.ThrowsAsync<RpcException>(() => Call("http://starling.example", "secret", () => throw new HttpRequestException()));
        await Call("http://starling.example", "secret");
        await Call("https://starling.example", "secret");

        Assert.Contains("try https://", failure.Status.Detail);
        Assert.Equal([Probe, Probe, "starling.example/call secret", "starling.example/call secret"], _sent);
    }

    private async Task Call(string server, string? token, Func<HttpResponseMessage>? answer = null)
    {
        var handler = new TokenHandler(new(server), new Recorder(_sent, answer ?? (() => new())));
        using var invoker = new HttpMessageInvoker(handler);
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(handler.Target, "/call"));
        if (token is not null)
            request.Headers.Authorization = new("Bearer", token);
        using var response = await invoker.SendAsync(request, CancellationToken.None);
    }

    private sealed class Recorder(List<string> sent, Func<HttpResponseMessage> answer) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            sent.Add($"{request.RequestUri!.Host}{request.RequestUri.AbsolutePath} {request.Headers.Authorization?.Parameter}");
            return Task.FromResult(answer());
        }
    }
}

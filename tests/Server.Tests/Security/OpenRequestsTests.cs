using Xunit;

namespace Starling.Server.Tests.Security;

[Slow]
public sealed class OpenRequestsTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory(Timeout = 60_000)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task AStream_EndsWithItsToken_AndOthersGoOn(bool isRevoked)
    {
        var tokens = new Tokens(_folder.Path, TimeProvider.System);
        var (token, other) = (tokens.Create(Role.Client, 0, isRevoked ? null : 5.0 / 86400), tokens.Create(Role.Client, 1, null));
        await using var host = await FederationHost.Start(_folder.Path);
        host.Submit(ExternalDigits.Of(Digits.Of("fedavg", rounds: 1000)));
        using var first = await FakeClient.Join(host, 0, token);
        using var second = await FakeClient.Join(host, 1, other);

        if (isRevoked)
            tokens.Revoke(token.Split('.')[0]);

        await first.Refusal();
        await second.Next(message => message.Heartbeat is not null);
        await Assert.ThrowsAsync<Grpc.Core.RpcException>(() => FakeClient.Join(host, 0, token));
    }
}

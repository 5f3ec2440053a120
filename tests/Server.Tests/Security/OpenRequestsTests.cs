using System.Text.Json.Nodes;
using Xunit;

namespace Starling.Server.Tests.Security;

[Slow]
public sealed class OpenRequestsTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Long]
    [Theory(Timeout = 60_000)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task AStream_EndsWithItsToken_AndOthersGoOn(bool isRevoked)
    {
        var tokens = new Tokens(_folder.Path, TimeProvider.System);
        var token = tokens.Create(Role.Client, 0, days: 1);
        var other = tokens.Create(Role.Client, 1, days: null);
        await using var host = await FederationHost.Start(_folder.Path);
        host.Submit(ExternalDigits.Of(Digits.Of("fedavg", rounds: 1000)));
        using var first = await FakeClient.Join(host, 0, token);
        using var second = await FakeClient.Join(host, 1, other);

        if (isRevoked)
            tokens.Revoke(token.Split('.')[0]);
        else
            ShortenFirstToken();

        await first.Refusal();
        await second.Next(message => message.Heartbeat is not null);
        await Assert.ThrowsAsync<Grpc.Core.RpcException>(() => FakeClient.Join(host, 0, token));
    }

    // A token that is short-lived from the start can expire before a busy machine has started the server.
    private void ShortenFirstToken()
    {
        var records = JsonNode.Parse(File.ReadAllText(_folder["tokens.json"]))!;
        records[0]!["expires"] = TimeProvider.System.GetUtcNow().AddSeconds(2);
        File.Move(_folder.Write("changed.json", records.ToJsonString()), _folder["tokens.json"], overwrite: true);
    }
}

using Grpc.Core;
using Starling.Protos.V1;
using Xunit;

namespace Starling.Server.Tests.Secure;

[Slow]
public sealed class AdmissionTests : IDisposable
{
    private static readonly string _secure = Digits.Of("fedavg", more: "secure_aggregation: { max_samples: 1000 }\n");
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact(Timeout = 120_000)]
    public async Task WhoCannotOrWillNotTakePart_IsToldWhyBeforeAnyWork()
    {
        await using var host = await FederationHost.Start(_folder["server"]);
        var data = ExternalDigits.Read(ExternalDigits.Export(_secure, _folder.Path)[0]);
        var (secure, plain) = (host.Submit(ExternalDigits.Of(_secure)), host.Submit(ExternalDigits.Of(Digits.Of("fedavg"))));
        var small = host.Submit(ExternalDigits.Of(_secure.Replace("max_samples: 1000", "max_samples: 2")));

        using var old = new FakeClient(host);
        await old.Send(new() { Hello = new() { Protocol = 1, Experiment = secure } });
        var refusal = await old.Refusal();

        Assert.Equal((StatusCode.FailedPrecondition, true), (refusal.StatusCode, refusal.Status.Detail.EndsWith("its updates; update the client.", StringComparison.Ordinal)));
        Assert.Contains($"the limit is 2, but client 0 has {data.Count} samples", (await Join(small, null)).Message);
        Assert.Contains("requires secure aggregation over at least 5 clients, but a round of this experiment has at most 4", (await Join(secure, 5)).Message);
        Assert.Contains("has no secure_aggregation section", (await Assert.ThrowsAsync<InputException>(() => Join(plain, 3))).Message);
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => Join(secure, 2));

        Task<JoinEnd> Join(string id, int? least) => new Joiner(new(host.Address, id, 0, data, _folder["states"]) { Secure = least }).Run(default);
    }

    [Fact(Timeout = 120_000)]
    public async Task RepliesThatAreNoKeys_AreExcluded()
    {
        await using var host = await FederationHost.Start(_folder["server"]);
        host.Submit(ExternalDigits.Of(_secure.Replace("count: 4", "count: 6")));

        Assert.Contains("must consist of two different points", await Answer(0, isPlain: false));
        Assert.Contains("the length must be 130", await Answer(1, isPlain: true));

        async Task<string> Answer(uint number, bool isPlain)
        {
            using var client = new FakeClient(host);
            await client.Send(new() { Hello = new() { Protocol = 1, Client = number, SecureSums = 1 } });
            var welcome = (await client.Next(message => message.Welcome is not null)).Welcome;
            await client.Send(new() { Ready = new() { Samples = 10, LaterKeys = { welcome.LaterKeys } } });
            var (order, bytes) = (await client.NextOrder(), new byte[isPlain ? welcome.Initial.Length : 130]);
            await (!isPlain
                ? client.Answer(order, bytes)
                : client.Send(new() { Reply = new Reply { Order = order.Number, Message = FakeClient.Announce(bytes) } }));
            return (await client.NextExcluded()).Reason;
        }
    }

}

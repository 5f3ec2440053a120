using Google.Protobuf;
using Starling.Protos.V1;

namespace Starling.Client.Tests.Joining;

/// <summary>Equal fingerprints mean that a kept reply is sent again, so whatever the work depends on must change it.</summary>
public sealed class RequestFingerprintTests
{
    private static readonly byte[] _before = [1, 2, 3];

    public static TheoryData<string, Action<Order>> Changes => new()
    {
        { "kind", order => order.Kind = Order.Types.Kind.Mix },
        { "round", order => order.Round++ },
        { "phase", order => order.Phase++ },
        { "state round", order => order.StateRound++ },
        { "follows", order => order.Follows++ },
        { "stepwise", order => order.Stepwise = !order.Stepwise },
        { "delta", order => order.Delta = !order.Delta },
        { "wants model", order => order.WantsModel = !order.WantsModel },
        { "message", order => order.Message = Announced(9) },
        { "no message", order => order.Message = null },
        { "sender", order => order.Inbox[0].From++ },
        { "weight", order => order.Inbox[0].Weight = MathF.BitIncrement(order.Inbox[0].Weight) },
        { "neighbour's message", order => order.Inbox[1].Message = Announced(9) },
        { "one neighbour less", order => order.Inbox.RemoveAt(1) },
    };

    [Fact]
    public void EqualOrders_HaveEqualFingerprints_WhateverTheirNumberInTheStream()
    {
        var again = Ordered();
        again.Number = 77;

        Assert.Equal(RequestFingerprint.Compute(Ordered(), _before), RequestFingerprint.Compute(again, _before));
        Assert.Equal(32, RequestFingerprint.Compute(Ordered(), []).Length);
    }

    [Theory]
    [MemberData(nameof(Changes), DisableDiscoveryEnumeration = true)]
    public void WhateverTheWorkDependsOn_ChangesTheFingerprint(string what, Action<Order> change)
    {
        var changed = Ordered();
        change(changed);

        Assert.False(RequestFingerprint.Compute(Ordered(), _before).AsSpan().SequenceEqual(RequestFingerprint.Compute(changed, _before)), what);
    }

    [Fact]
    public void TheStepBefore_ChangesTheFingerprint() =>
        Assert.NotEqual(RequestFingerprint.Compute(Ordered(), _before), RequestFingerprint.Compute(Ordered(), [1, 2, 4]));

    private static Order Ordered() => new()
    {
        Number = 1,
        Kind = Order.Types.Kind.Local,
        Round = 3,
        Phase = 1,
        StateRound = 2,
        Follows = 2,
        Message = Announced(1),
        Inbox =
        {
            new Inbound { From = 4, Weight = 0.25f, Message = Announced(2) },
            new Inbound { From = 5, Weight = 0.75f, Message = Announced(3) },
        },
    };

    private static Blob Announced(byte content) => new() { Length = 4, Sha256 = ByteString.CopyFrom([.. Enumerable.Repeat(content, 32)]) };
}

using Xunit;

namespace Starling.Server.Tests.Messaging;

public sealed class WaitingTests
{
    private static readonly DateTimeOffset _until = new(2026, 3, 1, 12, 30, 15, TimeSpan.FromHours(2));
    private readonly Waiting _waiting = new();

    [Fact]
    public void NothingIsSaid_WhereNobodyIsMissing()
    {
        Assert.Equal("", _waiting.Text);
        _waiting.For(3, [], 2);
        Assert.Equal("", _waiting.Text);
    }

    [Fact]
    public void TheMissing_AreNamedByWhatIsKnownOfThem()
    {
        _waiting.For(3, [new(1, Presence.Working, _until), new(4, Presence.Away, _until.AddSeconds(-5)), new(7, Presence.Away, _until), new(9, Presence.Away, _until)], 5);

        Assert.Equal(
            "Round 3 is waiting for clients 4, 7, 9 (not connected), client 1 (working) until 2026-03-01 10:30:15 UTC at the latest; "
            + "it needs 5 replies.",
            _waiting.Text);
    }

    [Fact]
    public void OfMany_TheFirstTenAreNamed()
    {
        _waiting.For(1, [.. Enumerable.Range(0, 25).Select(client => new AwaitedClient(client, Presence.Away, _until))], 25);

        Assert.Contains("for clients 0, 1, 2, 3, 4, 5, 6, 7, 8, 9 and 15 more (not connected) until ", _waiting.Text);
    }

    [Fact]
    public void ARoundWithTooFew_IsNewsOnce()
    {
        Assert.True(_waiting.TooFew(1, 2, 3, "Client 2: away."));
        Assert.False(_waiting.TooFew(1, 2, 3, "Client 2: away."));
        Assert.Equal("Round 1 received 2 replies and will be retried until it has 3. Client 2: away.", _waiting.Text);
        Assert.True(_waiting.TooFew(1, 1, 3, "Client 1: away. Client 2: away."));
    }

    [Fact]
    public void APause_EndsWithTheNextRound_WhileMissingClientsStay()
    {
        _waiting.Paused("the database is away.");
        Assert.EndsWith("the database is away.", _waiting.Text);
        _waiting.Begun();
        Assert.Equal("", _waiting.Text);

        _waiting.For(1, [new(0, Presence.Away, _until)], 1);
        _waiting.Begun();
        Assert.NotEqual("", _waiting.Text);
        _waiting.Over();
        Assert.Equal("", _waiting.Text);
    }
}

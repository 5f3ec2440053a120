using Xunit;

namespace Starling.Server.Tests.Grains;

public sealed class MailboxTests
{
    private static readonly RoundAddress _first = new("e", 1, 10);
    private readonly Mailbox _mailbox = new();

    [Fact]
    public async Task Take_WaitsForAllSenders_AndGivesTheirMessagesInTheirOrder()
    {
        var taken = _mailbox.Take(_first, 0, [4, 2, 7]);
        Put(_first, 0, 7);
        Put(_first, 0, 2);
        Assert.False(taken.IsCompleted);
        Assert.Equal([(0, 4)], _mailbox.Missing());

        Put(_first, 0, 4);

        Assert.Equal([4, 2, 7], (await taken).Select(From));
        Assert.Empty(_mailbox.Missing());
    }

    [Fact]
    public async Task Take_FindsWhatCameBefore()
    {
        Put(_first, 0, 1);
        Put(_first, 1, 1);

        Assert.Equal([1], (await _mailbox.Take(_first, 0, [1])).Select(From));
        Assert.Equal([1], (await _mailbox.Take(_first, 1, [1])).Select(From));
        Assert.Empty(await _mailbox.Take(_first, 2, []));
    }

    [Fact]
    public async Task APhase_DoesNotTakeTheMessagesOfAnother()
    {
        Put(_first, 1, 1);
        var taken = _mailbox.Take(_first, 0, [1]);

        Assert.False(taken.IsCompleted);
        Put(_first, 0, 1);
        await taken;
    }

    [Theory]
    [InlineData(2, 10)]
    [InlineData(1, 11)]
    public async Task ALaterRoundOrAttempt_EndsTheWaitAndDropsTheMessages(int round, int attempt)
    {
        Put(_first, 0, 1);
        var taken = _mailbox.Take(_first, 0, [1, 2]);
        var later = _first with { Round = round, Attempt = attempt };

        Put(later, 0, 2);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => taken);
        Assert.Equal([2], (await _mailbox.Take(later, 0, [2])).Select(From));
        var again = _mailbox.Take(later, 0, [1, 2]);
        Assert.False(again.IsCompleted);
    }

    [Fact]
    public async Task AnEarlierAttempt_IsIgnored_AndCannotBeTaken()
    {
        var later = _first with { Attempt = 11 };
        Put(later, 0, 1);

        // The attempt decides: rounds may be taken back, attempts are not.
        Put(_first with { Round = 5 }, 0, 2);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _mailbox.Take(_first, 0, [1]));
        Assert.Equal([1], (await _mailbox.Take(later, 0, [1])).Select(From));
    }

    private void Put(RoundAddress at, int phase, int from) => _mailbox.Put(new(at, phase, from, new(WireBuffer.Of([(byte)from]))));

    private static int From(NeighbourMessage message) => message.Content!.Buffer.Bytes[0];
}

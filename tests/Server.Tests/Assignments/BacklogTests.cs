using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Starling.Server.Tests.Assignments;

public sealed class BacklogTests
{
    private static readonly Speed _same = new(1, 1, 0);
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void AnEqualSilo_GetsHalfOfWhatIsLeft_AndItsClientsDoNotBeginHere()
    {
        var backlog = AfterTheFirst(10, 6, 4, 3, 1);

        Assert.Equal([1, 4], backlog.HandOver(_same));

        Assert.Equal([false, true, true, false], Enumerable.Range(1, 4).Select(backlog.TryBegin));
        Assert.Equal([true, false, true, true, false], Enumerable.Range(0, 5).Select(backlog.Has));
    }

    [Theory]
    [InlineData(1, 1, 0, 4)]
    [InlineData(3, 1, 0, 6)]
    [InlineData(1, 3, 0, 2)]
    [InlineData(1, 1, 10, 2)]
    [InlineData(1, 1, 40, 0)]
    [InlineData(1, 9, 0, 0)]
    public void ASiloGetsMore_TheFasterItAndItsMessagesAre(int threads, double secondsPerSample, double secondsPerMessage, int blocks) =>
        Assert.Equal(blocks, AfterTheFirst([.. Enumerable.Repeat(10L, 9)]).HandOver(new(threads, secondsPerSample, secondsPerMessage)).Length);

    [Fact]
    public void TheLastBlock_GoesOnlyIfThisSiloCannotBeginItNow()
    {
        Assert.Empty(AfterTheFirst(10, 4).HandOver(_same));

        var busy = AfterTheFirst(10, 8, 4);
        busy.TryBegin(1);
        Assert.Equal([2], busy.HandOver(_same));
        Assert.Empty(busy.HandOver(_same));
    }

    [Fact]
    public void ASiloThatStands_GivesAllButTheBlockThatItHasBegun()
    {
        var backlog = new Backlog([(0, 1), (0, 5), (1, 5), (2, 5), (2, 1)], 4, 1, _time);
        backlog.TryBegin(0);
        _time.Advance(TimeSpan.FromSeconds(100));

        Assert.Equal([2, 1], backlog.HandOver(_same));
        Assert.True(backlog.TryBegin(1));
    }

    [Fact]
    public void TheWaitForAState_DoesNotMakeASiloLookSlow()
    {
        var backlog = new Backlog([.. Enumerable.Repeat(10L, 9).Index()], 9, 1, _time);
        _time.Advance(TimeSpan.FromSeconds(1));
        backlog.TryBegin(0);
        _time.Advance(TimeSpan.FromSeconds(50));
        backlog.EndFetch(0);
        _time.Advance(TimeSpan.FromSeconds(10));
        backlog.End(0);

        Assert.Equal(50, backlog.FetchSeconds, 6);
        Assert.Equal(4, backlog.HandOver(_same).Length);
    }

    [Fact]
    public async Task ABlock_IsBegunOrHandedOver_NeverBoth()
    {
        for (var trial = 0; trial < 2000; trial++)
        {
            var backlog = new Backlog([.. Enumerable.Range(0, 16).Select(client => (client / 2, 1L))], 8, 1, TimeProvider.System);

            var giving = Task.Run(() => backlog.HandOver(new(1, 1e-12, 0)));
            int[] begun = [.. Enumerable.Range(0, 16).Where(client => Later(trial) && backlog.TryBegin(client))];

            var given = (await giving).SelectMany(block => new[] { 2 * block, (2 * block) + 1 });
            Assert.Equal(Enumerable.Range(0, 16), begun.Concat(given).Order());
        }

        static bool Later(int trial)
        {
            Thread.SpinWait(trial % 100);
            return true;
        }
    }

    // A client per block; the first has taken a second per sample.
    private Backlog AfterTheFirst(params long[] samples)
    {
        var backlog = new Backlog([.. samples.Index()], samples.Length, 1, _time);
        _time.Advance(TimeSpan.FromSeconds(1));
        backlog.TryBegin(0);
        _time.Advance(TimeSpan.FromSeconds(samples[0]));
        backlog.End(0);
        return backlog;
    }
}

using System.Collections.Concurrent;

namespace Starling.Training.Tests.Threads;

public sealed class ThreadTeamTests
{
    private static readonly TimeSpan _patience = TimeSpan.FromSeconds(60);

    [Theory]
    [InlineData(1, 100)]
    [InlineData(3, 100)]
    [InlineData(64, 2)]
    [InlineData(3, 0)]
    public void Share_DoesEveryPieceOnce_OnNoMoreThreadsThanPieces(int threads, int pieces)
    {
        for (var time = 0; time < 200; time++)
        {
            var done = new ConcurrentBag<(int Thread, int Piece)>();

            ThreadTeam.Share(threads, pieces, (thread, piece) => done.Add((thread, piece)));

            Assert.Equal(Enumerable.Range(0, pieces), done.Select(one => one.Piece).Order());
            Assert.All(done, one => Assert.InRange(one.Thread, 0, Math.Min(threads, pieces) - 1));
        }
    }

    [Fact]
    public void Share_ThrowsTheFailureOfTheFirstPiece_AfterAllHaveEnded()
    {
        // Only threads that run side by side pass a barrier.
        using var barrier = new Barrier(4);
        var ended = 0;

        var failure = Assert.Throws<InvalidOperationException>(() => ThreadTeam.Share(4, 4, (_, piece) =>
        {
            Assert.True(barrier.SignalAndWait(_patience));
            Wait.PauseThread(piece == 1 ? 30 : 0);
            Interlocked.Increment(ref ended);
            if (piece > 0)
                throw new InvalidOperationException($"{piece}");
        }));

        Assert.Equal(("1", 4), (failure.Message, ended));
    }

    [Fact]
    public void NestedWork_StaysWithinTheBudget_AndReturnsEveryCore()
    {
        var budget = new CoreBudget(3);
        var (working, done) = (0, 0);

        using (budget.Enter())
        {
            ThreadTeam.Share(8, 5, (_, _) => ThreadTeam.Share(8, 20, (_, _) =>
            {
                Assert.InRange(Interlocked.Increment(ref working), 1, 3);
                Wait.PauseThread(1);
                Interlocked.Decrement(ref working);
                Interlocked.Increment(ref done);
            }));
        }

        Assert.Equal(100, done);
        Assert.True(SpinWait.SpinUntil(() => budget.Cores.Busy == 0, _patience));
    }

    [Fact]
    public void Share_BorrowsACoreThatBecomesFreeLater()
    {
        var budget = new CoreBudget(2);
        using var barrier = new Barrier(2);
        using var core = budget.Enter();
        budget.Cores.Take();

        ThreadTeam.Share(2, 3, (_, piece) =>
        {
            if (piece == 0)
                budget.Cores.Return();
            else
                Assert.True(barrier.SignalAndWait(_patience));
        });
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void AThreadWithoutAFurtherPiece_LendsItsCoreToTheLastOne(int slowThread)
    {
        using var barrier = new Barrier(2);
        using var core = new CoreBudget(2).Enter();
        var cores = Math.Min(2, Environment.ProcessorCount);

        ThreadTeam.Share(2, 2, (thread, _) =>
        {
            Assert.Equal(1, StepThreads.Count(long.MaxValue));
            Assert.True(barrier.SignalAndWait(_patience));
            if (thread == slowThread)
                Assert.True(SpinWait.SpinUntil(() => StepThreads.Count(long.MaxValue) == cores, _patience));
        });

        Assert.Equal(1, StepThreads.Count(StepThreads.MinOperations));
    }

    [Fact]
    public void TryStart_NeedsAFreeCore()
    {
        using var core = new CoreBudget(1).Enter();

        Assert.False(ThreadTeam.TryStart(() => { }));
    }

    [Fact]
    public void Share_RejectsZeroThreads() => Assert.Throws<ArgumentOutOfRangeException>(() => ThreadTeam.Share(0, 1, (_, _) => { }));
}

using Starling.Experiments.Setup.Checks;

namespace Starling.Simulation.Tests.Rounds.Threads;

public sealed class RunBudgetTests
{
    private static readonly CancellationToken _neverWaits = new(canceled: true);

    private readonly RunSetup _setup = Simulator.Load(Digits.In("unused", "fedavg", "parallelism=4"));

    private long Needed => MemoryEstimate.Of(_setup).EstimateInStudy();

    [Theory]
    [InlineData(0.1, 1)]
    [InlineData(1.9, 1)]
    [InlineData(3, 3)]
    public void RunsAreAdmitted_WhileTheyFit_AndOneAlwaysIs(double room, int admitted)
    {
        var budget = new RunBudget(cores: 8, places: 8, (long)(room * Needed));
        var shares = Enumerable.Range(0, admitted).Select(_ => Admit(budget, "a")).ToArray();

        Assert.Throws<OperationCanceledException>(() => budget.Open("a", _neverWaits));
        using (var other = budget.Open("b", _neverWaits))
            Assert.Throws<OperationCanceledException>(() => other.Admit(_setup));
        shares[0].Dispose();
        Admit(budget, "b");
    }

    [Fact]
    public void RunsOfUnknownSize_AreLoadedOneAtATime()
    {
        var budget = new RunBudget(cores: 8, places: 8, 100 * Needed);
        var loading = budget.Open("a", _neverWaits);

        Assert.Throws<OperationCanceledException>(() => budget.Open("b", _neverWaits));
        loading.Dispose();
        Admit(budget, "b");
    }

    [Theory]
    [InlineData(3, 100, 3)]
    [InlineData(8, 100, 4)]
    [InlineData(8, 1, 2)]
    public void ARun_TakesOverFreeCores_WithinItsParallelismAndTheMemory(int cores, int roomForThreads, int expected)
    {
        var budget = new RunBudget(cores, cores, Needed + (roomForThreads * MemoryEstimate.Of(_setup).PerThread));
        using var own = budget.Enter();
        var others = Enumerable.Range(1, cores - 1).Select(_ => budget.Enter()).ToList();
        var share = Admit(budget, "long");

        Assert.Equal(1, share.ReserveThreads());
        others.ForEach(other => other.Dispose());
        Assert.Equal(expected, share.ReserveThreads());
    }

    [Fact]
    public void FurtherThreads_LeaveRoomForARunThatIsLoading()
    {
        var budget = new RunBudget(cores: 8, places: 2, 2 * Needed);
        var first = Admit(budget, "a");
        var second = budget.Open("b", _neverWaits);

        Assert.Equal(1, first.ReserveThreads());
        second.Admit(_setup);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void AStudy_RespectsAnExplicitParallelism(int parallelism)
    {
        var run = new PlannedRun("a", _setup.Experiment with { Parallelism = parallelism });

        Assert.Equal(parallelism, new StudyRunner("unused", [run, run, run, run]).Places);
    }

    private RunBudget.Share Admit(RunBudget budget, string arm)
    {
        var share = budget.Open(arm, _neverWaits);
        share.Admit(_setup);
        return share;
    }
}

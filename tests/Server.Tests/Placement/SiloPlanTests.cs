using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Starling.Server.Tests.Placement;

public sealed class SiloPlanTests
{
    private readonly FakeTimeProvider _clock = new();
    private readonly List<SiloCapacity> _silos = [];
    private readonly List<(string Id, ExperimentPhase Phase, Submission Submission)> _line = [];
    private readonly SiloPlan _plan;
    private int _submitted;

    public SiloPlanTests() => _plan = new(_clock);

    [Theory]
    [InlineData(new long[] { 2000, 200, 100 }, "a - a")]
    [InlineData(new long[] { 400, 400, 200 }, "a a -")]
    [InlineData(new long[] { 400, 700, 200 }, "a - -")]
    [InlineData(new long[] { 100, 0, 900 }, "a a a")]
    [InlineData(new long[] { 600, 100, 100, 100 }, "a a a -")]
    [InlineData(new long[] { 200, 700, 100, 100, 100 }, "a - a a -")]
    public void Experiments_ShareHalfOfTheMemoryInOrder_AndSmallOnesHaveAReserve(long[] sizes, string expected)
    {
        Join("a", threads: 8);
        Submit(sizes);

        Assert.Equal(expected, Describe());
    }

    [Fact]
    public void ASingleExperiment_UsesAllSilos_UntilOthersArrive()
    {
        Join("abc");
        Submit(0);
        Assert.Equal("abc", Describe());
        Submit(0, 0, 0);
        Assert.Equal("a b c a", Describe());

        _line.RemoveRange(1, 3);
        Assert.Equal("a", Describe());
        Assert.Equal("abc", DescribeLater());
    }

    [Fact]
    public void FewerExperimentsThanSilos_ShareThemEvenly()
    {
        Join("abcd");
        Submit(0, 0);

        Assert.Equal("ac bd", DescribeLater());
    }

    [Fact]
    public void PlacesAndHomes_FollowEachSilosThreads()
    {
        Join("a", threads: 2);
        Join("b", threads: 8);
        Submit(new long[14]);

        Assert.Equal("b a b b b b a b b b b a - -", Describe());
        Assert.Equal("Queued: 12 experiments run at a time; 1 ahead of this one in the queue.", _plan.DescribeWait("13"));
    }

    [Fact]
    public void EachSilo_AdmitsByItsOwnMemory_AlsoAfterAnotherHasLeft()
    {
        Join("a", memory: 300);
        Join("bc");
        Submit(400, 400, 400, 400, 400);
        Assert.Equal("b c b c -", Describe());

        _silos.RemoveAt(2);
        Assert.Equal("b - b - -", Describe());
        _line.RemoveAt(0);
        Assert.Equal("b b - -", Describe());
    }

    [Fact]
    public void ABorrowedSilo_IsFullUntilTheBorrowerHasLeftIt()
    {
        Join("ab");
        Submit(700);
        Assert.Equal("ab", Describe());

        Submit(700);
        Assert.Equal(["a"], _plan.Place("0", inUse: ["a", "b"])!.Addresses);
        Update();
        Assert.Contains("does not fit", _plan.DescribeWait("1"));

        _plan.Place("0", inUse: ["a"]);
        Assert.Equal("a b", Describe());
    }

    [Fact]
    public void ASiloThatJoins_TakesOverTheNewestRuns_AndThenNothingMoves()
    {
        Join("a");
        Submit(0, 0, 0, 0);
        Join("b");

        Assert.Equal("a a b b", DescribeLater());
        _line.RemoveAt(3);
        Update();
        Assert.Equal("a a b", DescribeLater());
    }

    [Fact]
    public void SilosThatCannotLoadIt_AreTriedOnce()
    {
        Join("ab");
        Submit(0);

        Assert.True(_plan.Exclude("0", "a"));
        Assert.Equal("b", DescribeLater());
        Assert.False(_plan.Exclude("0", "b"));
    }

    [Fact]
    public void ANewPlan_FindsRunsWhereTheyAreLoaded_AndAvoidsSilosWithoutTheirCode()
    {
        Join("abc");
        _silos[2] = _silos[2] with { Loaded = ["0"], Code = new("hash", "hash", AcceptsCode: false) };
        _line.Add(("0", ExperimentPhase.Running, CreateSubmission(0)));
        _line.Add(("1", ExperimentPhase.Running, CreateSubmission(0) with { Program = "hash" }));

        Assert.Equal("c c", Describe());
    }

    private static Submission CreateSubmission(long bytes) => new("", "e", 1, DateTimeOffset.UnixEpoch, []) { ResidentBytes = bytes };

    // Each letter is a silo.
    private void Join(string names, int threads = 1, long memory = 1600) =>
        _silos.AddRange(names.Select(name => new SiloCapacity($"{name}", $"{name}", threads, memory, new(null, null, false), [])));

    private void Submit(params long[] sizes)
    {
        foreach (var bytes in sizes)
        {
            _line.Add(($"{_submitted++}", ExperimentPhase.Queued, CreateSubmission(bytes)));
            Update();
        }
    }

    private void Update()
    {
        _plan.Update(_silos, _line);
        for (var i = 0; i < _line.Count; i++)
        {
            if (_plan.DescribeWait(_line[i].Id) == "")
                _line[i] = _line[i] with { Phase = ExperimentPhase.Running };
        }
    }

    // The silos of each experiment, or "-" for one that waits.
    private string Describe()
    {
        Update();
        return string.Join(' ', _line.Select(entry => string.Concat(_plan.Place(entry.Id, [])!.Addresses.DefaultIfEmpty("-"))));
    }

    private string DescribeLater()
    {
        _clock.Advance(SiloPlan.SettlingTime);
        return Describe();
    }
}

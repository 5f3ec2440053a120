namespace Starling.Simulation.Tests.Rounds.States;

public sealed class StateCacheTests : IDisposable
{
    private const int Dim = 100;
    private const int StateBytes = sizeof(float) * Dim;
    private static readonly AlgorithmRuntime _runtime = AlgorithmCatalogue.All.Named("dpsgd").Create(
        OptionValues.None, new(new(Vector.Zeros(Dim), new ParameterLayout(), 5, Survey.None), 1, new() { LearningRate = 0.1 }, Link.Dense, Link.Dense));

    private readonly TempFolder _folder = new();
    private readonly StateCache _cache;

    public StateCacheTests() => _cache = new(_runtime, maxBytes: 2 * StateBytes, _folder.Path);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void StatesAndMessages_ShareOneLimit_AndComeBackUnchanged()
    {
        var message = _cache.PutMessage(_runtime.Rows.Encode(CreateState(9)));
        var states = Enumerable.Range(0, 5).Select(value => _cache.PutState(CreateState(value))).ToArray();

        Assert.Equal(2 * StateBytes, _cache.ResidentBytes);
        Assert.Equal([0f, 1, 2, 3, 4], states.Select(entry => ValueOf(_cache.Borrow(entry)!.Value)));
        Assert.Equal(9, ValueOf(_runtime.Rows.Decode(_cache.Borrow(message)!.Message)));
    }

    [Fact]
    public void AVectorThatStatesShare_CountsOnce_UntilItsLastStateIsGone()
    {
        var codec = new StateCodec<Worker>(Vector.Zeros(Dim));
        var model = (FlatStorage)Vector.Zeros(Dim).Storage;
        var size = new ResidentSize();
        var entries = Enumerable.Range(0, 4).Select(_ => new Worker(new(model.Share()), Vector.Zeros(Dim)))
            .Select(state => new CacheEntry(new(state, codec), codec.Size(state)) { SharedVectors = ResidentSize.ListShared(codec, state) })
            .ToList();

        entries.ForEach(size.Add);

        Assert.Equal(5 * StateBytes, size.Total);
        Assert.Equal([StateBytes, StateBytes, StateBytes, 2 * StateBytes], entries.Select(size.Remove));
        Assert.Equal(0, size.Total);
    }

    [Fact]
    public void CachesOnOneDevice_NeverExceedItsBudget_AndEndUpWithEqualShares()
    {
        var budget = new DeviceBudget(4 * StateBytes);
        var first = new StateCache(_runtime, 4 * StateBytes, _folder.Path) { SharedBudget = budget };
        var second = new StateCache(_runtime, 4 * StateBytes, _folder.Path) { SharedBudget = budget };

        Assert.Equal(4, CountResidentAfterFilling(first));
        Assert.Equal(0, CountResidentAfterFilling(second));
        Assert.Equal(2, CountResidentAfterFilling(first));
        Assert.Equal(2, CountResidentAfterFilling(second));
        first.Close();
        Assert.Equal(4, CountResidentAfterFilling(second));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(5)]
    public void ACacheThatIsAloneOnItsDevice_KeepsItsOwnLimit(int states)
    {
        var cache = new StateCache(_runtime, states * StateBytes, _folder.Path) { SharedBudget = new(4 * StateBytes) };

        Assert.Equal(states, CountResidentAfterFilling(cache));
    }

    [Fact]
    public void AnEvictedState_IsRecycledWhenItsLastBorrowerIsDone()
    {
        var borrowed = _cache.Borrow(_cache.PutState(CreateState(7)))!;

        _cache.Evict(long.MaxValue);

        Assert.Equal(7, ValueOf(borrowed.Value));
        borrowed.Dispose();
        Assert.Throws<ObjectDisposedException>(() => ValueOf(borrowed.Value));
    }

    [Fact]
    public void AVectorInTwoStates_OutlivesTheFirst_AndAPeekedStateOutlivesItsEviction()
    {
        var state = CreateState(7);
        var first = _cache.PutState(state);
        var peeked = _cache.Peek(_cache.PutState(state));

        _cache.Drop(first);
        _cache.Evict(long.MaxValue);

        Assert.Equal(7, ValueOf(peeked));
    }

    [Fact]
    public void ACopy_IsDiscardedInsteadOfSpilled()
    {
        var copy = _cache.Put(new(CreateState(7), _runtime.Rows), isCopy: true);

        _cache.Evict(long.MaxValue);

        Assert.Null(_cache.Borrow(copy));
    }

    [Fact]
    public void AfterAFailedSpill_TheEarlierStatesAreIntact_AndCanBeSpilledLater()
    {
        var blocked = Path.Combine(_folder.Path, "blocked");
        File.WriteAllText(blocked, "");
        var cache = new StateCache(_runtime, StateBytes, blocked);
        var first = cache.PutState(CreateState(7));

        Assert.Contains(blocked, Assert.Throws<IOException>(() => cache.PutState(CreateState(8))).Message);

        File.Delete(blocked);
        Assert.Equal(StateBytes, cache.Evict(long.MaxValue));
        Assert.Equal(7, ValueOf(cache.Borrow(first)!.Value));
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    public void ThePlaceOfADroppedState_IsReused_UnlessItIsBeingRead(int readers, bool isReused)
    {
        var dropped = _cache.PutState(CreateState(7));
        _cache.Evict(long.MaxValue);
        var place = Assert.NotNull(dropped.Place);

        // A thread cannot be held in the middle of a read, so the test registers the reader itself.
        dropped.Readers = readers;
        _cache.Drop(dropped);
        var next = _cache.PutState(CreateState(8));
        _cache.Evict(long.MaxValue);

        Assert.Equal(isReused, next.Place == place);
        Assert.Equal(8, ValueOf(_cache.Borrow(next)!.Value));
    }

    [Fact]
    public void ThreadsThatEvictEachOthersStates_ReadTheirOwnValues() => Parallel.For(0, 4, thread =>
    {
        for (var value = 1000 * thread; value < 1000 * (thread + 1); value++)
        {
            var entry = _cache.PutState(CreateState(value));
            _cache.Evict(value % 2);
            using var state = _cache.Borrow(entry)!;
            _cache.Drop(entry);
            Assert.Equal(value, ValueOf(state.Value));
        }
    });

    private static object CreateState(float value)
    {
        var state = _runtime.InitRow(0);
        _runtime.Gossip!.Model(state).Writable.Fill(value);
        return state;
    }

    private static long CountResidentAfterFilling(StateCache cache)
    {
        var states = Enumerable.Range(0, 6).Select(value => cache.PutState(CreateState(value))).ToArray();
        Assert.Equal([0f, 1, 2, 3, 4, 5], states.Select(entry => ValueOf(cache.Borrow(entry)!.Value)));
        return cache.ResidentBytes / StateBytes;
    }

    private static float ValueOf(object state) => _runtime.Gossip!.Model(state).ToArray().Distinct().Single();

    private sealed record Worker(Vector Model, Vector Error);
}

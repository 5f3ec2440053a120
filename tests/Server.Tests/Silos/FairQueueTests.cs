using Xunit;

namespace Starling.Server.Tests.Silos;

/// <summary>Each item is its own duration, on a simulated clock.</summary>
public sealed class FairQueueTests
{
    private readonly FairQueue<int> _queue = new();
    private long _now;

    [Fact]
    public void WithinALane_ItemsWithMoreSamplesStartFirst()
    {
        AddLane([1, 3, 2]);

        Assert.Equal([3, 2, 1], RunItems(3));
        Assert.Null(_queue.StartNext(_now));
    }

    [Fact]
    public void Lanes_GetEqualTime_WhateverTheSizeOfTheirItems()
    {
        AddLane(Enumerable.Repeat(10, 100));
        AddLane(Enumerable.Repeat(1, 100));

        Assert.Equal([50, 50], RunItems(55).GroupBy(item => item).Select(lane => lane.Sum()));
    }

    [Fact]
    public void ANewLane_HasNoCreditForThePast()
    {
        AddLane(Enumerable.Repeat(2, 100));
        RunItems(50);
        AddLane(Enumerable.Repeat(1, 100));

        Assert.Equal([1, 1, 2, 1, 1, 2], RunItems(6));
    }

    [Fact]
    public void AnItemThatIsStillRunning_CountsAgainstItsLane()
    {
        AddLane([9, 9]);
        _queue.StartNext(_now);
        _now += 100;
        AddLane([1, 1, 1]);

        Assert.Equal([1, 1, 1, 9], RunItems(4));
    }

    [Fact]
    public void TasksThatShareOneWorker_TakeOneThread()
    {
        AddLane([9, 9], new("pool", 1));
        AddLane([8], new("pool", 1));
        AddLane([1], new("other pool", 1));
        var stuck = _queue.StartNext(_now)!.Value;

        Assert.Equal([1], RunItems(1));
        Assert.Null(_queue.StartNext(_now));
        _queue.FinishItem(stuck.Lane, _now);
        Assert.Equal([8, 9], RunItems(2));
    }

    private void AddLane(IEnumerable<int> items, WorkerLimit? limit = null)
    {
        var lane = new FairQueue<int>.Lane(limit);
        foreach (var item in items)
            _queue.Enqueue(lane, item, samples: item);
    }

    private List<int> RunItems(int count)
    {
        List<int> items = [];
        while (items.Count < count)
        {
            var (lane, item) = _queue.StartNext(_now)!.Value;
            _now += item;
            _queue.FinishItem(lane, _now);
            items.Add(item);
        }

        return items;
    }
}

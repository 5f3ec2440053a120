using System.Text.Json;
using Starling.Python.Protocol;

namespace Starling.Client.Tests.Programs;

public sealed class GpuQueueTests
{
    private readonly GpuQueue _queue = new();
    private readonly Tensor _x = new();

    [Fact]
    public void Read_AfterAWriteInAnotherLane_WaitsForThatLane()
    {
        Write(lane: 1);
        Read(lane: 2);

        Assert.Equal("lane 1, write, lane 2, wait 1, read, lane 0", Take());
    }

    [Fact]
    public void Write_AfterReadsInOtherLanes_WaitsForEachOfThem()
    {
        Read(lane: 1);
        Read(lane: 2);
        Write(lane: 3);

        Assert.Equal("lane 1, read, lane 2, read, lane 3, wait 1, wait 2, write, lane 0", Take());
    }

    [Fact]
    public void Write_AfterAWriteInAnotherLane_WaitsForThatLane()
    {
        Write(lane: 1);
        Write(lane: 2);

        Assert.Equal("lane 1, write, lane 2, wait 1, write, lane 0", Take());
    }

    [Fact]
    public void Call_WaitsForAllLanes_AndLaterOperationsWaitForIt()
    {
        Read(lane: 1);
        Read(lane: 2);
        Assert.Equal("lane 1, read, lane 2, read, lane 0, wait 1, wait 2", Take(precedesCall: true));

        Read(lane: 1);
        Assert.Equal("lane 1, wait 0, read, lane 0", Take());
    }

    [Fact]
    public void Lane_WaitsNeitherTwiceForAnOperation_NorForOneThatHasFinished()
    {
        Write(lane: 1);
        Read(lane: 2);
        Read(lane: 2);
        _queue.RecordFinished(_queue.AddSignal(new(1, Experiment: 0)));
        Read(lane: 3);

        Assert.Equal("lane 1, write, lane 2, wait 1, read, read, lane 1, signal, lane 3, read, lane 0", Take());
    }

    [Fact]
    public void Lane_WaitsAgain_ForALaterOperation()
    {
        Write(lane: 1);
        Read(lane: 2);
        Write(lane: 1);
        Read(lane: 2);

        Assert.Equal("lane 1, write, lane 2, wait 1, read, lane 1, wait 2, write, lane 2, wait 1, read, lane 0", Take());
    }

    private static string Describe(JsonElement operation) =>
        operation[0].GetString() is "lane" or "wait" ? $"{operation[0]} {operation[1]}" : $"{operation[0]}";

    private void Read(int lane) => _queue.Add(new(lane, Experiment: 0), "read", written: null, _x);

    private void Write(int lane) => _queue.Add(new(lane, Experiment: 0), "write", _x.Uses);

    private string Take(bool precedesCall = false) =>
        string.Join(", ", JsonElement.Parse(_queue.Take(precedesCall)!).EnumerateArray().Select(Describe));

    private sealed class Tensor : IQueuedVector
    {
        public long[] Name => [1, 0, 1];

        public TensorUses Uses { get; } = new();
    }
}

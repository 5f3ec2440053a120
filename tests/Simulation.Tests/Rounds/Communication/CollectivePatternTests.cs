namespace Starling.Simulation.Tests.Rounds.Communication;

/// <summary>All-reduce among six workers with 650 parameters.</summary>
public sealed class CollectivePatternTests : IDisposable
{
    private const long DenseRound = 8 * Digits.Dim * 5;

    // A byte takes 1 µs, and computation takes no time.
    private static readonly string[] _ring =
        ["devices={ kind: constant, per_sample: 0ms }", "network={ kind: constant, up: 8Mbit, down: 8Mbit, latency: 1ms, all_reduce: ring }"];

    private readonly Outcomes _runs = new();

    public void Dispose() => _runs.Dispose();

    // A chunk has 108 or 109 signs, or 120 with padding. The chunks of the two tensors have about 107 and 2.
    [Theory]
    [InlineData(14 + 4, "algorithm.server_chunks=workers")]
    [InlineData(14 + 4)]
    [InlineData(15 + 4, "algorithm.padding=deepspeed")]
    [InlineData(14 + 4 + 1 + 4, "algorithm.tensors=per_tensor")]
    public void OneBitAdam_SendsTenChunksPerWorker_AfterItsWarmUp(long chunkBytes, params string[] sets)
    {
        var rounds = RunAndCompare("onebit_adam", sets);

        Assert.Equal([DenseRound, DenseRound, 60 * chunkBytes], rounds.Take(3).Select(round => round.BytesUp));
        Assert.Equal(10 * (1000 + chunkBytes) * 1000, rounds[4].SimulatedNanoseconds - rounds[3].SimulatedNanoseconds);
    }

    // With k = 325, a sparse message is as long as a dense one.
    [Theory]
    [InlineData("dsgd", DenseRound, DenseRound)]
    [InlineData("dsgd", 30 * 80, 30 * 80, "compression.up={ kind: top_k, k: 10 }")]
    [InlineData("econtrol", DenseRound, 30 * 520)]
    [InlineData("econtrol", DenseRound, 30 * 2600, "compression.up.k=325")]
    [InlineData("econtrol", 30 * 520, 30 * 520, "algorithm.start=zero")]
    public void DenseMessagesAreSummed_AndSparseOnesGathered(string algorithm, long first, long later, params string[] sets) =>
        Assert.Equal([first, later, later, later, later], RunAndCompare(algorithm, sets).Select(round => round.BytesUp));

    [Fact]
    public void OneBitAdam_ResumesAfterItsWarmUp() => _runs.AssertResumes(3, "onebit_adam", _ring);

    private RoundRecord[] RunAndCompare(string algorithm, string[] sets)
    {
        var run = _runs.Run(algorithm, [.. _ring, .. sets]);
        var plan = RunPlan.Of(run.Setup!);

        Assert.Equal(_runs.Run(algorithm, sets).Records.Select(round => round.StateHash), run.Records.Select(round => round.StateHash));
        Assert.Equal(run.Records.Sum(round => round.BytesUp), plan.TotalUp);
        Assert.Equal(run.Records[^1].SimulatedSeconds, plan.Time!.Seconds);
        return [.. run.Records];
    }
}

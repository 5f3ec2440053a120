namespace Starling.Algorithms.Tests.Distributed;

public sealed class SharedReplayTests
{
    private const int Dim = 40_000;

    private readonly SharedReplay _shared = new();
    private int _replays;

    [Fact]
    public void EqualWorkers_ReplayOnce_AndTheResultOutlivesItsOtherOwners()
    {
        using (new VectorScope())
            Replay(CreateState());
        var second = Replay(CreateState());
        Assert.Equal(1, _replays);

        // The next round releases the remembered step, and new vectors take whatever memory is free.
        Replay(CreateState(), round: 3);
        for (var i = 0; i < 20; i++)
            Vector.Zeros(Dim);

        Assert.Equal([1f], second.X.ToArray().Distinct());
        Assert.Null(second.X.Surrender());
    }

    [Theory]
    [InlineData("x")]
    [InlineData("m")]
    [InlineData("v")]
    [InlineData("steps")]
    [InlineData("message")]
    [InlineData("round")]
    public void AWorkerThatDiffersInOneBit_ReplaysItself(string what)
    {
        var state = CreateState() with { Steps = what == "steps" ? 1 : 0 };
        if (new Dictionary<string, Vector> { ["x"] = state.X, ["m"] = state.M, ["v"] = state.V }.TryGetValue(what, out var vector))
            vector.Writable[^1] = -0f;

        Replay(CreateState());
        Replay(state, message: what == "message" ? 1 : 0, round: what == "round" ? 3 : 2);

        Assert.Equal(2, _replays);
    }

    private static AdamState CreateState() => AdamState.Start(Vector.Zeros(Dim));

    private AdamState Replay(AdamState state, int message = 0, int round = 2)
    {
        var buffer = new WireBuffer(1);
        buffer.Bytes[0] = (byte)message;
        return _shared.Run(state, new(buffer, 0, 1), round, () => state with { X = state.X.Affine(1, ++_replays) });
    }
}

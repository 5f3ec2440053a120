namespace Starling.Simulation.Tests.Rounds.Checkpoints;

[Integration]
public sealed class CheckpointScheduleTests : IDisposable
{
    // The model has 4.4 million parameters, so a round changes more than 16 MB.
    private static readonly string[] _large =
    [
        "model={ kind: mlp, hidden: [2048, 2048] }", "data.clients=2", "data.train_samples=40", "data.test_fraction=0.01",
        "data.partition={ kind: iid }", "local.steps=1", "local.batch_size=2", "evaluation.every=0", "rounds=3",
    ];

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(2, 1e3, 1, 2)]
    [InlineData(2, 99e6, 1, 30)]
    [InlineData(2, 1.6e9, 10, 230)]
    [InlineData(2, 1.6e9, 400, 400)]
    [InlineData(0, 1.6e9, 1, 1)]
    [InlineData(10, 1.6e9, 1, 10)]
    [InlineData(600, 1e3, 1, 600)]
    public void TheInterval_FollowsTheSize_OnlyWithTheDefault(int setting, double bytes, int roundSeconds, int expected) =>
        Assert.Equal([expected, 2 * expected], ListCheckpointTimes(setting, bytes, _ => roundSeconds).Take(2));

    [Fact]
    public void OneLongRound_ShortensOnlyTheNextInterval() =>
        Assert.Equal([242, 244, 274, 304], ListCheckpointTimes(setting: 2, bytes: 99e6, round => round == 2 ? 242 : 1).Take(4));

    [Slow]
    [Fact]
    public void LargeStates_SkipTheCheckpointOfRound1_ButKeepTheirRoundsWhenInterrupted()
    {
        var large = Digits.In(_folder.Path, "fedavg", _large);

        Assert.False(new CheckpointSchedule(Simulator.Load(large), TimeProvider.System).SavesFirstRound);
        Assert.True(new CheckpointSchedule(Simulator.Load(Digits.In(_folder.Path, "fedavg")), TimeProvider.System).SavesFirstRound);
        Interruption.AssertSameRounds(large, after: 2);
    }

    [Fact]
    public void AnAsynchronousRun_InterruptedWithinAnAggregation_LosesNoFinishedRound()
    {
        var experiment = Digits.In(
            _folder.Path, "fedavg", "rounds=8", "parallelism=1", "output.checkpoint_seconds=9999", "local.steps=3",
            "devices={ kind: constant, per_sample: 1ms }", "schedule={ kind: buffered, size: 2 }");
        using var stop = new CancellationTokenSource();
        var first = new Recorder { Then = record => GradientCounter.Observer = record.Round == 3 ? stop.Cancel : null };
        var rest = new Recorder();

        Assert.ThrowsAny<OperationCanceledException>(() => new Simulator(TimeProvider.System).Run(experiment, first, stop.Token));
        GradientCounter.Observer = null;
        Simulator.Resume(first.Directory, rest, CancellationToken.None);

        Assert.Equal(first.Records.Count, rest.RoundsDone);
        Assert.Equal(new Recorder().Run(experiment)[^1].StateHash, rest.Records[^1].StateHash);
    }

    private IEnumerable<long> ListCheckpointTimes(int setting, double bytes, Func<int, int> getRoundSeconds)
    {
        var clock = new SteppedClock();
        var schedule = new CheckpointSchedule(Simulator.Load(Digits.In(_folder.Path, "fedavg", $"output.checkpoint_seconds={setting}")), clock);
        for (var round = 2; round < 2000; round++)
        {
            var roundSeconds = getRoundSeconds(round);
            clock.Seconds += roundSeconds;
            var record = new RoundRecord { Round = round, Participants = 1, BytesUp = 0, BytesDown = 0, StateHash = "", WallSeconds = roundSeconds };
            if (!schedule.IsDueAfter(record, (long)bytes))
                continue;
            yield return clock.Seconds;
            schedule.RestartInterval();
        }
    }

    private sealed class SteppedClock : TimeProvider
    {
        public long Seconds { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Seconds;
    }
}

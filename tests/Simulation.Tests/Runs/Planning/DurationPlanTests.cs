namespace Starling.Simulation.Tests.Runs.Planning;

[Integration]
public sealed class DurationPlanTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public static TheoryData<string> Algorithms => Digits.Algorithms;

    public void Dispose() => _folder.Dispose();

    [Slow]
    [Theory]
    [MemberData(nameof(Algorithms))]
    public void EveryAlgorithm_CanBeTimed_WithoutWritingAFile(string algorithm)
    {
        var setup = Simulator.Load(Digits.In(_folder.Path, algorithm));
        var files = Directory.GetFileSystemEntries(_folder.Path);

        var duration = DurationPlan.Measure(setup, RunPlan.Of(setup), threads: 2, TimeSpan.Zero, CancellationToken.None);

        Assert.All([duration.TrainingSeconds, duration.EvaluationSeconds], seconds => Assert.True(double.IsNormal(seconds) && seconds > 0));
        Assert.Equal(files, Directory.GetFileSystemEntries(_folder.Path));
    }

    [Theory]
    [InlineData("aggregation={ kind: median }", "algorithm.weighting=uniform")]
    [InlineData("secure_aggregation={}")]
    [InlineData("compression={ up: { kind: top_k, fraction: 0.1, error_feedback: true }, down: { kind: top_k, fraction: 0.1 } }")]
    [InlineData("devices={ kind: constant, per_sample: 1ms }", "schedule={ kind: buffered, size: 2 }")]
    [InlineData("data.test_fraction=0", "rounds=1")]
    public void FeaturesOfTheServer_CanBeTimed(params string[] sets)
    {
        var setup = Simulator.Load(Digits.In(_folder.Path, "fedavg", sets));

        Assert.True(double.IsNormal(DurationPlan.Measure(setup, RunPlan.Of(setup), threads: 2, TimeSpan.Zero, CancellationToken.None).Seconds));
    }

    [Theory]
    [InlineData(0, 5)]
    [InlineData(9999, 2)]
    public void TheCheckpoints_AreCounted(int seconds, int checkpoints)
    {
        var setup = Simulator.Load(Digits.In(_folder.Path, "fedavg", "rounds=5", $"output.checkpoint_seconds={seconds}"));

        var duration = DurationPlan.Measure(setup, RunPlan.Of(setup), threads: 1, TimeSpan.Zero, CancellationToken.None);

        // The model has 650 parameters, and each of the six clients has a state of one byte.
        Assert.Equal(checkpoints * ((650 * 4) + 6), duration.CheckpointBytes);
    }
}

namespace Starling.Simulation.Tests.Rounds;

/// <summary>1-bit Adam with a model that is large enough for its workers to share their replay.</summary>
[Integration]
public sealed class SharedAdamStateTests
{
    // Recorded with 7d30e77a, where every worker computed its own.
    private const string StateHash = "490c6f4743c836c72c3c0ceb6da5ce3e3c199b6df7f4fa6a3bbeb54db75ee84c";

    [Fact]
    public void TheStates_AreThoseOfSeparateWorkers_AlsoWithThreadsAndAfterResuming()
    {
        using var folder = new TempFolder();
        var experiment = Sample.Load(
            "device=cpu", "model={ kind: mlp, hidden: [500] }", "local.steps=1", "local.learning_rate=0.001", $"output.directory={folder.Path}",
            "algorithm={ name: onebit_adam, warmup_rounds: 3, epsilon: 0.001 }", "parallelism=1");

        Assert.Equal(StateHash, experiment.Run().Rounds[^1].StateHash);
        Interruption.AssertSameRounds(experiment, after: 6);
    }
}

namespace Starling.Simulation.Tests.Runs;

/// <summary>1-bit Adam on the digits, of which some pixels are always 0: their second moment is 0 when it is frozen.</summary>
public sealed class FrozenMomentTests
{
    [Fact]
    public void WeightsThatRunAway_AreSaid_WithWhatToChange()
    {
        var (result, report) = Run("algorithm.epsilon=1e-8");

        Assert.Matches(
            @"^The result is unreliable: \d+ weights exceed 1000 \(the largest is \d(\.\d)?e\d+\) because their second moment v", result.Remark);
        Assert.Contains("algorithm.frozen_mask: zero_inputs", result.Remark);
        Assert.Contains("The result is unreliable", report);
    }

    [Fact]
    public void MaskedInputs_AndALargerEpsilon_LeaveNothingToSay()
    {
        Assert.Null(Run("algorithm.frozen_mask=zero_inputs", "algorithm.epsilon=0.001").Result.Remark);
        Assert.Null(Run().Result.Remark);
        Assert.Null(Run("algorithm.warmup_rounds=30", "algorithm.epsilon=1e-8").Result.Remark);
    }

    [Fact]
    public void DivergenceBehindTheFrozenMoment_IsAdvisedOnIt_AndBeforeItAsEverywhere()
    {
        using var folder = new TempFolder();
        string Message(params string[] sets) => Assert.Throws<DivergedException>(
            () => new Recorder().Run(Digits.In(folder.Path, "onebit_adam", ["rounds=30", .. sets]))).Message;

        Assert.Contains("The second moment v has been frozen since round 2", Message("algorithm.epsilon=1e-38", "local.learning_rate=1e20"));
        Assert.Contains("A smaller local.learning_rate", Message("algorithm.warmup_rounds=30", "local.learning_rate=1e38"));
    }

    private static (RunResult Result, string Report) Run(params string[] sets)
    {
        using var folder = new TempFolder();
        var experiment = Digits.In(folder.Path, "onebit_adam", ["rounds=30", "local.learning_rate=0.01", .. sets]);
        var result = new Simulator(TimeProvider.System).Run(experiment, new Recorder(), CancellationToken.None);
        return (result, File.ReadAllText(Path.Combine(result.Directory, "report.html")));
    }
}

namespace Starling.Simulation.Tests.Experiments.Reading;

public sealed class OverridesTests
{
    [Fact]
    public void Set_ReplacesAKey() => Assert.Equal(0.1, Sample.Load("local.learning_rate=0.1").Local.LearningRate);

    [Fact]
    public void Set_AddsASection() => Assert.Equal(5, Sample.Load("evaluation.every=5").Evaluation.Every);

    [Fact]
    public void Set_OfNull_TakesAKeyAway()
    {
        var local = Sample.Load("local.steps=null", "local.epochs=2").Local;

        Assert.Null(local.Steps);
        Assert.Equal(2, local.Epochs);
    }

    [Fact]
    public void Set_LastOneWins() => Assert.Equal(3, Sample.Load("rounds=2", "rounds=3").Rounds);

    [Theory]
    [InlineData("rounds", "--set rounds: expected key=value, such as local.learning_rate=0.1")]
    [InlineData("local..steps=1", "--set local..steps=1: expected key=value, such as local.learning_rate=0.1")]
    [InlineData("local.stps=1", "--set local.stps=1: local.stps: unknown key (did you mean steps?); allowed keys: steps, epochs, batch_size, learning_rate, learning_rate_decay, momentum, weight_decay, clip_norm, optimizer, schedule, curriculum, adversarial, privacy, groups, drop_last, shuffle, partial_work")]
    [InlineData("rounds=-1", "--set rounds=-1: rounds: -1 is out of range; allowed: an integer >= 1")]
    [InlineData("rounds=[1, 2]", "--set rounds=[1, 2]: rounds: a list is not allowed; allowed: an integer >= 1")]
    public void Set_FaultsNameTheAssignment(string set, string fault) => Assert.Equal(fault, Sample.FaultOf(set));
}

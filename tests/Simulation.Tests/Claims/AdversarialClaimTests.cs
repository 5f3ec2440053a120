namespace Starling.Simulation.Tests.Claims;

/// <summary>Training and testing on inputs that are moved against the model.</summary>
[Slow]
public sealed class AdversarialClaimTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void ATinyRadius_IsAsWithout()
    {
        var (plain, moved) = (Run()[^1], Run("local.adversarial={ radius: 1e-9 }", "evaluation.adversarial={ radius: 1e-9 }")[^1]);

        Assert.Equal(plain.TrainLoss!.Value, moved.TrainLoss!.Value, 1e-6);
        Assert.Equal(plain.TestLoss!.Value, moved.Extra!["robust_loss"], 1e-6);
    }

    [Theory]
    [InlineData("local.adversarial={ radius: 0.1 }")]
    [InlineData("bilevel={ upper: { kind: weights, ridge: 0.01 } }")]
    public void MovedInputs_AreHarder(string set) => Assert.All(Run(set, "evaluation.adversarial={ radius: 0.1 }"), record =>
        Assert.True(record.Extra!["robust_accuracy"] <= record.TestAccuracy && record.Extra["robust_loss"] > record.TestLoss));

    private IReadOnlyList<RoundRecord> Run(params string[] sets) => new Recorder().Run(Digits.In(_folder.Path, "fedavg", sets));
}

namespace Starling.Simulation.Tests.Rounds;

public sealed class EachLossTests
{
    [Theory]
    [InlineData("model={ kind: linear }")]
    [InlineData("model={ kind: mlp, hidden: [16] }")]
    [InlineData("model={ kind: mlp, hidden: [16], class_weights: balanced }")]
    [InlineData("model={ kind: mlp, hidden: [16], regulariser: { kind: l2, lambda: 0.01 } }")]
    public void TheLossesOfAllSamplesTogether_AreThoseOfEachAlone(string model)
    {
        var setup = ExperimentSetup.Load(Digits.Of("fedavg", model, "data.clients=2"));
        var objective = new ClientObjective(setup.Architecture, setup.Architecture.CreateNetwork(), setup.Data.Train);
        IObjective f = objective.Of(setup.Data.Partition.Samples(0));
        int[] rows = [.. Enumerable.Range(0, f.SampleCount)];

        Assert.Equal(rows.Select(row => f.Loss(setup.Start, new Batch(rows, row, 1))), f.TryEachLoss(setup.Start)!);
    }
}

using Starling.Experiments.Setup.Checks;
using Starling.Rounds.Timing;
using Xunit;

namespace Starling.Server.Tests.Silos;

public sealed class StateEstimateTests
{
    [Theory]
    [MemberData(nameof(Digits.Algorithms), MemberType = typeof(Digits))]
    public void TheEstimate_CoversTheVectorsOfAMeasuredState(string algorithm)
    {
        var setup = Load(Digits.Of(algorithm));
        var measured = DryRun.Measure(setup).ClientState;
        var vector = setup.Problem.ModelBytes;

        // Numbers are not counted, and an optional vector may stay unused.
        Assert.InRange(MemoryEstimate.Of(setup).ClientState, measured - (vector / 2), measured + (2 * vector));
        Assert.InRange(MemoryEstimate.FindLowerBound(setup).ClientState, 0, measured);
    }

    [Theory]
    [InlineData("fedavg", "kind: adam", 0)]
    [InlineData("fedavg", "kind: adam, keep_state: true", 2)]
    [InlineData("fedavg", "kind: prodigy, keep_state: true", 4)]
    [InlineData("noloco", "kind: adam, keep_state: true, lookahead: { steps: 2 }", 5)]
    public void AKeptOptimiser_CountsWithItsVectors(string algorithm, string optimizer, int vectors)
    {
        var setup = Load(Digits.Of(algorithm).Replace("local: {", $"local: {{ optimizer: {{ {optimizer} }},"));

        Assert.Equal(vectors * setup.Problem.ModelBytes, MemoryEstimate.Of(setup).ClientState);
    }

    private static RunSetup Load(string yaml) => ExperimentSetup.Load(ExperimentFile.Parse(yaml, "test.yaml"));
}

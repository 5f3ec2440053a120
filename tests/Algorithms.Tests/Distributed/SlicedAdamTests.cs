namespace Starling.Algorithms.Tests.Distributed;

public sealed class SlicedAdamTests
{
    // Each half is too short to be sliced.
    private const int Half = 20_001;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void StepsOnALongVector_HaveTheBitsOfStepsOnItsHalves(bool correctsBias)
    {
        var rule = new AdamRule(0.9, 0.99, 1e-3, correctsBias);
        var options = new LocalOptions { Steps = 1, LearningRate = 0.1, WeightDecay = 0.01 };
        var random = new RandomKey(1).Stream(Purpose.Synthetic);
        float[] values = [.. Enumerable.Range(0, 2 * Half).Select(_ => (float)random.NextNormal())];

        Assert.True(Slices.Suit(Vector.Of(values)) && !Slices.Suit(Vector.Zeros(Half)));
        Assert.Equal([.. TakeSteps(values[..Half]), .. TakeSteps(values[Half..])], TakeSteps(values));

        float[] TakeSteps(float[] start)
        {
            var state = AdamState.Start(Vector.Of(start));
            for (var round = 1; round <= 2; round++)
                state = rule.Step(state, state.X * state.X, options, round);
            return rule.FrozenStep(state, state.M, options, round: 3).X.ToArray();
        }
    }
}

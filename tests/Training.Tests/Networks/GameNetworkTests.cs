namespace Starling.Training.Tests.Networks;

public sealed class GameNetworkTests
{
    // M = [2 1; 1 3], q = (−4, −7): zero at (1, 2). Then the same with another q.
    private static readonly Dataset _samples = Dataset.OfFloats([2, 1, -4, 1, 3, -7, 2, 1, 0, 1, 3, 1], 6, [0, 0], 1);

    [Fact]
    public void Gradient_IsTheMeanOperator()
    {
        var (f, g) = (Objective(_samples), Vector.Zeros(2));
        f.Gradient(Vector.Of(1, -1), Batch.Full(2), g);
        Assert.Equal([-1f, -5f], g.ToArray());                          // (1, −2) + mean of (−4, −7) and (0, 1)

        f.Gradient(Vector.Of(1, -1), new Batch([1, 0], 0, 1), g);
        Assert.Equal([1f, -1f], g.ToArray());
    }

    [Fact]
    public void Tensors_AreTrainedAlike()
    {
        var target = TestDevice.Tensors;
        var (y, host) = (target.Place([1, -1]), Vector.Of(1, -1));
        Objective(_samples, target).Descend(y, Batch.Full(2), new Step(0.3f));
        Objective(_samples).Descend(host, Batch.Full(2), new Step(0.3f));

        Assert.All(host.ToArray().Zip(y.ToArray()), pair => Assert.Equal(pair.First, pair.Second, 1e-6f));
        Assert.Equal(26, Objective(_samples, target).Loss(target.Place([1, -1]), Batch.Full(2)));
    }

    [Fact]
    public void Gradient_OfASymmetricMatrix_IsThatOfTheQuadratic()
    {
        static double Value(double x, double y) => (x * x) + (x * y) + (1.5 * y * y) - (4 * x) - (7 * y);    // ½zᵀMz + qᵀz
        var g = Vector.Zeros(2);
        Objective(_samples).Gradient(Vector.Of(0.5f, -0.25f), new Batch([0], 0, 1), g);

        Assert.Equal((Value(0.501, -0.25) - Value(0.499, -0.25)) / 0.002, g.Values[0], 1e-5);
        Assert.Equal((Value(0.5, -0.249) - Value(0.5, -0.251)) / 0.002, g.Values[1], 1e-5);
    }

    [Fact]
    public void Descend_IsTheStepWithTheGradient()
    {
        var y = Vector.Of(1, -1);
        Objective(_samples).Descend(y, Batch.Full(2), new Step(0.5f, Drift: Vector.Of(2, 0)));

        Assert.Equal([0.5f, 1.5f], y.ToArray());
    }

    [Fact]
    public void Loss_IsTheSquaredNormOfTheMean_AndZeroAtTheSolution()
    {
        var f = Objective(_samples);

        Assert.Equal(26, f.Loss(Vector.Of(1, -1), Batch.Full(2)));      // (−1)² + (−5)², and not the mean of 2 and 122
        Assert.Equal(0, f.Loss(Vector.Of(1, 2), new Batch([0], 0, 1)));
    }

    [Fact]
    public void AnInfiniteOperator_IsNoGradient() => Assert.Throws<NotFiniteNumberException>(
        () => Objective(_samples).Gradient(Vector.Of(3e38f, 3e38f), Batch.Full(2), Vector.Zeros(2)));

    [Fact]
    public void OtherFeatures_AreRefused() => Assert.Equal(
        "model.kind: game needs d·(d + 1) features, but the dataset has 64.",
        Assert.Throws<InputException>(() => Create(new(64, 10, null))).Message);

    private static ClientObjective Objective(Dataset samples, ComputeTarget? target = null)
    {
        var model = Create(InputShape.Of(samples), target);
        return new ClientObjective(model, model.CreateNetwork(), samples).Of(Enumerable.Range(0, samples.Count).ToArray());
    }

    private static Architecture Create(InputShape input, ComputeTarget? target = null) =>
        new ModelTask(input, LossKind.CrossEntropy, target ?? ComputeTarget.Host).Create(GameModel.Kind, OptionValues.None);
}

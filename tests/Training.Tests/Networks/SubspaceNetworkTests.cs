namespace Starling.Training.Tests.Networks;

public sealed class SubspaceNetworkTests
{
    private static readonly Dataset _samples = Dataset.OfFloats([1, 2, -1, 0.5f, 3, 1, 2, -2, 0.25f], 3, [0, 0, 0], 1);
    private static readonly float[] _u = [0.6f, -0.2f, 0.3f, 0.9f, -0.5f, 0.4f];

    [Fact]
    public void Gradient_IsThatOfTheMeanLoss()
    {
        var (f, g) = (Objective(), Vector.Zeros(6));
        f.Gradient(Vector.Of(_u), new Batch([2, 0], 0, 2), g);

        for (var j = 0; j < _u.Length; j++)
            Assert.Equal((Loss(j, 1e-3f) - Loss(j, -1e-3f)) / 2e-3, g.Values[j], 5e-3);

        double Loss(int j, float by)
        {
            float[] moved = [.. _u];
            moved[j] += by;
            return f.Loss(Vector.Of(moved), new Batch([2, 0], 0, 2));
        }
    }

    [Fact]
    public void Loss_IsTheSquaredDistanceFromTheSubspace_WhateverItsBasis()
    {
        // The plane of the first two axes, and the same turned by 0.6, 0.8.
        var (plane, turned) = (Vector.Of(1, 0, 0, 1, 0, 0), Vector.Of(0.6f, -0.8f, 0.8f, 0.6f, 0, 0));

        Assert.Equal((1 + 1 + 0.0625) / 3, Objective().Loss(plane, Batch.Full(3)), 1e-12);
        Assert.Equal(Objective().Loss(plane, Batch.Full(3)), Objective().Loss(turned, Batch.Full(3)), 1e-6);
    }

    [Fact]
    public void MoreComponentsThanFeatures_AreRefused() => Assert.Equal(
        "model.components: 4 components are too many for 3 features; use at most 3.", Assert.Throws<InputException>(() => Create(4)).Message);

    private static ClientObjective Objective()
    {
        var model = Create(2);
        return new ClientObjective(model, model.CreateNetwork(), _samples).Of(new[] { 0, 1, 2 });
    }

    private static Architecture Create(int components) => new ModelTask(InputShape.Of(_samples), LossKind.CrossEntropy, ComputeTarget.Host)
        .Create(SubspaceModel.Kind, SubspaceModel.Kind.Values(("components", components)));
}

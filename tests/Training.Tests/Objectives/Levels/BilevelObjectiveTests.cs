using Starling.Training.Objectives.Levels;

namespace Starling.Training.Tests.Objectives.Levels;

/// <summary>The direction against its formula where second derivatives are known: least squares and one ridge for all weights.</summary>
public sealed class BilevelObjectiveTests
{
    private const double Largest = 5, Rate = 0.5;

    // Rows 0 and 1 train, rows 2 and 3 are the upper level's.
    private static readonly float[] _rows = [1, 0.5f, -1, 2, 1, 1, 0, 3];
    private static readonly float[] _targets = [2, 1, 0.5f, -1];
    private static readonly float[] _z = [0.3f, 0.4f, -0.7f, 0.2f, 0.9f];

    [Fact]
    public void Implicit_HasTheProductsOfTheSecondDerivatives()
    {
        var (y, u) = (_z[1..3], _z[3..]);
        var sigma = 1 / (1 + Math.Exp(-_z[0]));
        var r = Largest * sigma;
        var (fy, gy, hu) = (Gradient(y, 2), Gradient(y, 0), Curvature(u));
        double[] expected =
        [
            -Rate * r * (1 - sigma) * ((y[0] * u[0]) + (y[1] * u[1])),
            gy[0] + (r * y[0]), gy[1] + (r * y[1]),
            hu[0] + (r * u[0]) - fy[0], hu[1] + (r * u[1]) - fy[1],
        ];

        AssertEqual(expected, Direction(null, _z), 2e-5);
    }

    [Fact]
    public void Penalty_ComparesTwoModelsOfTheLowerLevel()
    {
        const double lambda = 4;
        var (y, u) = (_z[1..3], _z[3..]);
        var sigma = 1 / (1 + Math.Exp(-_z[0]));
        var r = Largest * sigma;
        var (fy, gy, gu) = (Gradient(y, 2), Gradient(y, 0), Gradient(u, 0));
        double[] expected =
        [
            Rate * lambda * r * (1 - sigma) / 2 * (Squares(y) - Squares(u)),
            gy[0] + (r * y[0]) + (fy[0] / lambda), gy[1] + (r * y[1]) + (fy[1] / lambda),
            gu[0] + (r * u[0]), gu[1] + (r * u[1]),
        ];

        AssertEqual(expected, Direction(lambda, _z), 1e-5);
    }

    [Fact]
    public void OnTensors_ItIsTheSame()
    {
        var (host, tensors) = (Direction(null, _z), Direction(null, _z, TestDevice.Tensors));

        Assert.All(host.Zip(tensors), pair => Assert.Equal(pair.First, pair.Second, 1e-4f));
    }

    [Fact]
    public void WithoutAnAdjoint_ItsProductsAre0()
    {
        var fy = Gradient(_z[1..3], 2);

        var direction = Direction(null, [.. _z[..3], 0, 0]);

        AssertEqual([0, -fy[0], -fy[1]], [direction[0], direction[3], direction[4]], 1e-6);
    }

    [Fact]
    public void Body_IsAllLayersButTheLast()
    {
        var data = Dataset.OfFloats(_rows, 2, [0, 1, 2, 1], 3);
        var kind = DenseModel.Mlp;
        var model = new ModelTask(InputShape.Of(data), LossKind.CrossEntropy, ComputeTarget.Host)
            .Create(kind, kind.Values(("hidden", new ValueList<int>([4]))));
        var levels = Levels(model, LearnedBody.Kind, null, ("ridge", 0.1));

        Assert.Equal(
            ["0.weight", "0.bias", "2.weight", "2.bias", "adjoint.2.weight", "adjoint.2.bias"],
            levels.Layout.Slots.Select(slot => slot.Name));
        Assert.Equal(new LevelBlocks(12, 15), LevelBlocks.From(levels.Layout));
    }

    [Fact]
    public void Start_PutsTheSecondModelOfAPenaltyWhereTheFirstIs()
    {
        Assert.Equal([-2, 1, 2, 0, 0], Ridge(null).Levels!.Start([1, 2]));
        Assert.Equal([-2, 1, 2, 1, 2], Ridge(10).Levels!.Start([1, 2]));
    }

    private static float[] Direction(double? penalty, float[] z, ComputeTarget? target = null)
    {
        target ??= ComputeTarget.Host;
        var (model, data) = (Ridge(penalty, target), Dataset.OfTargets(_rows, 2, _targets));
        var f = new ClientObjective(model, model.CreateNetwork(), data)
            .Of(new[] { 0, 1 }, 0, new UpperSamples(data, ClientPartition.FromOwners([1, 1, 0, 0], 2)));
        var into = target.Place(new float[5]);
        f.Gradient(target.Place(z), Batch.Full(2), into);
        return into.ToArray();
    }

    private static Architecture Ridge(double? penalty, ComputeTarget? target = null)
    {
        var data = Dataset.OfTargets(_rows, 2, _targets);
        var model = new ModelTask(InputShape.Of(data), LossKind.HalfSquaredError, target ?? ComputeTarget.Host, Bias: false)
            .Create(DenseModel.Linear, OptionValues.None);
        return Levels(model, LearnedRidge.Kind, penalty, ("per", "tensor"), ("largest", Largest));
    }

    private static Architecture Levels(
        Architecture model, Kind<IUpperLevel, UpperTask> kind, double? penalty, params (string, object?)[] options) =>
        new BilevelObjective(kind.Create(kind.Values(options), new(model.Layout, 2)), Rate, penalty, model).Architecture;

    // Xᵀ(Xy − t)/n of two rows from one on.
    private static double[] Gradient(float[] y, int from)
    {
        var g = new double[2];
        for (var row = from; row < from + 2; row++)
        {
            var residual = (_rows[2 * row] * y[0]) + (_rows[(2 * row) + 1] * y[1]) - _targets[row];
            (g[0], g[1]) = (g[0] + (residual * _rows[2 * row] / 2), g[1] + (residual * _rows[(2 * row) + 1] / 2));
        }

        return g;
    }

    // XᵀXu/n of the training rows.
    private static double[] Curvature(float[] u)
    {
        var (at, zero) = (Gradient(u, 0), Gradient([0, 0], 0));
        return [at[0] - zero[0], at[1] - zero[1]];
    }

    private static double Squares(float[] y) => (y[0] * y[0]) + (y[1] * y[1]);

    private static void AssertEqual(double[] expected, float[] actual, double within) =>
        Assert.All(expected.Zip(actual), pair => Assert.Equal(pair.First, pair.Second, within));
}

namespace Starling.Training.Tests.Networks;

/// <summary>Inputs that are moved against a model, for every kind of network that tells its gradient by them.</summary>
[Slow]
public sealed class PerturbTests
{
    private const int Samples = 3, Side = 16;

    private static readonly Dataset _images = Images();

    private static readonly ModelKind[] _kinds = [DenseModel.Linear, DenseModel.Mlp, CnnModel.Kind, CnnModel.LeNet5, ResNetModel.Kind];

    [Long]
    [Theory]
    [InlineData("linear", false)]
    [InlineData("mlp", false)]
    [InlineData("cnn", false)]
    [InlineData("lenet5", false)]
    [InlineData("linear", true)]
    [InlineData("mlp", true)]
    [InlineData("cnn", true)]
    [InlineData("resnet18-gn", true)]
    public void AShortStep_RaisesTheLossByTheLengthOfTheGradient(string kind, bool byTorch)
    {
        const double radius = 1e-2;
        var (network, x) = Make(kind, byTorch);

        // A step along the gradient g of a sample raises its loss by radius·‖g‖, and one of half that length by half as much.
        var (whole, half) = (Raise(radius), Raise(radius / 2));

        Assert.All(whole, (rise, i) => Assert.InRange(rise / half[i], 1.9, 2.1));
        Assert.All(whole, (rise, i) => Assert.True(rise >= Randomly(i) - 1e-9));

        double[] Raise(double length)
        {
            network.Load(_images, Rows);
            var moved = _images.WithFeatures(network.Perturb(x, Step("l2", length), null).ToArray());
            return [.. Losses(moved).Zip(Losses(_images), (after, before) => after - before)];
        }

        // The largest rise over steps of the same length in other directions.
        double Randomly(int sample) => Enumerable.Range(0, 20).Max(seed =>
        {
            var random = new RandomKey((ulong)seed).Stream(Purpose.Synthetic);
            var features = Features();
            double[] way = [.. features.Select(_ => random.NextNormal())];
            foreach (var start in Rows.Select(row => row * _images.Features))
            {
                var norm = Math.Sqrt(way.Skip(start).Take(_images.Features).Sum(part => part * part));
                for (var j = start; j < start + _images.Features; j++)
                    features[j] += (float)(radius * way[j] / norm);
            }

            return Losses(_images.WithFeatures(features))[sample] - Losses(_images)[sample];
        });

        double[] Losses(Dataset data)
        {
            var results = SampleResults.For(Samples);
            network.Evaluate(x, data, Rows, results, 0);
            return results.Losses;
        }
    }

    [Theory]
    [InlineData("mlp")]
    [InlineData("cnn")]
    public void ClosedForms_MoveInputsAsAutogradDoes(string kind)
    {
        var (closed, x) = Make(kind, byTorch: false);
        var (autograd, _) = Make(kind, byTorch: true);
        closed.Load(_images, Rows);
        autograd.Load(_images, Rows);

        var (one, other) = (closed.Perturb(x, Step("l2", 0.5), null).ToArray(), autograd.Perturb(x, Step("l2", 0.5), null).ToArray());

        Assert.All(one.Zip(other), pair => Assert.Equal(pair.First, pair.Second, 1e-4));
        Assert.NotEqual(Features(), one);
    }

    // log(1 + exp(−b(w·x + c))) is largest, among inputs within ρ in each feature, where x is moved by −ρ b sign(w).
    [Fact]
    public void OfTwoClassesAndALinearModel_OneStepIsTheWorstCase()
    {
        var data = Dataset.OfFloats([0.2f, -0.4f, 0.7f, 0.1f, 0.3f, -0.9f], 3, [0, 1], 2);
        var architecture = new ModelTask(InputShape.Of(data), LossKind.Logistic, ComputeTarget.Host).Create(DenseModel.Linear, OptionValues.None);
        var (network, x) = (architecture.CreateNetwork(), Vector.Of(0.5f, -1, 2, 0.1f));

        network.Load(data, [0, 1]);
        var moved = network.Perturb(x, Step("linf", 0.25), null).ToArray();

        Assert.Equal([0.45f, -0.65f, 0.95f, -0.15f, 0.55f, -1.15f], moved, (a, b) => Math.Abs(a - b) < 1e-6);
    }

    private static int[] Rows => [.. Enumerable.Range(0, Samples)];

    private static (INetwork Network, Vector X) Make(string kind, bool byTorch)
    {
        var target = byTorch ? TestDevice.Tensors : ComputeTarget.Host;
        var options = kind == "mlp" ? new OptionValues(("hidden", new ValueList<int>([12]))) : OptionValues.None;
        var architecture = new ModelTask(InputShape.Of(_images), LossKind.CrossEntropy, target).Create(_kinds.Named(kind), options);
        Assert.True(architecture.HasInputGradients);
        return (architecture.CreateNetwork(), Vector.Of(Initialiser.KaimingUniform(architecture, new RandomKey(5))));
    }

    private static Perturbation Step(string norm, double radius) => new(
        "k",
        new(("norm", norm), ("radius", radius), ("steps", 1), ("step", null), ("random_start", false), ("lower", null), ("upper", null)),
        normalisation: null);

    private static float[] Features()
    {
        var features = new float[Samples * _images.Features];
        _images.Gather(Rows, features);
        return features;
    }

    private static Dataset Images()
    {
        var random = new RandomKey(11).Stream(Purpose.Synthetic);
        float[] values = [.. Enumerable.Range(0, Samples * 2 * Side * Side).Select(_ => (float)random.NextNormal())];
        return Dataset.OfFloats(values, 2 * Side * Side, [0, 1, 2], 3, new ImageShape(2, Side, Side));
    }
}

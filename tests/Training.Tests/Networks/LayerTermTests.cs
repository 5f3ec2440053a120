namespace Starling.Training.Tests.Networks;

/// <summary>Terms on a layer, for every kind of network that shows its layers.</summary>
[Integration]
public sealed class LayerTermTests
{
    private const int Samples = 3, Side = 16;

    private static readonly ModelKind[] _kinds = [DenseModel.Mlp, CnnModel.LeNet5, ResNetModel.Kind, CharLstmModel.Kind];

    [Slow]
    [Theory]
    [InlineData("mlp", false, 7)]
    [InlineData("lenet5", false, 84)]
    [InlineData("mlp", true, 7)]
    [InlineData("lenet5", true, 84)]
    [InlineData("resnet18-gn", true, 512)]
    [InlineData("char-lstm", true, 256)]
    public void Gradient_IsThatOfLossAndTerm(string kind, bool byTorch, int width)
    {
        const double h = 1e-3;
        var (f, x) = Make(kind, byTorch);
        var (layers, all, g) = (ILayers.From(f), Batch.Full(Samples), x.Empty());

        Assert.Equal(width, layers.Read(x, all, Layer.Representation)[0].Length);
        foreach (var layer in Enum.GetValues<Layer>())
        {
            layers.Gradient(x, all, new(layer, (place, _, _, into) => into.Fill(place + 1)), g);

            Assert.Equal(1, (Value(h) - Value(-h)) / (2 * h) / g.Norm(), 0.02);

            double Value(double step)
            {
                using var scope = new VectorScope();
                var y = Vector.Combine(1, x, step / g.Norm(), g);
                return f.Loss(y, all) + layers.Read(y, all, layer).Select((z, place) => (place + 1.0) * z.Sum()).Average();
            }
        }
    }

    private static (ClientObjective F, Vector X) Make(string kind, bool byTorch)
    {
        var (features, image) = kind == "char-lstm" ? (4, (ImageShape?)null) : (Side * Side, new ImageShape(1, Side, Side));
        float[] values = [.. Enumerable.Range(0, Samples * features).Select(i => (float)(7919L * i % 1009 % 3))];
        var data = Dataset.OfFloats(values, features, [0, 1, 2], 3, image);
        var model = new ModelTask(InputShape.Of(data), LossKind.CrossEntropy, byTorch ? TestDevice.Tensors : ComputeTarget.Host)
            .Create(_kinds.Named(kind), kind == "mlp" ? new(("hidden", new ValueList<int>([12, 7]))) : OptionValues.None);
        var f = new ClientObjective(model, model.CreateNetwork(), data).Of(Enumerable.Range(0, Samples).ToArray());
        return (f, Vector.Of(Initialiser.KaimingUniform(model, new RandomKey(5))));
    }
}

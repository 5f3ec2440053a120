namespace Starling.Training.Tests.Networks;

/// <summary>
/// Gradients of <c>lenet5</c> beside PyTorch 1.13's, of nn.Conv2d, nn.Linear and max_pool2d in LeNet-5's order. Pixel i is
/// (7919·i mod 1009) / 1009 − ½, parameter i is ((7919·i mod 10007) / 10007 − ½) / 4, and sample i has class i mod 4.
/// </summary>
[Integration]
public sealed class LeNet5Tests
{
    // Name, numbers, 2-norm of the gradient, index and value of its largest number.
    private static readonly (string, int, double, int, double)[] _digits =
    [
        ("conv1.weight", 150, 0.1412008, 44, -0.05139185), ("conv1.bias", 6, 0.02205936, 2, 0.02069341),
        ("conv2.weight", 2400, 0.1181298, 279, 0.01188918), ("conv2.bias", 16, 0.05724133, 1, 0.03221976),
        ("fc1.weight", 30720, 0.06476214, 11481, -0.00418064), ("fc1.bias", 120, 0.05065804, 44, -0.02098851),
        ("fc2.weight", 10080, 0.09863772, 5408, 0.005962179), ("fc2.bias", 84, 0.1681414, 45, 0.04123084),
        ("fc3.weight", 336, 0.3014249, 49, -0.07472458), ("fc3.bias", 4, 0.2404602, 0, -0.1938576),
    ];

    private static readonly (string, int, double, int, double)[] _photographs =
    [
        ("conv1.weight", 450, 0.08947626, 269, -0.01480273), ("conv1.bias", 6, 0.01257519, 1, 0.01146008),
        ("conv2.weight", 2400, 0.09578398, 1382, 0.009692745), ("conv2.bias", 16, 0.03936083, 9, 0.03016046),
        ("fc1.weight", 48000, 0.1526185, 34667, -0.004549804), ("fc1.bias", 120, 0.08749359, 28, -0.02208046),
        ("fc2.weight", 10080, 0.1542815, 448, -0.00879865), ("fc2.bias", 84, 0.2076684, 0, 0.04230518),
        ("fc3.weight", 336, 0.4423184, 277, 0.1302897), ("fc3.bias", 4, 0.3719188, 3, 0.3165372),
    ];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Gradient_IsPyTorchs(bool byTorch)
    {
        Check(_digits, 1.4403895139694214, new ImageShape(1, 28, 28), 5, byTorch);
        Check(_photographs, 1.49489164352417, new ImageShape(3, 32, 32), 3, byTorch);
    }

    [Fact]
    public void Evaluation_HasTheScoresOfOnePassOverAllSamples()
    {
        const int Samples = 83, Features = 3 * 32 * 32;
        int[] rows = [.. Enumerable.Range(0, Samples)];
        float[] pixels = [.. Enumerable.Range(0, Samples * Features).Select(i => (float)((7919L * i % 1009 / 1009.0) - 0.5))];
        var data = Dataset.OfFloats(pixels, Features, [.. rows.Select(i => i % 2)], 2, new ImageShape(3, 32, 32));
        var model = new ModelTask(InputShape.Of(data), LossKind.CrossEntropy, ComputeTarget.Host).Create(CnnModel.LeNet5, OptionValues.None);
        var x = Vector.Of([.. Enumerable.Range(0, model.Layout.Dim).Select(i => (float)((7919L * i % 10007 / 10007.0) - 0.5))]);
        var network = model.CreateNetwork();
        var results = SampleResults.For(Samples, forMetrics: true);
        network.Load(data, rows);
        var logits = network.Read(x, Layer.Outputs).ToArray();

        network.Evaluate(x, data, rows, results, 0);

        Assert.Equal(logits.Chunk(2).Select(pair => (double)pair[1] - pair[0]), results.Scores);
    }

    private static void Check((string, int, double, int, double)[] expected, double loss, ImageShape image, int samples, bool byTorch)
    {
        var features = image.Channels * image.Height * image.Width;
        float[] pixels = [.. Enumerable.Range(0, samples * features).Select(i => (float)((7919L * i % 1009 / 1009.0) - 0.5))];
        int[] rows = [.. Enumerable.Range(0, samples)];
        var data = Dataset.OfFloats(pixels, features, [.. rows.Select(i => i % 4)], 4, image);
        var target = byTorch ? TestDevice.Tensors : ComputeTarget.Host;
        var model = new ModelTask(InputShape.Of(data), LossKind.CrossEntropy, target).Create(CnnModel.LeNet5, OptionValues.None);
        Assert.Equal(expected.Select(tensor => (tensor.Item1, tensor.Item2)), model.Layout.Slots.Select(slot => (slot.Name, slot.Length)));
        var x = target.Place([.. Enumerable.Range(0, model.Layout.Dim).Select(i => (float)((7919L * i % 10007 / 10007.0) - 0.5) * 0.25f)]);
        var (network, g, results) = (model.CreateNetwork(), x.Empty(), SampleResults.For(samples));

        network.Load(data, rows);
        network.Gradient(x, 1f / samples, accumulate: false, g);
        network.Evaluate(x, data, rows, results, 0);

        Assert.Equal(loss, results.MeanLoss, 1e-6);
        foreach (var ((name, _, norm, largest, value), slot) in expected.Zip(model.Layout.Slots))
        {
            var gradient = g.ToArray().AsSpan(slot.Offset, slot.Length).ToArray();
            Assert.True(Math.Abs(Math.Sqrt(gradient.Sum(v => (double)v * v)) - norm) < 1e-5 * norm, name);
            Assert.True(Math.Abs(gradient[largest] - value) < 1e-5 * norm, name);
        }
    }
}

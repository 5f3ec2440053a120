using System.Globalization;
using static TorchSharp.torch;

namespace Starling.Training.Tests.Networks;

/// <summary>
/// Models that torch computes, beside what Recorded/record.py wrote of the same modules in PyTorch 1.13; it says what the samples and
/// parameters are.
/// </summary>
[Integration]
public sealed class TorchModelsTests
{
    [Long]
    [Theory]
    [InlineData("resnet18-gn", 11_173_962, "libtorch")]
    [InlineData("resnet18-gn-pooled", 11_181_642, "libtorch")]
    [InlineData("resnet18-gn-pooled", 11_181_642, "native")]
    public void ResNet18_HasPyTorchsParametersLossAndGradient(string kind, int dim, string backend) => Check(
        kind, dim, [.. Hashes(4 * 3 * 32 * 32, 1009).Select(hash => (float)((hash / 1009.0) - 0.5))], [0, 1, 2, 3], 10,
        new ImageShape(3, 32, 32), backend);

    [Fact]
    public void CharLstm_HasPyTorchsParametersLossAndGradient() =>
        Check("char-lstm", 819_920, [.. Hashes(4 * 80, 1009).Select(hash => (float)(hash % 80))], [0, 7, 14, 21], 80, null);

    [Fact]
    public void InitialValues_AreThoseOfPyTorchsLayers()
    {
        var (resnet, lstm) = (Start("resnet18-gn", new(3 * 64, 10, new(3, 8, 8))), Start("char-lstm", new(80, 80, null)));

        Assert.All(resnet("layer2.0.downsample.1.weight"), value => Assert.Equal(1, value));
        Assert.All(resnet("layer2.0.downsample.1.bias"), value => Assert.Equal(0, value));
        AssertUniform(1 / Math.Sqrt(64), resnet("layer2.0.downsample.0.weight"));
        AssertUniform(1 / Math.Sqrt(64 * 9), resnet("layer1.0.conv1.weight"));
        AssertUniform(1 / Math.Sqrt(256), lstm("lstm.weight_ih_l0"));
        AssertUniform(1 / Math.Sqrt(256), lstm("fc.weight"));
        Assert.InRange(lstm("embedding.weight").Average(value => value * value), 0.8, 1.2);
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 2)]
    public void ConvolutionByProduct_IsTorchs(int dilation, int groups)
    {
        using var scope = NewDisposeScope();
        var x = tensor(Hashes(2 * 4 * 9 * 9, 1009).Select(hash => hash / 1009f).ToArray()).view(2, 4, 9, 9);
        var kernel = tensor(Hashes(6 * 4 / groups * 3 * 2, 101).Select(hash => hash / 101f).ToArray()).view(6, 4 / groups, 3, 2);
        var bias = tensor(Hashes(6, 11).Select(hash => hash / 11f).ToArray());

        var expected = nn.functional.conv2d(x, kernel, bias, strides: [2, 1], padding: [1, 2], dilation: [1, dilation], groups);
        var actual = new DeterministicConvolution([2, 1], [1, 2], [1, dilation], groups).MultiplyWindows(x, kernel, bias);

        Assert.Equal(expected.shape, actual.shape);
        Assert.InRange((expected - actual).abs().max().item<float>(), 0, 1e-5);
    }

    [Theory]
    [InlineData(80)]
    [InlineData(-1)]
    [InlineData(3.5f)]
    public void CharLstm_WithoutACharactersNumber_IsRefusedWithItsSample(float wrong)
    {
        var model = Create("char-lstm", new(3, 80, null));
        var samples = Dataset.OfFloats([1, 2, 3, 4, wrong, 6], 3, [0, 1], 80);

        var refusal = Assert.Throws<InputException>(() => model.Check(samples));

        Assert.StartsWith(string.Create(CultureInfo.InvariantCulture, $"data: feature 1 of sample 1 is {wrong},"), refusal.Message, StringComparison.Ordinal);
    }

    private static void Check(string kind, int dim, float[] values, int[] labels, int classes, ImageShape? image, string? backend = null)
    {
        var data = Dataset.OfFloats(values, values.Length / labels.Length, labels, classes, image);
        var lines = SourceTree.Read($"tests/Training.Tests/Networks/Recorded/{kind}.csv").TrimEnd().Split('\n').Select(line => line.Split(','));
        var (loss, recorded) = (Number(lines.First()[2]), lines.Skip(1).ToArray());
        var (model, rows) = (Create(kind, InputShape.Of(data), backend), Enumerable.Range(0, labels.Length).ToArray());
        Assert.Equal(dim, model.Layout.Dim);
        Assert.Equal(recorded.Select(line => $"{line[0]} {line[1]}"), model.Layout.Slots.Select(slot => $"{slot.Name} {string.Join('x', slot.Shape)}"));
        var x = Vector.Of(Parameters(model.Layout));
        var (network, g, results) = (model.CreateNetwork(), x.Empty(), SampleResults.For(rows.Length));

        network.Load(data, rows);
        network.Gradient(x, 1f / rows.Length, accumulate: false, g);
        network.Evaluate(x, data, rows, results, 0);

        Assert.Equal(1, results.MeanLoss / loss, 1e-5);
        // Winograd's transforms round more coarsely than direct sums do.
        var (gradients, tolerance) = (g.ToArray(), backend == "native" ? 3e-5 : 1e-5);
        foreach (var (line, slot) in recorded.Zip(model.Layout.Slots))
        {
            var gradient = gradients.AsSpan(slot.Offset, slot.Length).ToArray();
            var norm = Number(line[2]);
            Assert.True(Math.Abs(Math.Sqrt(gradient.Sum(v => (double)v * v)) - norm) < tolerance * norm, $"norm of {slot.Name}");
            var total = gradient.Zip(Hashes(slot.Length, 10007)).Sum(pair => pair.Second % 2 == 0 ? (double)pair.First : -pair.First);
            // Torch's last bits differ between processors, and in a sum of all elements they add up.
            Assert.True(Math.Abs(total - Number(line[3])) < 3 * tolerance * norm, $"sum of {slot.Name}");
        }
    }

    private static float[] Parameters(ParameterLayout layout)
    {
        var u = Hashes(layout.Dim, 10007).Select(hash => (hash / 10007.0) - 0.5).ToArray();
        foreach (var slot in layout.Slots)
        {
            foreach (ref var value in u.AsSpan(slot.Offset, slot.Length))
                value = slot.Shape.Count == 1 ? 0.5 + (value / 2) : value * Math.Sqrt(24.0 * slot.Shape[0] / slot.Length);
        }

        return Array.ConvertAll(u, value => (float)value);
    }

    private static Func<string, float[]> Start(string kind, InputShape input)
    {
        var model = Create(kind, input);
        var parameters = Initialiser.KaimingUniform(model, new RandomKey(1));
        return name =>
        {
            var slot = model.Layout.Slots.First(slot => slot.Name == name);
            return parameters[slot.Offset..(slot.Offset + slot.Length)];
        };
    }

    private static void AssertUniform(double bound, float[] values)
    {
        Assert.InRange(values.Max(Math.Abs), 0.99 * bound, bound * 1.000001);
        Assert.InRange(values.Average(value => value * value), 0.95 * bound * bound / 3, 1.05 * bound * bound / 3);
    }

    private static Architecture Create(string kind, InputShape input, string? backend = null) =>
        new ModelTask(input, LossKind.CrossEntropy, ComputeTarget.Host)
            .Create(kind == "char-lstm" ? CharLstmModel.Kind : ResNetModel.Kind, new(("stem", kind == "resnet18-gn-pooled" ? "pooled" : "small"), ("cpu_backend", backend)));

    private static IEnumerable<long> Hashes(int count, int modulus) => Enumerable.Range(0, count).Select(i => 7919L * i % modulus);

    private static double Number(string text) => double.Parse(text, CultureInfo.InvariantCulture);
}

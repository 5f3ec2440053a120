using System.Globalization;
using Starling.Training.Graphs;
using Starling.Training.Graphs.Operators;
using MemoryMarshal = System.Runtime.InteropServices.MemoryMarshal;

namespace Starling.Training.Tests.Networks;

/// <summary>
/// The native ResNets against autograd in float64. A ReLU whose input is nearly zero may round to the other side, which changes the
/// gradient by far more than rounding does. So the reference uses Starling's masks, and checks that they differ only at such inputs.
/// </summary>
public sealed class ResNetInFloat64Tests
{
    [Long]
    [PyTorchTheory]
    [InlineData("resnet18-gn", "small", 28, 28)]
    [InlineData("resnet18", "pooled", 33, 47)]
    public void LossAndGradient_AreThoseOfAutograd(string kind, string stem, int height, int width)
    {
        using var folder = new TempFolder();
        var (random, size, rows) = (new Random(1), 3 * height * width, new[] { 0, 1, 2 });
        float[] pixels = [.. Enumerable.Range(0, rows.Length * size).Select(_ => random.NextSingle())];
        var data = Dataset.OfFloats(pixels, size, rows, 10, new(3, height, width));
        var hasBatchNorm = kind == "resnet18";
        var model = new ModelTask(InputShape.Of(data), LossKind.CrossEntropy, ComputeTarget.Host)
            .Create(hasBatchNorm ? ResNetModel.WithBatchNorm : ResNetModel.Kind, new(("stem", stem)));
        var start = Initialiser.KaimingUniform(model, new RandomKey(1));
        foreach (var slot in model.Parameters.Slots.Where(slot => slot.Shape.Count == 1))
        {
            foreach (ref var value in start.AsSpan(slot.Offset, slot.Length))
                value += 0.4f * (random.NextSingle() - 0.5f);
        }

        var network = model.CreateNetwork();
        var x = Vector.Of(start);
        var g = x.Empty();
        network.Load(data, rows);
        network.Gradient(x, 1f / rows.Length, accumulate: false, g);
        Write("parameters", start);
        Write("gradient", g.ToArray());
        Write("images", pixels);
        Write("maps", ReadNormalisedMaps(ResNetGraph.Create(data.Image!.Value, 10, stem == "pooled", hasBatchNorm), start, pixels));
        var results = SampleResults.For(rows.Length);
        network.Evaluate(x, data, rows, results, 0);
        File.Copy(SourceTree.Path("tests/Training.Tests/Networks/resnet_in_float64.py"), folder["reference.py"]);

        var found = PyTorch.Run(folder.Path, $"from reference import compare\nprint(*compare({hasBatchNorm}, '{stem}', {height}, {width}))")
            .Split(' ').Select(number => double.Parse(number, CultureInfo.InvariantCulture)).ToArray();

        var (loss, gradientError, largestFlippedInput) = (found[0], found[1], found[2]);
        Assert.Equal(1, results.MeanLoss / loss, 1e-5);
        Assert.InRange(gradientError, 0, 1e-4);
        Assert.InRange(largestFlippedInput, 0, 1e-4);

        void Write(string name, float[] values) => folder.Write(name, MemoryMarshal.AsBytes(values.AsSpan()).ToArray());
    }

    private static float[] ReadNormalisedMaps(LayerGraph graph, float[] model, float[] pixels)
    {
        var program = new NativeProgram(graph, graph.Training, new(), lanes: 4);
        program.Forward(program.CreatePass(model, pixels), pixels, keepsValues: true);
        return [.. program.Layers.OfType<NormalisationLayer<Floats4>>().SelectMany(layer => layer.Output.Data.ToArray())];
    }
}

using Starling.Training.Networks.Transformer;

namespace Starling.Training.Tests.Networks.Transformer;

/// <summary>A GPT none of whose sizes fills whole vectors, with random parameters, and twelve windows that are one token apart.</summary>
internal sealed class SmallGpt
{
    private readonly GptLayers _layers;
    private readonly Dataset _data;

    public SmallGpt(bool bias = true, bool tied = true)
    {
        var (layout, random) = (new ParameterLayout(), new RandomKey(3).Stream(Purpose.Synthetic));
        _layers = GptLayers.Append(layout, Shape, bias, tied);
        Text = [.. Enumerable.Range(0, Shape.Context + 12).Select(_ => (ushort)random.NextInt(Shape.Vocabulary))];
        _data = new TextWindows(Text, [.. Enumerable.Range(0, 12)], Shape.Context).AsSamples(Shape.Vocabulary);
        X = new float[layout.Dim];
        Initialiser.NormalOf(0.4)(random, X);
    }

    public GptShape Shape { get; } = new(Vocabulary: 19, Context: 37, Width: 21, Heads: 3, Layers: 2);

    public ushort[] Text { get; }

    public float[] X { get; }

    public GptNetwork Network(RowKernels? kernels = null) => new(_layers, kernels ?? RowKernels.Here);

    public SampleResults Results(int[] rows) => new MeanLoss(Network(), _data, rows).Results(Vector.Of(X));

    public float[] Gradient(int[] rows, RowKernels? kernels = null)
    {
        var g = Vector.Of([.. X]);
        new MeanLoss(Network(kernels), _data, rows).Gradient(Vector.Of(X), g);
        return g.ToArray();
    }
}

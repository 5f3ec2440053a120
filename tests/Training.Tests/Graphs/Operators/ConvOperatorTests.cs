using System.Text.Json;
using Starling.Training.Graphs;
using Starling.Training.Graphs.Operators;
using Starling.Training.Networks.Pooled;
using Starling.Training.Networks.Residual;
using Starling.Training.Tests.Networks.Residual;
using Starling.Training.Tests.Threads;
using static Starling.Training.Tests.Networks.Residual.ConvolutionReference;

namespace Starling.Training.Tests.Graphs.Operators;

/// <summary>Convolutions with their bias and the operators that they fuse, against the definition in double and for every width.</summary>
[Integration]
public sealed class ConvOperatorTests
{
    [Fact]
    public void RandomAttributes_AgreeWithTheDefinition()
    {
        var random = new Random(2);
        for (var trial = 0; trial < 60; trial++)
        {
            var shape = DrawShape(random);
            var isSequence = trial % 4 == 0;
            if (isSequence)
                shape = new(shape.Input with { Height = 1 }, shape.Outputs, new(1), shape.Columns, shape.Groups);
            string[] after = random.Next(2) == 0 ? [] : ["relu"];
            Check(new(shape, HasBias: random.Next(2) == 0, after) { IsFirst = random.Next(2) == 0, IsSequence = isSequence }, random);
        }
    }

    [Fact]
    public void PooledConvolutions_WithRandomAttributes_AgreeWithTheDefinition()
    {
        var random = new Random(3);
        for (var trial = 0; trial < 40; trial++)
        {
            var rows = new FilterAxis(random.Next(1, 8), Padding: random.Next(3));
            var columns = new FilterAxis(random.Next(2, 8), Padding: random.Next(3));
            var input = new MapShape(rows.Size + random.Next(3, 9), columns.Size + random.Next(3, 9), random.Next(1, 22));
            var shape = new ConvolutionShape(input, random.GetItems([1, 3, 6, 17, 24, 67], 1)[0], rows, columns);
            string[] after = trial % 2 == 0 ? ["relu", "max_pool"] : ["max_pool", "relu"];
            Assert.True(PooledShape.Suits(shape));
            Check(new(shape, HasBias: random.Next(2) == 0, after) { IsFirst = random.Next(2) == 0 }, random);
        }
    }

    [Slow]
    [Theory]
    [InlineData(51, 47, 2)]         // the gradient's chains end inside a window
    [InlineData(6, 2100, 1)]        // a row holds several chains
    [InlineData(262, 262, 1)]       // too many windows to transpose them
    [InlineData(7, 7, 210)]         // a row of the filter holds several chains
    public void PooledConvolutions_WithLongSums_AgreeWithTheDefinition(int height, int width, int channels) =>
        Check(new(new(new(height, width, channels), 5, new(5), new(5)), HasBias: true, ["relu", "max_pool"]), new(height));

    // Groups of 8 samples have a kernel of their own with AVX2, and groups of 16 with AVX-512.
    [Theory]
    [InlineData(3, 6, 0, 7)]
    [InlineData(3, 6, 1, 8)]
    [InlineData(2, 4, 0, 9)]
    [InlineData(3, 6, 0, 16)]
    [InlineData(1, 5, 2, 35)]
    [InlineData(7, 1, 1, 17)]
    public void PooledConvolutions_WithFewOutputs_AgreeWithTheDefinition(int channels, int outputs, int padding, int samples)
    {
        var shape = new ConvolutionShape(new(13, 11, channels), outputs, new(5, Padding: padding), new(3, Padding: padding));
        Check(new(shape, HasBias: outputs > 1, ["relu", "max_pool"]), new(samples), samples);
    }

    [Theory]
    [InlineData(8, 12, true, true)]
    [InlineData(8, 8, false, true)]
    [InlineData(7, 8, true, false)]
    public void PoolingAfterWinograd_AgreesWithTheDefinition(int height, int width, bool hasBias, bool isFused)
    {
        var axis = new FilterAxis(3, Padding: 1);
        var layers = new Layers(new(new(height, width, 16), 32, axis, axis), hasBias, ["relu", "max_pool"]);

        Assert.Equal(isFused, HasClampedPool(layers.CreateGraph()));
        Check(layers, new(height + width));
    }

    // A second ReLU changes no number, but keeps the layers apart. The few values give many ties, and a bias makes a channel NaN.
    [Fact]
    public void FusedPooling_HasTheBitsOfSeparateLayers_OnAnyThreads()
    {
        var shape = new ConvolutionShape(new(6, 4, 2), 16, new(1), new(1));
        var fused = new Layers(shape, HasBias: true, ["relu", "max_pool"]) { IsFirst = true }.CreateGraph();
        var separate = new Layers(shape, HasBias: true, ["relu", "relu", "max_pool"]) { IsFirst = true }.CreateGraph();
        var random = new Random(4);
        float[] values = [-1, -0f, 0, 1, 2];
        float[] model = [.. random.GetItems(values, fused.Layout.Dim - 1), float.NaN];
        var inputs = random.GetItems(values, 5 * shape.Input.Size);
        var deltas = random.GetItems(values, 5 * fused.Outputs);

        var expected = GraphTrial.Compute(separate, GraphMode.Training, model, inputs, deltas);
        var actual = RandomSplits.Run(1, () => GraphTrial.Compute(fused, GraphMode.Training, model, inputs, deltas));

        Assert.True(HasClampedPool(fused));
        Assert.False(HasClampedPool(separate));
        AssertSameBits([.. expected.Outputs, .. expected.Gradient, .. expected.InputDeltas], [.. actual.Outputs, .. actual.Gradient, .. actual.InputDeltas]);
    }

    [Theory]
    [InlineData(1, 1, 1, 1, 1, 0)]
    [InlineData(0, 2, 2, 1, 2, 1)]
    [InlineData(-3, -2, 5, 5, 5, 2)]
    [InlineData(1, 2, 3, 4, 4, 3)]
    [InlineData(0, -1, 0, 0, 0, -1)]
    [InlineData(1, float.NaN, 3, 2, float.NaN, -1)]
    public void Pooling_TakesTheFirstMaximum_AndNoneThatIsNotPositive(float a, float b, float c, float d, float maximum, int chosen)
    {
        // The filter copies the first two rows of the image.
        var layers = new Layers(new(new(3, 2, 1), 1, new(2), new(1)), HasBias: false, ["relu", "max_pool"]) { IsFirst = true };
        var trial = GraphTrial.Compute(layers.CreateGraph(), GraphMode.Training, [1, 0], [a, b, c, d, 0, 0], [7]);

        Assert.Equal([maximum], trial.Outputs);
        Assert.Equal(Enumerable.Range(0, 6).Select(position => position == chosen ? 7f : 0f), trial.InputDeltas);
    }

    private static bool HasClampedPool(LayerGraph graph) =>
        new NativeProgram(graph, graph.Training, new(), lanes: 4).Layers.Any(layer => layer is ClampedPoolLayer<Floats4>);

    private static void Check(Layers layers, Random random, int? batchSize = null)
    {
        var shape = layers.Shape;
        var graph = layers.CreateGraph();
        var samples = batchSize ?? random.Next(1, 4);
        var model = DrawNumbers(random, graph.Layout.Dim);
        var bias = model[shape.WeightCount..];

        // Positive inputs pass the ReLU that keeps a convolution from being the first layer.
        float[] inputs = [.. DrawNumbers(random, samples * shape.Input.Size).Select(x => layers.IsFirst ? x : x + 0.501f)];
        var deltas = DrawNumbers(random, samples * graph.Outputs);
        var reference = new ConvolutionReference(shape, model[..shape.WeightCount], MoveChannelsLast(inputs, shape.Input));
        double[] z = [.. reference.ComputeOutputs().Select((value, i) => layers.HasBias ? value + bias[i % shape.Outputs] : value)];
        var sources = layers.FindSources(z);
        var dz = new double[z.Length];
        foreach (var (i, source) in sources.Index().Where(pair => pair.Item >= 0))
            dz[source] = deltas[i];
        var (dx, dw) = reference.ComputeGradients(dz);

        var trial = GraphTrial.Compute(graph, GraphMode.Training, model, inputs, deltas, lanes: 4);

        AssertClose(sources.Select(source => source < 0 ? 0 : z[source]), trial.Outputs);
        AssertClose(dx, MoveChannelsLast(trial.InputDeltas, shape.Input));
        AssertClose(dw, trial.Gradient[..dw.Length]);
        AssertClose(bias.Select((_, output) => dz.Where((_, i) => i % shape.Outputs == output).Sum()), trial.Gradient[dw.Length..]);
        foreach (var lanes in new[] { 1, 8, 16 })
        {
            var other = GraphTrial.Compute(graph, GraphMode.Training, model, inputs, deltas, lanes);
            AssertSameBits([.. trial.Outputs, .. trial.Gradient, .. trial.InputDeltas], [.. other.Outputs, .. other.Gradient, .. other.InputDeltas]);
        }
    }

    private static float[] MoveChannelsLast(float[] maps, MapShape map) =>
        [.. maps.Select((_, i) => maps[(i / map.Size * map.Size) + (i % map.Channels * map.Positions) + (i % map.Size / map.Channels)])];

    /// <summary>A convolution and the operators after it.</summary>
    private sealed record Layers(ConvolutionShape Shape, bool HasBias, string[] After)
    {
        public bool IsFirst { get; init; }

        public bool IsSequence { get; init; }

        private int Window => After.Contains("max_pool") ? 2 : 1;

        private MapShape Result => new(Shape.Output.Height / Window, Shape.Output.Width / Window, Shape.Outputs);

        public LayerGraph CreateGraph()
        {
            var nodes = new List<object>();
            if (!IsFirst)
                nodes.Add(new { op = "relu", inputs = new[] { 0 }, shape = ToShape(Shape.Input) });
            nodes.Add(CreateConvolution(nodes.Count));
            var map = Shape.Output;
            foreach (var op in After)
            {
                map = op == "relu" ? map : Result;
                nodes.Add(CreateNode(op, nodes.Count, ToShape(map)));
            }

            nodes.Add(CreateNode("reshape", nodes.Count, [-1, map.Size]));
            var parameters = new Dictionary<string, int[]> { ["w"] = [Shape.Outputs, Shape.GroupChannels, .. ToAxes(axis => axis.Size)] };
            if (HasBias)
                parameters["b"] = [Shape.Outputs];
            var program = new { nodes, outputs = new[] { nodes.Count } };
            var input = ToShape(Shape.Input)[1..];
            var graph = new { format = 1, input, parameters, buffers = new { }, constants = new { }, training = program, evaluation = program };
            return GraphReader.Read(JsonSerializer.Serialize(graph), new Dictionary<string, float[]>(), "test");
        }

        /// <summary>For each score, returns the index of the convolution's output that it equals, or −1 if ReLU makes it zero.</summary>
        public int[] FindSources(double[] z)
        {
            var sources = new int[z.Length / Shape.Output.Size * Result.Size];
            for (var i = 0; i < sources.Length; i++)
            {
                var (y, x) = Math.DivRem(i % Result.Positions, Result.Width);
                var channel = i / Result.Positions % Shape.Outputs;
                var sample = i / Result.Size;
                var best = Enumerable.Range(0, Window * Window)
                    .Select(k => (int)Shape.Output.IndexOf(sample, (y * Window) + (k / Window), (x * Window) + (k % Window)) + channel)
                    .MaxBy(index => z[index]);
                sources[i] = After.Contains("relu") && z[best] <= 0 ? -1 : best;
            }

            return sources;
        }

        private static object CreateNode(string op, int input, int[] shape)
        {
            int[] inputs = [input];
            if (op != "max_pool")
                return new { op, inputs, shape };
            return new { op, inputs, shape, kernel = new[] { 2, 2 }, stride = new[] { 2, 2 }, padding = new[] { 0, 0 }, ceil = false };
        }

        private Dictionary<string, object> CreateConvolution(int input) => new()
        {
            ["op"] = "conv",
            ["inputs"] = new object?[] { input, "w", HasBias ? "b" : null },
            ["stride"] = ToAxes(axis => axis.Stride),
            ["padding"] = ToAxes(axis => axis.Padding),
            ["dilation"] = ToAxes(axis => axis.Dilation),
            ["groups"] = Shape.Groups,
            ["shape"] = ToShape(Shape.Output),
        };

        private int[] ToAxes(Func<FilterAxis, int> read) => IsSequence ? [read(Shape.Columns)] : [read(Shape.Rows), read(Shape.Columns)];

        private int[] ToShape(MapShape map) => IsSequence ? [-1, map.Channels, map.Width] : [-1, map.Channels, map.Height, map.Width];
    }
}

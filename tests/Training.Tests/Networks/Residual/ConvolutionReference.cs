using Starling.Training.Networks.Residual;

namespace Starling.Training.Tests.Networks.Residual;

/// <summary>The definition of a convolution in double, for channels-last maps.</summary>
internal sealed class ConvolutionReference(ConvolutionShape shape, float[] weights, float[] inputs)
{
    private int OutputCount => inputs.Length / shape.Input.Size * shape.Output.Size;

    public static float[] DrawNumbers(Random random, int count) => [.. Enumerable.Range(0, count).Select(_ => random.NextSingle() - 0.5f)];

    /// <summary>Draws all attributes, and a map with odd sizes that is large enough for them.</summary>
    public static ConvolutionShape DrawShape(Random random)
    {
        var groups = random.GetItems([1, 1, 1, 2, 3, 37], 1)[0];
        int[] widths = groups > 3 ? [1, 1, 1, 2] : [1, 2, 5, 9, 16, 19];
        var rows = DrawAxis(random);
        var columns = DrawAxis(random);
        var input = new MapShape(DrawLength(random, rows), DrawLength(random, columns), groups * random.GetItems(widths, 1)[0]);
        return new(input, groups * random.GetItems(widths, 1)[0], rows, columns, groups);
    }

    public static void AssertClose(IEnumerable<double> expected, float[] actual, double tolerance = 1e-5)
    {
        double[] values = [.. expected];
        Assert.Equal(values.Length, actual.Length);
        var error = Math.Sqrt(values.Zip(actual, (e, a) => (e - a) * (e - a)).Sum());
        Assert.InRange(error, 0, tolerance * Math.Sqrt(values.Sum(e => e * e)));
    }

    public static void AssertSameBits(float[] expected, float[] actual) =>
        Assert.True(expected.Select(BitConverter.SingleToInt32Bits).SequenceEqual(actual.Select(BitConverter.SingleToInt32Bits)));

    public double[] ComputeOutputs()
    {
        var outputs = new double[OutputCount];
        VisitTerms((input, weight, output) => outputs[output] += (double)weights[weight] * inputs[input]);
        return outputs;
    }

    public (double[] Inputs, double[] Weights) ComputeGradients(double[] deltas)
    {
        var ofInputs = new double[inputs.Length];
        var ofWeights = new double[weights.Length];
        VisitTerms((input, weight, output) =>
        {
            ofInputs[input] += weights[weight] * deltas[output];
            ofWeights[weight] += inputs[input] * deltas[output];
        });
        return (ofInputs, ofWeights);
    }

    private static FilterAxis DrawAxis(Random random) =>
        new(random.Next(1, 6), random.GetItems([1, 1, 2, 3], 1)[0], random.GetItems([0, 0, 1, 2, 5], 1)[0], random.GetItems([1, 1, 2, 3], 1)[0]);

    private static int DrawLength(Random random, FilterAxis axis) =>
        Math.Max(1, (axis.Dilation * (axis.Size - 1)) + 1 - (2 * axis.Padding)) + random.Next(7);

    private void VisitTerms(Action<int, int, int> visit)
    {
        for (var at = 0; at < OutputCount; at++)
        {
            var output = at % shape.Outputs;
            var position = at / shape.Outputs % shape.Output.Positions;
            var top = (position / shape.Output.Width * shape.Rows.Stride) - shape.Rows.Padding;
            var left = (position % shape.Output.Width * shape.Columns.Stride) - shape.Columns.Padding;
            for (var tap = 0; tap < shape.Taps; tap++)
            {
                var row = top + (tap / shape.Columns.Size * shape.Rows.Dilation);
                var column = left + (tap % shape.Columns.Size * shape.Columns.Dilation);
                if (row < 0 || row >= shape.Input.Height || column < 0 || column >= shape.Input.Width)
                    continue;
                var first = (int)shape.Input.IndexOf(at / shape.Output.Size, row, column) + (output / shape.GroupOutputs * shape.GroupChannels);
                for (var c = 0; c < shape.GroupChannels; c++)
                    visit(first + c, (((output * shape.GroupChannels) + c) * shape.Taps) + tap, at);
            }
        }
    }
}

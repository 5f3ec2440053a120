using Starling.Training.Networks.Residual;
using Starling.Training.Tests.Threads;
using static Starling.Training.Tests.Networks.Residual.ConvolutionReference;

namespace Starling.Training.Tests.Networks.Residual;

/// <summary>All convolution kernels against the definition in double, and with equal bits for every vector width and any threads.</summary>
[Integration]
public sealed class ConvolutionLayerTests
{
    [Slow]
    [Theory]
    [InlineData(9, 14, 16, 32, 3, 1, 11, true)]       // ragged tiles, several blocks of them
    [InlineData(4, 4, 144, 128, 3, 1, 2, true)]       // blocks of channels
    [InlineData(4, 52, 16, 16, 3, 1, 2, true)]        // several strips in a row of tiles
    [InlineData(9, 14, 32, 32, 3, 1, 19, true)]       // streamed with AVX-512, in three blocks, of which the last is short
    [InlineData(8, 8, 32, 64, 3, 1, 9, true)]         // streamed, with two tiles side by side
    [InlineData(8, 8, 64, 32, 3, 1, 9, true)]
    [InlineData(7, 6, 16, 32, 3, 2, 30, false)]
    [InlineData(7, 5, 32, 16, 1, 2, 3, false)]
    [InlineData(5, 5, 27, 16, 1, 1, 20, false)]       // no copies
    [InlineData(2, 2, 272, 256, 3, 1, 2, false)]
    [InlineData(2, 2, 16, 32, 3, 2, 3, false)]        // four taps meet the image
    [InlineData(1, 1, 32, 32, 3, 1, 3, false)]        // only the centre does
    [InlineData(3, 1, 16, 16, 3, 1, 3, false)]        // unused taps between used ones
    [InlineData(3, 2, 64, 57, 13, 1, 1, false)]       // blocks of a patch's numbers
    public void AllThreePasses_AgreeWithTheDefinition(
        int height, int width, int channels, int outputs, int side, int stride, int samples, bool isWinograd)
    {
        var axis = new FilterAxis(side, stride, side / 2);
        var shape = new ConvolutionShape(new(height, width, channels), outputs, axis, axis);

        Assert.Equal(isWinograd, ConvolutionScheme.For<Floats4>(shape) is WinogradScheme<Floats4>);
        CheckPasses(shape, samples, new(height + channels));
    }

    [Theory]
    [InlineData(0, 0, 1)]
    [InlineData(2, 0, 1)]
    [InlineData(1, 2, 2)]
    public void Winograd_SupportsEveryPaddingAndGroups(int above, int before, int groups)
    {
        var shape = new ConvolutionShape(new(10, 13, 32), 32, new(3, Padding: above), new(3, Padding: before), groups);

        Assert.IsType<WinogradScheme<Floats4>>(ConvolutionScheme.For<Floats4>(shape));
        CheckPasses(shape, samples: 2, new(above));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Depthwise_AgreesWithTheDefinition_ForManyChannelsAndPositions(int stride)
    {
        var axis = new FilterAxis(3, stride, Padding: 1);
        CheckPasses(new(new(23, 25, 83), 83, axis, axis, Groups: 83), samples: 2, new(stride));
    }

    [Fact]
    public void RandomAttributes_AgreeWithTheDefinition()
    {
        var random = new Random(1);
        for (var trial = 0; trial < 150; trial++)
            CheckPasses(DrawShape(random), random.Next(1, 4), random);
    }

    [Fact]
    public void AFilterThatOnlyMeetsPadding_GivesZeros()
    {
        var axis = new FilterAxis(1, Stride: 1 << 24, Padding: 1 << 23);
        CheckPasses(new(new(3, 3, 9), 4, axis, axis), samples: 2, new(1));
        CheckPasses(new(new(3, 3, 2), 4, axis, axis), samples: 2, new(1));
        CheckPasses(new(new(3, 3, 4), 4, axis, axis, Groups: 4), samples: 2, new(1));
    }

    [Slow]
    [Theory]
    [InlineData(16, 32, 48, 3, 1, 70)]      // Winograd, with the blocks of the gradient on different threads
    [InlineData(8, 144, 128, 3, 1, 140)]    // Winograd in large blocks
    [InlineData(13, 24, 40, 3, 2, 40)]      // direct
    [InlineData(3, 272, 256, 2, 2, 150)]    // direct in large blocks
    [InlineData(15, 3, 20, 5, 1, 9)]        // patches
    [InlineData(9, 64, 57, 13, 1, 7)]       // patches in large blocks, whose bounds cut through samples and channels
    [InlineData(9, 70, 10, 1, 1, 15)]       // pointwise
    public void SharedPasses_HaveTheBitsOfOneThread(int side, int channels, int outputs, int filter, int stride, int samples)
    {
        var axis = new FilterAxis(filter, stride, filter / 2);
        var shape = new ConvolutionShape(new(side, side, channels), outputs, axis, axis);
        var random = new Random(side);
        var w = DrawNumbers(random, shape.WeightCount);
        var x = DrawNumbers(random, samples * shape.Input.Size);
        var dy = DrawNumbers(random, samples * shape.Output.Size);
        var alone = RunPasses<Floats8>(shape, w, x, dy);

        for (var seed = 0; seed < 4; seed++)
        {
            var shared = RandomSplits.Run(seed, () => RunPasses<Floats8>(shape, w, x, dy));
            Assert.All(alone.Zip(shared), pass => AssertSameBits(pass.First, pass.Second));
        }
    }

    private static void CheckPasses(ConvolutionShape shape, int samples, Random random)
    {
        var w = DrawNumbers(random, shape.WeightCount);
        var x = DrawNumbers(random, samples * shape.Input.Size);
        var dy = DrawNumbers(random, samples * shape.Output.Size);
        var reference = new ConvolutionReference(shape, w, x);
        var (dx, dw) = reference.ComputeGradients([.. dy]);

        var results = RunPasses<Floats4>(shape, w, x, dy);

        AssertClose(reference.ComputeOutputs(), results[0]);
        AssertClose(dx, results[1]);
        AssertClose(dx.Zip(x, (delta, value) => value + delta), results[2]);
        AssertClose(dw, results[3]);
        AssertClose(dw.Zip(w, (delta, value) => value - (0.5 * delta)), results[4]);
        float[][][] others =
        [
            RunPasses<Floats1>(shape, w, x, dy), RunPasses<Floats8>(shape, w, x, dy), RunPasses<Floats16>(shape, w, x, dy),
            RandomSplits.Run(w.Length + samples, () => RunPasses<Floats8>(shape, w, x, dy)),
        ];
        Assert.All(others, other => AssertSameBits([.. results.SelectMany(part => part)], [.. other.SelectMany(part => part)]));
    }

    private static float[][] RunPasses<F>(ConvolutionShape shape, float[] w, float[] x, float[] dy)
        where F : struct, IFloats<F>
    {
        var layer = IConvolution.For<F>(shape, new());
        float[][] results = [CreateUndefined(dy.Length), CreateUndefined(x.Length), [.. x], CreateUndefined(w.Length), [.. w]];
        layer.Forward(w, x, results[0]);
        layer.Backward(w, dy, results[1], adds: false);
        layer.Backward(w, dy, results[2], adds: true);
        layer.AddGradient(x, dy, 1, 0, results[3]);
        layer.AddGradient(x, dy, -0.5f, 1, results[4]);
        return results;
    }

    private static float[] CreateUndefined(int count) => [.. Enumerable.Repeat(float.NaN, count)];
}

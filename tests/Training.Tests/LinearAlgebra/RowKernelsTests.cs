using System.Runtime.InteropServices;
using Starling.Algorithms.Numerics;

namespace Starling.Training.Tests.LinearAlgebra;

public sealed class RowKernelsTests
{
    /// <summary>The scalar kernels first. Vectors that this processor lacks are computed in software.</summary>
    internal static RowKernels[] Widths { get; } =
        [new RowKernels<Floats1>(), new RowKernels<Floats4>(), new RowKernels<Floats8>(), new RowKernels<Floats16>()];

    [Fact]
    public void EveryWidth_HasTheBitsOfTheScalarKernels_ForRowsOfEveryLength()
    {
        for (var n = 1; n <= 70; n++)
        {
            var scalar = AllOf(Widths[0], n);
            Assert.All(Widths[1..], kernels => Assert.True(scalar.AsSpan().SequenceEqual(AllOf(kernels, n)), $"{kernels}, {n}"));
        }
    }

    [Fact]
    public void Softmax_IsThePortableExponential_SummedInSixteenLanes()
    {
        var z = Numbers(1003, 1);
        var (largest, lanes) = (z.Max(), new float[16]);
        var e = Array.ConvertAll(z, value => PortableMath.ExpSingle(value - largest));
        for (var j = 0; j < e.Length; j++)
            lanes[j % 16] += e[j];
        for (var half = 8; half > 0; half /= 2)
            lanes = [.. lanes[..half].Zip(lanes[half..], (a, b) => a + b)];

        Assert.Equal((largest, lanes[0]), RowKernels.Here.Softmax(z, 1));
        Assert.Equal(e.Select(value => value * (1 / lanes[0])), z);
    }

    [Theory]
    [InlineData(float.NaN)]
    [InlineData(float.PositiveInfinity)]
    public void Softmax_OfWhatIsNoNumber_HasNoSum(float wrong) =>
        Assert.All(Widths, kernels => Assert.True(float.IsNaN(kernels.Softmax([1, wrong, .. new float[20]], 1).Sum)));

    // Φ and its density, from tables of the normal distribution.
    [Theory]
    [InlineData(0, 0.5, 0.3989422804)]
    [InlineData(1, 0.8413447461, 0.2419707245)]
    [InlineData(-2, 0.0227501319, 0.0539909665)]
    [InlineData(-1e20, 0, 0)]
    [InlineData(40, 1, 0)]
    public void Gelu_IsTheExactOne(float x, double phi, double density)
    {
        float[] u = [x], slope = [0];
        RowKernels.Here.Gelu(u, slope);

        Assert.Equal(x * phi, u[0], 3e-7);
        Assert.Equal(phi + (x * density), slope[0], 3e-7);
    }

    private static int[] AllOf(RowKernels kernels, int n)
    {
        float[] x = Numbers(n * n, 1), delta = Numbers(n * n, 2), w = Numbers(n, 3), byW = Numbers(n, 4), scales = new float[n];
        float[] unit = new float[n * n], y = new float[n * n], slopes = new float[n * n];
        kernels.Normalise(x, w, n % 3 == 0 ? [] : Numbers(n, 5), unit, scales, y);
        kernels.NormaliseBack(delta, w, unit, scales, byW, x);
        kernels.Gelu(y, slopes);
        kernels.CausalSoftmax(unit, n);
        kernels.SoftmaxBack(unit, n, delta);
        return MemoryMarshal.Cast<float, int>((float[])[.. x, .. delta, .. byW, .. scales, .. unit, .. y, .. slopes]).ToArray();
    }

    private static float[] Numbers(int count, ulong seed)
    {
        var numbers = new float[count];
        Initialiser.NormalOf(4)(new RandomKey(seed).Stream(Purpose.Synthetic), numbers);
        return numbers;
    }
}

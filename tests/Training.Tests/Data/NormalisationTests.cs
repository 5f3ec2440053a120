namespace Starling.Training.Tests.Data;

public sealed class NormalisationTests
{
    private static readonly ImageShape _colour = new(3, 1, 2);

    // What torchvision's ToTensor and Normalize((0.1307,), (0.3081,)) do, computed by PyTorch 1.13.
    [Theory]
    [InlineData(0, 0xbed93271)]
    [InlineData(1, 0xbed2ae20)]
    [InlineData(2, 0xbecc29d0)]
    [InlineData(127, 0x3f989c64)]
    [InlineData(128, 0x3f9a3d7a)]
    [InlineData(200, 0x4007c593)]
    [InlineData(255, 0x4034933d)]
    public void Bytes_BecomeThoseOfPyTorch(byte value, uint bits)
    {
        var data = Dataset.OfBytes([.. Enumerable.Repeat(value, 17)], 17, 255, [0], 1, new(1, 1, 17)).Normalised(new([0.1307f], [0.3081f]));

        Assert.All(Rows(data), x => Assert.Equal(bits, BitConverter.SingleToUInt32Bits(x)));
    }

    // Widths around the vector lengths, so that every byte goes through every path; with a tiny deviation no reciprocal does.
    [Theory]
    [InlineData(0.1307f, 0.3081f)]
    [InlineData(-3f, 7f)]
    [InlineData(0.5f, 1e-37f)]
    public void Bytes_TakeThreeRoundedSteps(float mean, float deviation)
    {
        foreach (var width in (int[])[1, 7, 8, 16, 31, 256])
        {
            var values = Enumerable.Range(0, 256 * width).Select(i => (byte)(i * 37)).ToArray();
            var data = Dataset.OfBytes(values, width, 255, new int[256], 1, new(1, 1, width)).Normalised(new([mean], [deviation]));
            var doubles = new double[values.Length];
            data.GatherDouble([.. Enumerable.Range(0, 256)], doubles);

            var expected = Array.ConvertAll(values, b => ((b / 255f) - mean) / deviation);
            Assert.Equal(expected, Rows(data));
            Assert.Equal(Array.ConvertAll(expected, x => (double)x), doubles);
        }
    }

    [Fact]
    public void Channels_HaveNumbersOfTheirOwn()
    {
        var by = new Normalisation([1, 2, 3], [1, 2, 4]);
        float[] expected = [0, 1, 0.5f, 1, 0.5f, 0.75f];

        Assert.Equal(expected, Rows(Dataset.OfBytes([1, 2, 3, 4, 5, 6], 6, 1, [0], 1, _colour).Normalised(by)));
        Assert.Equal(expected, Rows(Dataset.OfFloats([1, 2, 3, 4, 5, 6], 6, [0], 1, _colour).Normalised(by)));
    }

    [Fact]
    public void Of_TakesEachColumn_OverTheRowsThatCount()
    {
        var samples = Dataset.OfFloats([1, 7, 5, 7, 1000, 7, 3, 7], 2, new int[4], 1);
        var by = Normalisation.From(samples, [0, 1, 3]);

        // Mean 3, variance (4 + 4 + 0)/3; what is the same everywhere becomes 0.
        Assert.Equal("{ mean: [3, 7], deviation: [1.6329932, 1] }", $"{by}");
        Assert.Equal([0f, 0f], Rows(samples.Normalised(by).Subset([3])));
    }

    [Fact]
    public void Of_TakesEachChannel()
    {
        var samples = Dataset.OfBytes([0, 2, 4, 4, 1, 3, 2, 4, 4, 4, 5, 7], 6, 1, [0, 0], 1, _colour);

        Assert.Equal("{ mean: [2, 4, 4], deviation: [1.4142135, 1, 2.236068] }", $"{Normalisation.From(samples, [0, 1])}");
    }

    [Fact]
    public void NumbersForOtherSamples_AreRefused()
    {
        var section = new OptionValues(("mean", new ValueList<double>([0, 0])), ("deviation", new ValueList<double>([1, 1])));

        Refusal.Says("number of channels is 3", () => Normalisation.Given(section, new(6, 1, _colour)));
        var tiny = new OptionValues(("mean", new ValueList<double>([0])), ("deviation", new ValueList<double>([1e-60])));
        Refusal.Says("too small for float32", () => Normalisation.Given(tiny, new(1, 1, null)));
        Refusal.Says("number of columns is 6", () => Normalisation.Given(section, new(6, 1, null)));
        Refusal.Says("use a larger deviation", () => Dataset.OfFloats([1], 1, [0], 1).Normalised(new([0], [1e-39f])));
        Refusal.Says("use a larger deviation", () => Dataset.OfBytes([1], 1, 1, [0], 1).Normalised(new([0], [1e-39f])));
    }

    [Fact]
    public void Hash_IsThatOfWhatIsStored()
    {
        var samples = Dataset.OfFloats([1, 2], 1, [0, 1], 2);

        Assert.Equal(samples.Sha256, samples.Normalised(new([1], [2])).Sha256);
    }

    private static float[] Rows(Dataset data)
    {
        var rows = new float[data.Count * data.Features];
        data.Gather([.. Enumerable.Range(0, data.Count)], rows);
        return rows;
    }
}

namespace Starling.Algorithms.Tests.Compression;

public sealed class CompressorsTests
{
    [Fact]
    public void MoreCoordinatesThanTheModelHas_AreRefused() => Assert.Equal(
        "compression: top_k has k = 51, but the model has only 50 parameters; use k from 1 to 50, or use fraction.",
        Assert.Throws<InputException>(() => Make(TopK.Kind, 50, ("k", 51))).Message);

    [Theory]
    [InlineData(0.1, 50, 5)]
    [InlineData(0.1, 650, 65)]
    [InlineData(0.001, 50, 1)]
    [InlineData(1.0, 50, 50)]
    public void Fraction_KeepsThatShareAndAtLeastOneEntry(double fraction, int d, int k)
    {
        Assert.Equal(8 * k, Make(TopK.Kind, d, ("fraction", fraction)).Encoding(d, Wire.Key).Size(d));
        Assert.Equal(4 * k, Make(RandK.Kind, d, ("fraction", fraction)).Encoding(d, Wire.Key).Size(d));
    }

    [Fact]
    public void EachTensor_KeepsAShareOfItsOwn()
    {
        var model = new ParameterLayout().Add("0.weight", 4).Add("0.bias", 2);
        var topK = TopK.Kind.Create(TopK.Kind.Values(("fraction", 0.5), ("tensors", "per_tensor")), model);
        var randK = RandK.Kind.Create(RandK.Kind.Values(("fraction", 0.5), ("tensors", "per_tensor"), ("unbiased", true)), model);

        var kept = randK.Pack(Vector.Of(1, 1, 1, 1, 1, 1), Wire.Key).Value.ToArray();
        Assert.Equal([0, 9, 0, 8, 0, 2], topK.Pack(Vector.Of(7, 9, 6, 8, 1, 2), Wire.Key).Value.ToArray());
        Assert.Equal((4f, 2f), (kept[..4].Sum(), kept[4..].Sum()));
        Assert.Equal((24, 12), (topK.Encoding(6, Wire.Key).Size(6), randK.Encoding(6, Wire.Key).Size(6)));
        Assert.Contains("use fraction", Assert.Throws<InputException>(() => TopK.Kind.Create(TopK.Kind.Values(("k", 2), ("tensors", "per_tensor")), model)).Message);
    }

    [Fact]
    public void Defaults_AreThoseOfTheCatalogue()
    {
        Assert.Equal(4 + 38, Make(Qsgd.Kind, 50).Encoding(50, Wire.Key).Size(50));      // 16 levels: 6 bits
        Assert.True(Make(ScaledSign.Kind, 50).Contraction(50) > 0);                     // l1
    }

    [Fact]
    public void Levels_UpToTheirBound_AreWrittenAndRead()
    {
        var most = (int)Qsgd.Kind.Options[0].Max;
        var qsgd = Make(Qsgd.Kind, 3, ("levels", most));
        var packet = qsgd.Pack(Vector.Of([3, 0, -4]), Wire.Key);

        Assert.Equal(1 << 20, most);
        Assert.Equal([3f, 0, -4], packet.Value.ToArray().Select(value => MathF.Round(value, 4)));
        Assert.Throws<InputException>(() => Make(Qsgd.Kind, 3, ("levels", most + 1)));
        Assert.Throws<InputException>(() => Make(Qsgd.Kind, 3, ("levels", 0)));
    }

    private static ICompressor Make(Kind<ICompressor, ParameterLayout> kind, int dim, params (string Name, object? Value)[] options) =>
        kind.Create(kind.Values(options), new ParameterLayout().Add("0.weight", dim));
}

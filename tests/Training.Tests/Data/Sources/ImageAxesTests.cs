namespace Starling.Training.Tests.Data.Sources;

/// <summary>Which axes are an image, and what is said of others.</summary>
public sealed class ImageAxesTests
{
    private static readonly FileRules Images = new("a.npz", NeedsImages: true);

    [Fact]
    public void ThreeAndFourAxes_AreImages()
    {
        Assert.Equal(new ImageShape(1, 28, 28), Of(Images, 5, 28, 28));
        Assert.Equal(new ImageShape(3, 32, 32), Of(Images, 5, 3, 32, 32));
        Assert.Null(Of(new("a.npz"), 5, 784));
    }

    [Fact]
    public void Rows_AreImagesWhereTheFileSaysHow()
    {
        Assert.Equal(new ImageShape(1, 28, 28), Of(Images with { Image = new(1, 28, 28) }, 5, 784));
        Refusal.Says("data.image: [1, 28, 28] has 784 values, but a has shape (5, 783)", () => Of(Images with { Image = new(1, 28, 28) }, 5, 783));
        Refusal.Says("save X.transpose(0, 3, 1, 2)", () => Of(Images with { Image = new(3, 32, 32) }, 5, 32, 32, 3));
    }

    [Theory]
    [InlineData(new long[] { 20, 32, 32, 3 }, "a: the shape is (20, 32, 32, 3), but images must have shape (samples, channels, height, width); save X.transpose(0, 3, 1, 2)")]
    [InlineData(new long[] { 20, 28, 28, 1 }, "save X.transpose(0, 3, 1, 2)")]
    [InlineData(new long[] { 20, 784 }, "specify their shape with data.image: [1, 28, 28]")]
    [InlineData(new long[] { 20, 3072 }, "specify their shape with data.image: [3, 32, 32]")]
    [InlineData(new long[] { 20, 7 }, "specify their shape with data.image: [channels, height, width]")]
    [InlineData(new long[] { 20, 784, 1 }, "add an axis for the channels")]
    [InlineData(new long[] { 20, 1, 1, 28, 28 }, "save an array with these four axes")]
    public void OtherAxes_AreRefusedWithWhatIsMeant(long[] shape, string expected)
    {
        Refusal.Says(expected, () => Of(Images, shape));
        Assert.Null(Record.Exception(() => Of(new("a.npz"), shape)));
    }

    private static ImageShape? Of(FileRules rules, params long[] shape) => ImageAxes.Detect(rules, "a", shape);
}

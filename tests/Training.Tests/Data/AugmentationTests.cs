namespace Starling.Training.Tests.Data;

public sealed class AugmentationTests
{
    private const uint Never = uint.MaxValue;

    private static readonly ImageShape _image = new(2, 2, 3);
    private static readonly float[] _values = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12];

    // Of a crop of 1, the thirds of the numbers are −1, 0 and 1: what is seen moves to the left and up by them.
    [Theory]
    [InlineData(Never, Never, 0u, 0u, "1 2 3 4 5 6 7 8 9 10 11 12")]
    [InlineData(0u, Never, 0u, 0u, "3 2 1 6 5 4 9 8 7 12 11 10")]
    [InlineData(Never, 0u, 0u, 0x8000_0000, "0 1 2 0 4 5 0 7 8 0 10 11")]
    [InlineData(Never, 0u, Never, 0x8000_0000, "2 3 0 5 6 0 8 9 0 11 12 0")]
    [InlineData(Never, 0u, 0x8000_0000, 0u, "0 0 0 1 2 3 0 0 0 7 8 9")]
    [InlineData(Never, 0u, 0x8000_0000, Never, "4 5 6 0 0 0 10 11 12 0 0 0")]
    [InlineData(0u, 0u, Never, Never, "5 4 0 0 0 0 11 10 0 0 0 0")]
    public void Images_AreMirroredAndShifted(uint flip, uint crop, uint x, uint y, string expected)
    {
        var seen = new float[12];
        Of(("flip", true), ("crop", 1), ("crop_share", 0.5)).Change(_values, (flip, crop, x, y), seen);

        Assert.Equal(expected, string.Join(' ', seen));
    }

    [Theory]
    [InlineData(0u, "0 0 11 10 9 8 7 6 5 4 3")]
    [InlineData(0x8000_0000, "11 10 9 8 7 6 5 4 3 2 1")]
    [InlineData(Never, "9 8 7 6 5 4 3 2 1 0 0")]
    public void LongLines_AreMirroredAndShifted(uint x, string expected)
    {
        var augmentation = Augmentation.From(Section(("flip", true), ("crop", 2)), new(33, 5, new ImageShape(1, 3, 11)));
        var seen = new float[33];

        augmentation.Change([.. Enumerable.Range(1, 33).Select(value => (float)value)], (0, 0, x, 0x8000_0000), seen);

        Assert.Equal(expected, string.Join(' ', seen[..11]));
    }

    [Fact]
    public void WhatIsNotAskedFor_IsNotDone()
    {
        var (flipped, cropped) = (new float[12], new float[12]);
        Of(("flip", true)).Change(_values, (Never, 0, 0, 0), flipped);
        Of(("crop", 1)).Change(_values, (0, Never, 0x8000_0000, 0x8000_0000), cropped);

        Assert.Equal(_values, flipped);
        Assert.Equal(_values, cropped);
    }

    [Fact]
    public void ABatch_HasTheNumbersOfItsPlaces()
    {
        var key = new RandomKey(3, Round: 2, Client: 5);
        var stream = key.Stream(Purpose.Augment);
        var numbers = Enumerable.Range(0, 40).Select(_ => (stream.NextUInt32(), stream.NextUInt32(), stream.NextUInt32(), stream.NextUInt32())).ToArray();
        var augmentation = Of(("flip", true), ("crop", 1));
        var data = Dataset.OfFloats([.. _values, .. _values.Reverse()], 12, [4, 2], 5, _image).AugmentedBy(augmentation);

        var batch = data.InStep([1, 0, 1], new(key, 30));
        var (singles, doubles, expected) = (new float[24], new double[24], new float[24]);
        batch.Gather([2, 1], singles);
        batch.GatherDouble([2, 1], doubles);

        augmentation.Change([.. _values.Reverse()], numbers[32], expected.AsSpan(0, 12));
        augmentation.Change(_values, numbers[31], expected.AsSpan(12));
        Assert.Equal(expected, singles);
        Assert.Equal(Array.ConvertAll(expected, x => (double)x), doubles);
        Assert.Equal([2, 4, 2], batch.Labels);
    }

    [Fact]
    public void WhatIsNoImage_AndWhatWouldLeaveNothing_IsRefused()
    {
        Refusal.Says("the samples are not images", () => Augmentation.From(Section(("crop", 1)), new(12, 5, null)));
        Refusal.Says("images of 2x3 pixels cannot be shifted by 2; use at most 1", () => Augmentation.From(Section(("crop", 2)), new(12, 5, _image)));
    }

    private static Augmentation Of(params (string Name, object? Value)[] options) => Augmentation.From(Section(options), new(12, 5, _image));

    private static OptionValues Section(params (string Name, object? Value)[] options) =>
        new Kind("augment", "", Augmentation.Key.Section!.Keys).Values(options);
}

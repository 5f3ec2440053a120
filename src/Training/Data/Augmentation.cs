namespace Starling.Training.Data;

/// <summary>
/// Key <c>data.augment</c>: in training, images are mirrored and shifted at random. What comes in at the border is 0, the mean of
/// normalised features.
/// </summary>
internal sealed class Augmentation
{
    private readonly ImageShape _image;
    private readonly bool _flips;
    private readonly int _crop;
    private readonly double _cropShare;

    private Augmentation(ImageShape image, OptionValues section) =>
        (_image, _flips, _crop, _cropShare) = (image, section.Flag("flip"), section.Integer("crop"), section.Number("crop_share"));

    /// <summary>What the experiment file says of it.</summary>
    public static Option Key { get; } = new(
        "augment", OptionKind.Section, "Data augmentation: training images are randomly flipped and shifted, independently in every step.")
    {
        DefinesProblem = false,
        Traits = [Trait.ContinuousFeatures.Needed],
        Nullable = true,
        IsLater = true,
        Section = new(
        [
            Option.Flag("flip", false, "Whether to flip each image horizontally with probability 0.5."),
            Option.Count("crop", 0, "Maximum shift in pixels, horizontally and vertically. The border is padded with 0.", min: 0),
            Option.Fraction("crop_share", 1, "Fraction of the images that are shifted."),
        ]),
    };

    /// <summary>Makes it for samples of a shape.</summary>
    /// <param name="section">The section of the experiment file.</param>
    /// <param name="input">What a sample looks like.</param>
    /// <exception cref="InputException">They are no images, or would be shifted out of sight.</exception>
    public static Augmentation From(OptionValues section, InputShape input)
    {
        if (input.Image is not { } image)
        {
            throw new InputException(
                "data.augment: the samples are not images; remove the key, or specify their shape, as in data.image: [3, 32, 32].");
        }

        var (crop, side) = (section.Integer("crop"), Math.Min(image.Height, image.Width));
        return crop < side ? new(image, section) : throw new InputException(
            $"data.augment.crop: images of {image.Height}x{image.Width} pixels cannot be shifted by {crop}; use at most {side - 1}.");
    }

    /// <summary>Writes an image as a client sees it in a step.</summary>
    /// <param name="from">The image, channel by channel and row by row.</param>
    /// <param name="random">Four random numbers: whether it is mirrored, whether it is shifted, and how far to the left and up.</param>
    /// <param name="into">Takes as many numbers.</param>
    public void Change(ReadOnlySpan<float> from, (uint Flip, uint Crop, uint X, uint Y) random, Span<float> into)
    {
        var (height, width) = (_image.Height, _image.Width);
        var isMirrored = _flips && Happens(random.Flip, 0.5);
        var (dx, dy) = Happens(random.Crop, _cropShare) ? (Shift(random.X), Shift(random.Y)) : (0, 0);
        var left = Math.Max(0, -dx);
        var length = width - Math.Abs(dx);
        var sourceLeft = Math.Max(0, isMirrored ? -dx : dx);
        var top = Math.Max(0, -dy);
        var bottom = Math.Min(height, height - dy);
        into.Clear();
        for (var channel = 0; channel < _image.Channels; channel++)
        {
            for (var line = (channel * height) + top; line < (channel * height) + bottom; line++)
            {
                var source = from.Slice(((line + dy) * width) + sourceLeft, length);
                var target = into.Slice((line * width) + left, length);
                if (isMirrored)
                    CopyReversed(source, target);
                else
                    source.CopyTo(target);
            }
        }
    }

    // Reversing a short line after copying it would wait for the stores of the copy.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void CopyReversed(ReadOnlySpan<float> source, Span<float> target)
    {
        var done = 0;
        for (; done + 4 <= source.Length; done += 4)
        {
            var pixels = Vector128.LoadUnsafe(in source[source.Length - 4 - done]);
            Vector128.Shuffle(pixels, Vector128.Create(3, 2, 1, 0)).StoreUnsafe(ref target[done]);
        }

        for (; done < source.Length; done++)
            target[done] = source[source.Length - 1 - done];
    }

    private static bool Happens(uint random, double share) => random < share * (1L << 32);

    // −crop … crop.
    private int Shift(uint random) => (int)(((ulong)random * (uint)((2 * _crop) + 1)) >> 32) - _crop;
}

/// <summary>The features of a batch, by its places, as a client sees them in a step.</summary>
/// <param name="features">Those of all samples.</param>
/// <param name="width">Features of a sample.</param>
/// <param name="rows">The samples of the batch.</param>
/// <param name="augmentation">How they are changed.</param>
/// <param name="draws">The random numbers of the batch.</param>
internal sealed class AugmentedFeatures(IFeatures features, int width, int[] rows, Augmentation augmentation, SampleDraws draws) : IFeatures
{
    private readonly float[] _image = new float[width];

    public int Count => rows.Length;

    public long Bytes => features.Bytes;

    public void Gather(ReadOnlySpan<int> places, Span<float> into)
    {
        foreach (var place in places)
        {
            features.Gather(rows.AsSpan(place, 1), _image);
            augmentation.Change(_image, draws.At(place), into[..width]);
            into = into[width..];
        }
    }

    public void Gather(ReadOnlySpan<int> places, Span<double> into) => Only(places).Gather([.. Enumerable.Range(0, places.Length)], into);

    public IFeatures Subset(ReadOnlySpan<int> places) => Only(places);

    public IFeatures Normalised(Normalisation by) => Only([.. Enumerable.Range(0, Count)]).Normalised(by);

    public void AddTo(IncrementalHash hash) => Only([.. Enumerable.Range(0, Count)]).AddTo(hash);

    private FloatFeatures Only(ReadOnlySpan<int> places)
    {
        var values = new float[places.Length * width];
        Gather(places, values);
        return new(values, width);
    }
}

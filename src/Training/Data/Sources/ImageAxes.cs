namespace Starling.Training.Data.Sources;

/// <summary>How the axes of an array form images: (samples, height, width) or (samples, channels, height, width).</summary>
internal static class ImageAxes
{
    private const int MaxChannels = 4;
    private const string Axes = "images must have shape (samples, channels, height, width)";
    private const string Transpose = "save X.transpose(0, 3, 1, 2)";

    /// <summary>Exchanges rows and columns of square pictures of one channel that lie one after the other.</summary>
    public static void TurnUpright(Span<byte> pixels, int side)
    {
        for (; !pixels.IsEmpty; pixels = pixels[(side * side)..])
        {
            for (var row = 1; row < side; row++)
            {
                for (int below = row * side, above = row; above < below; below++, above += side)
                    (pixels[below], pixels[above]) = (pixels[above], pixels[below]);
            }
        }
    }

    /// <summary>The shape of an image, or null where samples are none.</summary>
    /// <param name="rules">Key <c>data.image</c>, and whether images are needed.</param>
    /// <param name="where">File and array, for messages.</param>
    /// <param name="shape">The array's shape, samples first.</param>
    /// <exception cref="InputException">The key does not fit, or images are needed and the axes are others.</exception>
    public static ImageShape? Detect(FileRules rules, string where, ReadOnlySpan<long> shape)
    {
        var text = $"({string.Join(", ", shape.ToArray())})";
        var byAxes = shape switch
        {
            [_, var h, var w] => new ImageShape(1, (int)h, (int)w),
            [_, var c, var h, var w] => new ImageShape((int)c, (int)h, (int)w),
            _ => (ImageShape?)null,
        };
        if (rules.Image is not null && IsChannelsLast(shape))
            throw new InputException($"{where}: the shape is {text}, but {Axes}; {Transpose}.");
        if (rules.Image is { } given)
        {
            return (byAxes is null || byAxes == given) && given.Size == NpzArrays.Width(shape)
                ? given
                : throw new InputException(
                    $"data.image: [{given.Channels}, {given.Height}, {given.Width}] has {given.Size} values, but {where} has shape {text}; "
                    + "specify the channels, height and width of one sample.");
        }

        if (rules.NeedsImages && Problem(shape) is { } problem)
            throw new InputException($"{where}: the shape is {text}, but {Axes}; {problem}.");
        return byAxes;
    }

    // Few of the last and many of the first: (samples, height, width, channels), as TensorFlow has it.
    private static bool IsChannelsLast(ReadOnlySpan<long> shape) => shape is [_, > MaxChannels, _, <= MaxChannels];

    private static string? Problem(ReadOnlySpan<long> shape) => shape switch
    {
        [_, var features] => $"specify their shape with data.image: {Guess(features)}",
        [_, _, <= MaxChannels] => "add an axis for the channels",
        _ when IsChannelsLast(shape) => Transpose,
        [_, _, _] or [_, _, _, _] => null,
        _ => "save an array with these four axes",
    };

    private static string Guess(long features)
    {
        foreach (var channels in (long[])[1, 3])
        {
            var side = (long)Math.Round(Math.Sqrt(features / (double)channels));
            if (side * side * channels == features)
                return $"[{channels}, {side}, {side}]";
        }

        return "[channels, height, width]";
    }
}

namespace Starling.Training.Data.Sources;

/// <summary>
/// The digits that ship with Starling: 1,797 images of 8 × 8 pixels, each pixel p ÷ 16 with p = 0 … 16.
/// </summary>
/// <remarks>The test part of "Optical Recognition of Handwritten Digits", E. Alpaydin and C. Kaynak, UCI Machine Learning Repository, 1998,
/// CC BY 4.0.</remarks>
internal static class DigitsSource
{
    private const string Resource = "Starling.Training.Data.Resources.digits.csv.gz";
    private const int Images = 1797, Pixels = 64;

    // A study or a server loads the digits once for each run. Each load gets a copy.
    private static readonly Lazy<(byte[] Pixels, int[] Labels)> _parsed = new(Parse);

    public static Kind<SourceData, DataTask> Kind { get; } = new(
        "digits",
        "1,797 handwritten digits, 8x8 pixels, included with Starling.",
        [SourceOptions.TestFraction, .. SourceOptions.Dealt],
        (_, _) => Load())
    { Traits = SourceOptions.Labelled };

    private static SourceData Load() =>
        new(Dataset.OfBytes([.. _parsed.Value.Pixels], Pixels, divisor: 16, [.. _parsed.Value.Labels], classes: 10, new(1, 8, 8)));

    private static (byte[] Pixels, int[] Labels) Parse()
    {
        using var file = typeof(DigitsSource).Assembly.GetManifestResourceStream(Resource)!;
        using var text = new StreamReader(new GZipStream(file, CompressionMode.Decompress));
        var (pixels, labels) = (new byte[Images * Pixels], new int[Images]);
        text.ReadLine();
        for (var image = 0; image < Images; image++)
        {
            for (var pixel = 0; pixel < Pixels; pixel++)
                pixels[(image * Pixels) + pixel] = Next(text);
            labels[image] = Next(text);
        }

        return (pixels, labels);
    }

    // The file is ours, whole numbers with one character between them: the reader of people's tables would take megabytes for it.
    private static byte Next(StreamReader text)
    {
        var number = 0;
        while (text.Read() is >= '0' and <= '9' and var digit)
            number = (10 * number) + digit - '0';
        return (byte)number;
    }
}

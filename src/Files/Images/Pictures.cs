using System.IO.Hashing;
using StbImageSharp;

namespace Starling.Files.Images;

/// <summary>Pictures of one size as bytes, channel by channel, row by row.</summary>
/// <param name="count">How many there will be.</param>
/// <param name="asStored">Whether pixels stay as they are stored, also where a camera was held upright; else pictures are turned.</param>
internal sealed class Pictures(int count, bool asStored = false)
{
    private const int MaxPixels = 1 << 26;
    private string _first = "";
    private int _added;

    /// <summary>What all of them look like; known with the first.</summary>
    public ImageShape Shape { get; private set; }

    /// <summary>The pictures, one after the other.</summary>
    public byte[] Bytes { get; private set; } = [];

    /// <summary>Decodes the next picture.</summary>
    /// <param name="where">Its file, or file and row, for messages.</param>
    /// <param name="content">PNG or JPEG with at most 8 bits a channel.</param>
    /// <exception cref="InputException">It is of another kind or size, or damaged.</exception>
    public void Add(string where, byte[] content)
    {
        var stored = ShapeOf(where, content);
        var orientation = asStored ? default : ExifOrientation.Read(content);
        var shape = orientation.SwapsAxes ? stored with { Height = stored.Width, Width = stored.Height } : stored;
        if (_added == 0)
            Begin(where, shape);
        if (shape != Shape)
        {
            throw new InputException(
                $"{where}: the image has {Text(shape)}, but {_first} has {Text(Shape)}; convert all images to the same size and "
                + "number of channels.");
        }

        var (pixels, area) = (Decode(where, content), shape.Height * shape.Width);
        var into = Bytes.AsSpan(_added++ * shape.Size, shape.Size);
        for (var i = 0; i < pixels.Length; i++)
            into[(i % shape.Channels * area) + orientation.PlaceOf(i / shape.Channels, stored)] = pixels[i];
    }

    private void Begin(string where, ImageShape shape)
    {
        if ((long)count * shape.Size > Array.MaxLength)
            throw new InputException($"{where}: {count} images with {Text(shape)} are too large to load; reduce their size.");
        (Shape, _first, Bytes) = (shape, where, new byte[count * shape.Size]);
    }

    private static ImageShape ShapeOf(string where, byte[] content)
    {
        var kind = FileKind.Detect(new MemoryStream(content));
        if (kind is not ("a PNG image" or "a JPEG image"))
        {
            throw new InputException(
                $"{where}: expected a PNG or JPEG image, but found {kind ?? "another type of file"}; convert it, or remove it.");
        }

        if (!(kind == "a PNG image" ? IsCompletePng(content) : IsCompleteJpeg(content)))
            throw Damaged(where);
        if (Guard(where, () => ImageInfo.FromStream(new MemoryStream(content))) is not { } info)
            throw Damaged(where);
        if (info.BitsPerChannel > 8)
            throw new InputException($"{where}: the image has {info.BitsPerChannel} bits per channel; save it with 8 bits per channel.");
        return (long)info.Width * info.Height <= MaxPixels
            ? new((int)info.ColorComponents, info.Height, info.Width)
            : throw new InputException(
                $"{where}: {info.Width}x{info.Height} pixels exceed the maximum of {MaxPixels}; reduce the size of the image.");
    }

    private static byte[] Decode(string where, byte[] content) => Guard(where, () => ImageResult.FromMemory(content)).Data;

    // The decoder meets damage with whatever its code then does.
    private static T Guard<T>(string where, Func<T> decode)
    {
        try
        {
            return decode();
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            throw Damaged(where);
        }
    }

    // The decoder does not look at the checksums of PNG, nor whether a JPEG file ends early.
    private static bool IsCompletePng(ReadOnlySpan<byte> content)
    {
        const int signature = 8, frame = 12;
        for (var rest = content[Math.Min(signature, content.Length)..]; rest.Length >= frame;)
        {
            var length = BinaryPrimitives.ReadUInt32BigEndian(rest);
            if (length > rest.Length - frame)
                return false;
            var chunk = rest.Slice(4, (int)length + 4);
            if (Crc32.HashToUInt32(chunk) != BinaryPrimitives.ReadUInt32BigEndian(rest[((int)length + 8)..]))
                return false;
            if (chunk.StartsWith("IEND"u8))
                return true;
            rest = rest[((int)length + frame)..];
        }

        return false;
    }

    // Neither mark can stand within the pixels: there, a zero follows each 0xff.
    private static bool IsCompleteJpeg(ReadOnlySpan<byte> content) =>
        content.LastIndexOf((ReadOnlySpan<byte>)[0xff, 0xd9]) > content.LastIndexOf((ReadOnlySpan<byte>)[0xff, 0xda]);

    private static string Text(ImageShape shape) =>
        $"{shape.Width}x{shape.Height} pixels and {shape.Channels} channel{(shape.Channels == 1 ? "" : "s")}";

    private static InputException Damaged(string where) => new($"{where}: the image is damaged; replace it, or remove it.");
}

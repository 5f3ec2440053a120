namespace Starling.Files.Images;

/// <summary>How an image must be rotated and mirrored to appear upright, according to its EXIF orientation tag.</summary>
/// <param name="SwapsAxes">Whether rows become columns, first of all.</param>
/// <param name="MirrorsRows">Whether the last row is then the first one.</param>
/// <param name="MirrorsColumns">Whether the last column is then the first one.</param>
internal readonly record struct ExifOrientation(bool SwapsAxes, bool MirrorsRows, bool MirrorsColumns)
{
    private const ushort Orientation = 0x0112;

    /// <summary>Reads the tag of a PNG or JPEG file. Without a tag, the image stays as it is.</summary>
    public static ExifOrientation Read(ReadOnlySpan<byte> content) => OrientationOf(content) switch
    {
        2 => new(false, false, true),
        3 => new(false, true, true),
        4 => new(false, true, false),
        5 => new(true, false, false),
        6 => new(true, false, true),
        7 => new(true, true, true),
        8 => new(true, true, false),
        _ => default,
    };

    /// <summary>Where a pixel of the file belongs, row by row.</summary>
    /// <param name="pixel">Its place in the file, row by row.</param>
    /// <param name="stored">The picture in the file.</param>
    public int PlaceOf(int pixel, ImageShape stored)
    {
        var (row, column) = SwapsAxes ? (pixel % stored.Width, pixel / stored.Width) : (pixel / stored.Width, pixel % stored.Width);
        var (height, width) = SwapsAxes ? (stored.Width, stored.Height) : (stored.Height, stored.Width);
        return ((MirrorsRows ? height - 1 - row : row) * width) + (MirrorsColumns ? width - 1 - column : column);
    }

    // JPEG and PNG have the same table, each behind a mark of its own.
    private static int OrientationOf(ReadOnlySpan<byte> content)
    {
        var jpeg = content.IndexOf("Exif\0\0"u8);
        var start = jpeg >= 0 ? jpeg + 6 : content.IndexOf("eXIf"u8) + 4;
        var table = start < 4 ? [] : content[start..];
        var isBig = table.StartsWith("MM\0*"u8);
        if (!isBig && !table.StartsWith("II*\0"u8))
            return 1;
        long at = Number(table, 4, isBig, 4);
        var entries = Number(table, at, isBig, 2);
        for (at += 2; entries > 0; entries--, at += 12)
        {
            if (Number(table, at, isBig, 2) == Orientation)
                return (int)Number(table, at + 8, isBig, 2);
        }

        return 1;
    }

    // Zero where the table ends before.
    private static uint Number(ReadOnlySpan<byte> table, long at, bool isBig, int length)
    {
        if (at > table.Length - length)
            return 0;
        var number = table.Slice((int)at, length);
        return length == 2
            ? isBig ? BinaryPrimitives.ReadUInt16BigEndian(number) : BinaryPrimitives.ReadUInt16LittleEndian(number)
            : isBig ? BinaryPrimitives.ReadUInt32BigEndian(number) : BinaryPrimitives.ReadUInt32LittleEndian(number);
    }
}

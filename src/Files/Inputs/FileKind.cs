namespace Starling.Files.Inputs;

/// <summary>Tells from a file's first bytes what it is, so that a message can name what was given in place of what is needed.</summary>
internal static class FileKind
{
    /// <summary>Packed by gzip.</summary>
    public const string Gzip = "a gzip file";

    /// <summary>Packed by bzip2.</summary>
    public const string Bzip2 = "a bzip2 file";

    /// <summary>Every other byte is zero at the start.</summary>
    public const string Utf16 = "text in UTF-16 without a byte-order mark";

    public const string Parquet = "a Parquet file";

    private const string Zip = "a zip archive";
    private const string Empty = "an empty file";
    private const string Text = "a text file";
    private const string Pickle = "a Python pickle";
    private const string LegacyCheckpoint = "a Python pickle of PyTorch before 1.6";
    private const string SafeTensors = "a safetensors file";
    private const int HeaderLength = 512;

    private static readonly (byte[] Magic, string Name)[] Kinds =
    [
        ([0x93, .. "NUMPY"u8], "a single NPY array"),
        ([.. "PK\x03\x04"u8], Zip),
        ([.. "PK\x05\x06"u8], Zip),
        ([0x1f, 0x8b], Gzip),
        ([.. "BZh"u8], Bzip2),
        ([0xfd, .. "7zXZ\0"u8], "an xz file"),
        ([0x28, 0xb5, 0x2f, 0xfd], "a Zstandard file"),
        ([0x04, 0x22, 0x4d, 0x18], "an LZ4 file"),
        ([0x1f, 0x9d], "a Unix compress (.Z) file"),
        ([.. "7z"u8, 0xbc, 0xaf, 0x27, 0x1c], "a 7-Zip archive"),
        ([.. "Rar!"u8], "a RAR archive"),
        ([0xd0, 0xcf, 0x11, 0xe0], "an old Excel workbook or another Office document"),
        ([.. "%PDF"u8], "a PDF document"),
        ([0x89, .. "HDF"u8], "an HDF5 file"),
        ([.. "PAR1"u8], Parquet),
        ([.. "ARROW1"u8], "an Arrow file"),
        ([0x89, .. "PNG"u8], "a PNG image"),
        ([0xff, 0xd8, 0xff], "a JPEG image"),
        ([0x80, 0x02, 0x8a, 0x0a, 0x6c, 0xfc, 0x9c, 0x46, 0xf9, 0x20, 0x6a, 0xa8, 0x50, 0x19], LegacyCheckpoint),
        ([0x80, 0x02], Pickle), ([0x80, 0x03], Pickle), ([0x80, 0x04], Pickle), ([0x80, 0x05], Pickle),
    ];

    /// <summary>What the file is, such as <c>a single NPY array</c>; null where nothing is known of it. Leaves the position at 0.</summary>
    public static string? Detect(Stream file)
    {
        var start = new byte[HeaderLength];
        file.Seek(0, SeekOrigin.Begin);
        var length = file.ReadAtLeast(start, HeaderLength, throwOnEndOfStream: false);
        file.Seek(0, SeekOrigin.Begin);
        return Detect(start.AsSpan(0, length), file.Length);
    }

    /// <summary>Whether a file of some kind may be read as text.</summary>
    /// <param name="kind">What <see cref="Detect(Stream)"/> said.</param>
    public static bool IsText(string? kind) => kind is null or Text or Empty;

    /// <summary>What a user can do with a file that should be text.</summary>
    /// <param name="kind">What <see cref="Detect(Stream)"/> said.</param>
    /// <param name="other">The remedy for what is not packed.</param>
    public static string RemedyFor(string kind, string other) => kind switch
    {
        "an xz file" => "unpack it with `xz -d`",
        "a Zstandard file" => "unpack it with `zstd -d`",
        "an LZ4 file" => "unpack it with `lz4 -d`",
        "a Unix compress (.Z) file" or "a 7-Zip archive" or "a RAR archive" => "unpack it",
        _ => other,
    };

    /// <summary>Whether a file begins as zip archives do.</summary>
    public static bool IsZip(Stream file) => Detect(file) == Zip;

    /// <summary>Whether a file begins with the pickled magic number that <c>torch.save</c> wrote before PyTorch 1.6.</summary>
    public static bool IsLegacyCheckpoint(Stream file) => Detect(file) == LegacyCheckpoint;

    /// <summary>Whether a file begins as safetensors files do.</summary>
    public static bool IsSafeTensors(Stream file) => Detect(file) == SafeTensors;

    private static string? Detect(ReadOnlySpan<byte> start, long fileLength)
    {
        if (start.IsEmpty)
            return Empty;
        if (start.StartsWith("PK\x03\x04"u8) && IsSpreadsheet(start))
            return "a spreadsheet";

        // safetensors: the length of a JSON header, then the header. A length such as 640 begins like a pickle.
        if (start.Length > 8 && start[8] == '{' && BinaryPrimitives.ReadUInt64LittleEndian(start) < (ulong)fileLength)
            return SafeTensors;
        foreach (var (magic, name) in Kinds)
        {
            if (start.StartsWith(magic))
                return name;
        }

        if (start is [not 0, 0, not 0, 0, ..] or [0, not 0, 0, not 0, ..])
            return Utf16;
        return start.IndexOfAnyInRange((byte)0, (byte)8) < 0 ? Text : null;
    }

    // What Excel, LibreOffice and openpyxl write first into their archives.
    private static bool IsSpreadsheet(ReadOnlySpan<byte> start) =>
        start.IndexOf("[Content_Types].xml"u8) >= 0 || start.IndexOf("opendocument.spreadsheet"u8) >= 0
        || start.IndexOf("docProps/app.xml"u8) >= 0 || start.IndexOf("docProps/core.xml"u8) >= 0 || start.IndexOf("_rels/.rels"u8) >= 0
        || start.IndexOf("workbook.xml"u8) >= 0 || start.IndexOf("xl/worksheets/"u8) >= 0 || start.IndexOf("xl/drawings/"u8) >= 0;
}

using K4os.Compression.LZ4;
using Parquet.Meta;
using Snappier;
using ZstdSharp;
using Encoding = Parquet.Meta.Encoding;

namespace Starling.Files.Parquet;

/// <summary>
/// Columns of booleans in a Parquet file. The library that reads the other columns does not know runs of them (encoding RLE), which many
/// programs write.
/// </summary>
internal static class ParquetBooleans
{
    /// <summary>Stands where there is no value.</summary>
    public const byte Null = 2;

    /// <summary>Reads the column's values in a group of rows.</summary>
    /// <param name="file">The file.</param>
    /// <param name="column">Where they are in the file.</param>
    /// <param name="isNullable">Whether values may be missing.</param>
    /// <returns>1 for true, 0 for false, or <see cref="Null"/>.</returns>
    /// <exception cref="NotSupportedException">They are stored in a way that is not known here.</exception>
    /// <exception cref="Exception">The file is damaged.</exception>
    public static byte[] Read(Stream file, ColumnMetaData column, bool isNullable)
    {
        var (stored, values, done) = (new byte[Math.Min(column.TotalCompressedSize, file.Length)], new byte[column.NumValues], 0);
        file.Position = column.DataPageOffset;
        file.ReadExactly(stored);
        for (ReadOnlySpan<byte> rest = stored; done < values.Length;)
        {
            var page = ParquetPage.Read(ref rest);
            if (page.Count > 0)
                Read(page, rest[..page.Stored], column.Codec, isNullable, values.AsSpan(done, page.Count));
            done += page.Count;
            rest = rest[page.Stored..];
        }

        return values;
    }

    private static void Read(ParquetPage page, ReadOnlySpan<byte> content, CompressionCodec codec, bool isNullable, Span<byte> values)
    {
        var before = page.Repetitions + (page.Levels ?? 0);
        var levels = content[page.Repetitions..before];
        content = page.IsCompressed ? Unpacked(content[before..], codec, page.Plain - before) : content[before..];
        if (isNullable && page.Levels is null)
            levels = Counted(ref content);
        if (levels.IsEmpty)
            values.Fill(1);
        else
            ReadRuns(levels, values);
        var there = new byte[values.Count((byte)1)];
        if (page.Encoding == Encoding.RLE)
            ReadRuns(Counted(ref content), there);
        else if (page.Encoding == Encoding.PLAIN)
            ReadBits(content, there);
        else
            throw new NotSupportedException($"encoding {page.Encoding} is not supported for booleans");
        var next = 0;
        foreach (ref var value in values)
            value = value == 1 ? there[next++] : Null;
    }

    private static ReadOnlySpan<byte> Counted(scoped ref ReadOnlySpan<byte> content)
    {
        var end = 4 + BinaryPrimitives.ReadInt32LittleEndian(content);
        var counted = content[4..end];
        content = content[end..];
        return counted;
    }

    // Runs begin with a number: an even one is twice the length of a run of one value, an odd one twice the bytes of eight values each that
    // follow, and one more.
    private static void ReadRuns(ReadOnlySpan<byte> runs, Span<byte> values)
    {
        while (values.Length > 0)
        {
            var (head, shift) = (0L, 0);
            do
                head |= (runs[0] & 127L) << shift;
            while (Next(ref runs) > 127 && (shift += 7) < 35);
            var length = (int)Math.Min(head % 2 == 0 ? head / 2 : head / 2 * 8, values.Length);
            if (head % 2 == 0)
                values[..length].Fill((byte)(Next(ref runs) & 1));
            else
                ReadBits(runs, values[..length]);
            runs = head % 2 == 0 ? runs : runs[(int)Math.Min(head / 2, runs.Length)..];
            values = values[length..];
        }
    }

    private static byte Next(scoped ref ReadOnlySpan<byte> bytes)
    {
        var next = bytes[0];
        bytes = bytes[1..];
        return next;
    }

    private static void ReadBits(ReadOnlySpan<byte> bits, Span<byte> values)
    {
        for (var i = 0; i < values.Length; i++)
            values[i] = (byte)((bits[i / 8] >> (i % 8)) & 1);
    }

    private static ReadOnlySpan<byte> Unpacked(ReadOnlySpan<byte> content, CompressionCodec codec, int length)
    {
        if (codec == CompressionCodec.UNCOMPRESSED || content.IsEmpty)
            return content;
        var plain = new byte[length];
        switch (codec)
        {
            case CompressionCodec.SNAPPY:
                Snappy.Decompress(content, plain);
                break;
            case CompressionCodec.ZSTD:
                using (var zstd = new Decompressor())
                    zstd.Unwrap(content, plain);
                break;
            case CompressionCodec.LZ4_RAW:
                LZ4Codec.Decode(content, plain);
                break;
            case CompressionCodec.GZIP:
                using (var gzip = new GZipStream(new MemoryStream(content.ToArray()), CompressionMode.Decompress))
                    gzip.ReadExactly(plain);
                break;
            case CompressionCodec.BROTLI:
                BrotliDecoder.TryDecompress(content, plain, out _);
                break;
            default:
                throw new NotSupportedException($"compression {codec} is not supported");
        }

        return plain;
    }
}

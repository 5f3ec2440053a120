using Parquet.Meta;
using Encoding = Parquet.Meta.Encoding;

namespace Starling.Files.Parquet;

/// <summary>What is written before a page, which holds values of one column of a Parquet file.</summary>
/// <param name="Stored">Bytes of the page in the file.</param>
/// <param name="Plain">Bytes of it when nothing is compressed.</param>
/// <param name="Count">Values, with those that are missing; 0 where it has none.</param>
/// <param name="Encoding">How they are stored.</param>
/// <param name="Repetitions">Bytes before the content that say where lists begin.</param>
/// <param name="Levels">Bytes after those that say which values are there; null: the content begins with them.</param>
/// <param name="IsCompressed">Whether the content may be compressed.</param>
internal readonly record struct ParquetPage(
    int Stored, int Plain, int Count, Encoding Encoding, int Repetitions, int? Levels, bool IsCompressed)
{
    /// <summary>Reads it, and leaves the page.</summary>
    /// <exception cref="InvalidDataException">It has no end.</exception>
    public static ParquetPage Read(ref ReadOnlySpan<byte> text)
    {
        const int first = 5, second = 8;
        var numbers = ThriftNumbers.Read(ref text) ?? throw new InvalidDataException("a page is truncated");
        return numbers.ContainsKey((second, 1))
            ? new(Of(0, 3), Of(0, 2), Of(second, 1), (Encoding)Of(second, 4), Of(second, 6), Of(second, 5), Of(second, 7, 1) == 1)
            : new(Of(0, 3), Of(0, 2), Of(first, 1), (Encoding)Of(first, 2), 0, null, true);

        int Of(int outer, int field, int otherwise = 0) => checked((int)numbers.GetValueOrDefault((outer, field), otherwise));
    }

    /// <summary>
    /// Whether a column is compressed with LZ4 as Hadoop does it, in blocks behind their lengths: the library would take these for values.
    /// No other block begins with 0.
    /// </summary>
    public static bool IsOfHadoop(Stream file, ColumnMetaData column)
    {
        if (column.Codec != CompressionCodec.LZ4)
            return false;
        var head = new byte[Math.Min(column.TotalCompressedSize, 1 << 16)];
        file.Position = column.DictionaryPageOffset is > 0 and var dictionary ? dictionary : column.DataPageOffset;
        file.ReadExactly(head);
        ReadOnlySpan<byte> text = head;
        var page = Read(ref text);
        return text[page.Repetitions + (page.Levels ?? 0)] == 0;
    }
}

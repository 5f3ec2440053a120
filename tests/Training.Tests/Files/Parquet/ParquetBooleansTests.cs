namespace Starling.Training.Tests.Files.Parquet;

/// <summary>Booleans of Parquet files, in pages written by hand as the format describes them.</summary>
public sealed class ParquetBooleansTests
{
    private const int Plain = 0, Runs = 3;

    // Nine values: five times true in a run, then bits, of which the last ones belong to nobody.
    private static readonly byte[] _runs = [4, 0, 0, 0, 5 << 1, 1, (1 << 1) | 1, 0b0000_0110];

    [Fact]
    public void RunsAndBits_AreTheSame()
    {
        byte[] expected = [1, 1, 1, 1, 1, 0, 1, 1, 0];

        Assert.Equal(expected, Read(9, isNullable: false, First(9, Runs, _runs)));
        Assert.Equal(expected, Read(9, isNullable: false, First(9, Plain, [0b1101_1111, 0])));
        Assert.Equal(expected, Read(9, isNullable: false, Second(9, Runs, 0, _runs)));
        Assert.Equal([.. expected, 0, 1], Read(11, isNullable: false, [.. First(9, Runs, _runs), .. First(2, Plain, [2])]));
    }

    [Fact]
    public void MissingValues_AreKnown()
    {
        // Three are there, then two are not.
        byte[] levels = [3 << 1, 1, 2 << 1, 0], values = [2, 0, 0, 0, 3 << 1, 1];

        Assert.Equal([1, 1, 1, 2, 2], Read(5, isNullable: true, First(5, Runs, [4, 0, 0, 0, .. levels, .. values])));
        Assert.Equal([1, 1, 1, 2, 2], Read(5, isNullable: true, Second(5, Runs, 4, [.. levels, .. values])));
        Assert.Equal([1, 1, 1, 2, 2], Read(5, isNullable: true, Second(5, Runs, 4, [5 << 1, .. levels, .. values], repetitions: 1)));
    }

    [Fact]
    public void UnknownEncodings_AreNamed() => Assert.Contains(
        "DELTA_BINARY_PACKED", Assert.Throws<NotSupportedException>(() => Read(1, isNullable: false, First(1, 5, [0]))).Message);

    private static byte[] Read(int count, bool isNullable, byte[] pages) => ParquetBooleans.Read(
        new MemoryStream([.. "PAR1"u8, .. pages]), new() { NumValues = count, DataPageOffset = 4, TotalCompressedSize = pages.Length }, isNullable);

    // Fields of Thrift: how far the number is from the one before, the type (5: a whole number, 12: a structure), the value; whole numbers
    // are doubled, and 0 ends a structure.
    private static byte[] First(int count, int encoding, byte[] content) =>
    [
        0x15, 0, 0x15, Twice(content.Length), 0x15, Twice(content.Length),
        0x2c, 0x15, Twice(count), 0x15, Twice(encoding), 0x15, Twice(Runs), 0x15, Twice(Runs), 0, 0, .. content,
    ];

    private static byte[] Second(int count, int encoding, int levels, byte[] content, byte repetitions = 0) =>
    [
        0x15, Twice(3), 0x15, Twice(content.Length), 0x15, Twice(content.Length),
        0x5c, 0x15, Twice(count), 0x15, 0, 0x15, Twice(count), 0x15, Twice(encoding), 0x15, Twice(levels), 0x15, Twice(repetitions), 0, 0, .. content,
    ];

    private static byte Twice(int number) => (byte)(2 * number);
}

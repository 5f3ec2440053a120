namespace Starling.Files.Datasets;

/// <summary>Reads files of MATLAB 5 to 7, little-endian, whose arrays hold whole numbers from 0 to 255: the format of SVHN.</summary>
internal static class MatFile
{
    private const int Header = 128, Bytes = 2, Doubles = 9, Matrix = 14, Compressed = 15;

    /// <summary>The arrays by name, with their numbers in column order: the first axis changes fastest.</summary>
    /// <exception cref="InputException">The file is missing or damaged, or holds anything else.</exception>
    public static Dictionary<string, NpyArray<byte>> Read(string path) => InputFile.Read(path, file =>
    {
        var header = new byte[Header];
        file.ReadAtLeast(header, Header, throwOnEndOfStream: false);
        if (header is not [.., 0, 1, (byte)'I', (byte)'M'])
            throw new InputException($"{path}: this is not a MATLAB 5 file; download the original file.");
        var arrays = new Dictionary<string, NpyArray<byte>>();
        while (file.Position < file.Length)
        {
            var (type, content) = Element(file, file.Length);
            var most = ZipEntries.MaxLength(content.Length);
            using Stream parts = type == Compressed
                ? new ZLibStream(new MemoryStream(content), CompressionMode.Decompress)
                : new MemoryStream(content);
            if ((type == Compressed ? BinaryPrimitives.ReadInt32LittleEndian(Next(parts, 8)) : type) != Matrix)
                throw new InvalidDataException("an element is not an array");
            var (name, array) = ArrayOf(parts, most);
            arrays[name] = array;

            // The checksum is at the end.
            if (parts.ReadByte() >= 0)
                throw new InvalidDataException($"array {name} has more data than its shape declares");
        }

        return arrays;
    });

    // Flags, shape, name, numbers.
    private static (string Name, NpyArray<byte> Array) ArrayOf(Stream parts, long most)
    {
        Element(parts, most);
        long[] shape = [.. MemoryMarshal.Cast<byte, uint>(Element(parts, most).Content)];
        var name = Encoding.ASCII.GetString(Element(parts, most).Content);
        var numbers = Element(parts, most) switch
        {
            (Bytes, var content) => content,
            (Doubles, var content) when MemoryMarshal.Cast<byte, double>(content).ToArray() is var values
                && Array.TrueForAll(values, value => value == (byte)value) => Array.ConvertAll(values, value => (byte)value),
            _ => throw new InvalidDataException($"the elements of array {name} are not bytes"),
        };
        return shape.Aggregate(1.0, (product, size) => product * size) == numbers.Length
            ? (name, new(shape, numbers))
            : throw new InvalidDataException($"the number of elements in array {name} does not match its shape");
    }

    // Up to four bytes stand in the tag itself; longer content is padded to eight, unless it is compressed.
    private static (int Type, byte[] Content) Element(Stream from, long most)
    {
        var tag = Next(from, 8);
        var (type, length) = (BinaryPrimitives.ReadInt32LittleEndian(tag), BinaryPrimitives.ReadUInt32LittleEndian(tag.AsSpan(4)));
        if (type >> 16 is > 0 and <= 4 and var small)
            return (type & 0xffff, tag[4..(4 + small)]);
        var content = length <= Math.Min(most, Array.MaxLength) ? Next(from, (int)length) : throw new EndOfStreamException();
        Next(from, type == Compressed ? 0 : -content.Length & 7);
        return (type, content);
    }

    private static byte[] Next(Stream from, int count)
    {
        var bytes = new byte[count];
        from.ReadExactly(bytes);
        return bytes;
    }
}

namespace Starling.Files.Npz;

/// <summary>What stands before the elements of an NPY array (format versions 1 to 3): element type, shape and order.</summary>
/// <param name="Type">Element type.</param>
/// <param name="Shape">Lengths of the dimensions; empty for a single number.</param>
internal sealed partial record NpyHeader(NpyType Type, long[] Shape)
{
    private const int MaxText = 1 << 16;
    private static readonly byte[] Magic = [0x93, .. "NUMPY"u8];

    /// <summary>Characters of an element, for <see cref="NpyType.Text"/>; else 1.</summary>
    public int Characters { get; private init; } = 1;

    /// <summary>Whether the first axis varies fastest in the file.</summary>
    public bool IsFortran { get; private init; }

    /// <summary>Bytes of an element.</summary>
    public long ElementBytes => (long)Type.Size() * Characters;

    /// <summary>Number of elements.</summary>
    public long Count => Shape.Aggregate(1L, (product, length) => checked(product * length));

    /// <summary>The shape as NumPy prints it, for example <c>(3, 4)</c>.</summary>
    public string ShapeText => Shape is [var only] ? $"({only},)" : $"({string.Join(", ", Shape)})";

    /// <summary>Returns the row-major position of the element at a position in the file.</summary>
    public long LocateElement(long stored)
    {
        if (!IsFortran)
            return stored;
        var position = 0L;
        foreach (var length in Shape)
        {
            position = (position * length) + (stored % length);
            stored /= length;
        }

        return position;
    }

    /// <summary>Returns the elements of the file in row-major order.</summary>
    public T[] ToRowMajor<T>(T[] stored)
    {
        if (!IsFortran)
            return stored;
        var elements = new T[stored.Length];
        for (var i = 0; i < stored.Length; i++)
            elements[LocateElement(i)] = stored[i];
        return elements;
    }

    /// <summary>Reads a header; what follows it has not been looked at.</summary>
    internal static (NpyHeader Header, int Length) Read(Stream stream, string where)
    {
        Span<byte> start = stackalloc byte[8];
        stream.ReadExactly(start);
        if (!start[..6].SequenceEqual(Magic) || start[6] is < 1 or > 3)
            throw new InputException($"{where}: this is not an NPY array; write the file with numpy.savez.");
        Span<byte> size = stackalloc byte[start[6] == 1 ? 2 : 4];
        stream.ReadExactly(size);
        var length = size.Length == 2 ? BinaryPrimitives.ReadUInt16LittleEndian(size) : BinaryPrimitives.ReadUInt32LittleEndian(size);
        if (length > MaxText)
        {
            throw new InputException(
                $"{where}: the header declares a length of {length} bytes, but the maximum is {MaxText}; the file is damaged.");
        }

        var text = new byte[length];
        stream.ReadExactly(text);
        return (Parse(Encoding.Latin1.GetString(text), where), start.Length + size.Length + text.Length);
    }

    /// <summary>The header's bytes: version 1, a multiple of 64 bytes, at least <paramref name="minimum"/>.</summary>
    internal byte[] ToBytes(int minimum = 0)
    {
        var text = $"{{'descr': '{Type.Descr()}', 'fortran_order': False, 'shape': {ShapeText}, }}";
        var total = Math.Max(minimum, (10 + text.Length + 1 + 63) / 64 * 64);
        var bytes = new byte[total];
        bytes.AsSpan(10).Fill((byte)' ');
        Magic.CopyTo(bytes, 0);
        bytes[6] = 1;
        BinaryPrimitives.WriteUInt16LittleEndian(bytes.AsSpan(8), (ushort)(total - 10));
        Encoding.ASCII.GetBytes(text, bytes.AsSpan(10));
        bytes[^1] = (byte)'\n';
        return bytes;
    }

    private static NpyHeader Parse(string text, string where)
    {
        var descr = DescrPattern().Match(text);
        var order = OrderPattern().Match(text);
        var shape = ShapePattern().Match(text);
        if (!order.Success || !shape.Success)
        {
            throw new InputException(
                $"{where}: the array's header cannot be read; the file is damaged, or was not written by numpy.savez.");
        }

        if (!descr.Success || ParseType(descr.Groups[1].Value) is not var (type, characters))
            throw new InputException(UnsupportedType(descr.Success ? descr.Groups[1].Value : "structured", where));
        return new NpyHeader(type, ParseShape(shape.Groups[1].Value, type.Size() * (long)characters, where))
        {
            Characters = characters,
            IsFortran = order.Groups[1].Value == "True",
        };
    }

    private static (NpyType Type, int Characters)? ParseType(string descr)
    {
        if (NpyTypes.Parse(descr) is { } type)
            return (type, 1);
        var isText = descr.StartsWith("<U", StringComparison.Ordinal)
            && int.TryParse(descr.AsSpan(2), NumberStyles.None, CultureInfo.InvariantCulture, out var characters)
            && characters is > 0 and <= MaxText;
        return isText ? (NpyType.Text, int.Parse(descr.AsSpan(2), CultureInfo.InvariantCulture)) : null;
    }

    private static string UnsupportedType(string descr, string where) => descr switch
    {
        ['>', ..] => $"{where}: elements are big-endian ('{descr}'); save a.astype('<{descr[1..]}') instead.",
        ['|', 'O', ..] =>
            $"{where}: elements are Python objects, which Starling never loads; save numbers, or use a.astype(str) for labels.",
        ['|', 'S', ..] => $"{where}: elements are byte strings; save numbers, or use a.astype(str) for labels.",
        _ => $"{where}: elements of type '{descr}' are not supported; save a.astype('float32') or a.astype('int64') instead.",
    };

    private static long[] ParseShape(string text, long elementBytes, string where)
    {
        var parts = text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        var shape = new long[parts.Length];
        var count = (Int128)1;
        for (var i = 0; i < parts.Length; i++)
        {
            var valid = long.TryParse(parts[i], NumberStyles.None, CultureInfo.InvariantCulture, out shape[i]);
            count = valid ? count * shape[i] : -1;
            if (count < 0 || count > long.MaxValue / elementBytes)
                throw new InputException($"{where}: the shape ({text}) is invalid; the file is damaged.");
        }

        return shape;
    }

    [GeneratedRegex("'descr'\\s*:\\s*'([^']*)'")]
    private static partial Regex DescrPattern();

    [GeneratedRegex("'fortran_order'\\s*:\\s*(True|False)")]
    private static partial Regex OrderPattern();

    [GeneratedRegex("'shape'\\s*:\\s*\\(([^()]*)\\)")]
    private static partial Regex ShapePattern();
}

using Lanes = System.Numerics.Vector;

namespace Starling.Algorithms.Secure.Protocol;

/// <summary>The integers of an update or a sum as bytes, little-endian: numbers, then elements. Each is added modulo its width.</summary>
/// <param name="Numbers">How many numbers of 64 bits; the last counts the elements that were cut.</param>
/// <param name="Elements">How many elements.</param>
/// <param name="Bits">Width of an element: 16 or 32.</param>
internal sealed record SumLayout(int Numbers, int Elements, int Bits)
{
    /// <summary>Length in bytes.</summary>
    public int Length => checked(Head + (Bits / 8 * Elements));

    private int Head => sizeof(long) * Numbers;

    /// <exception cref="ArgumentException">They are not as many as the layout says.</exception>
    public byte[] Encode(ReadOnlySpan<long> numbers, ReadOnlySpan<int> elements)
    {
        if (numbers.Length != Numbers || elements.Length != Elements)
            throw new ArgumentException($"{numbers.Length} numbers and {elements.Length} elements do not fit {this}.");
        var bytes = new byte[Length];
        MemoryMarshal.AsBytes(numbers).CopyTo(bytes);
        if (Bits == 32)
        {
            MemoryMarshal.AsBytes(elements).CopyTo(bytes.AsSpan(Head));
            return bytes;
        }

        var narrow = MemoryMarshal.Cast<byte, short>(bytes.AsSpan(Head));
        for (var i = 0; i < narrow.Length; i++)
            narrow[i] = (short)elements[i];
        return bytes;
    }

    /// <summary>The integers, with their signs.</summary>
    public (long[] Numbers, int[] Elements) Decode(ReadOnlySpan<byte> bytes)
    {
        var numbers = MemoryMarshal.Cast<byte, long>(bytes[..Head]).ToArray();
        if (Bits == 32)
            return (numbers, MemoryMarshal.Cast<byte, int>(bytes[Head..Length]).ToArray());
        var narrow = MemoryMarshal.Cast<byte, short>(bytes[Head..Length]);
        var elements = new int[Elements];
        for (var i = 0; i < elements.Length; i++)
            elements[i] = narrow[i];
        return (numbers, elements);
    }

    /// <summary>to ← to ± term, of equal lengths.</summary>
    /// <param name="offset">Byte of the whole at which both begin; a multiple of 8.</param>
    public void Add(Span<byte> to, ReadOnlySpan<byte> term, int offset = 0, bool isNegative = false)
    {
        var head = Math.Clamp(Head - offset, 0, to.Length);
        Add<long>(to[..head], term[..head], isNegative);
        if (Bits == 32)
            Add<int>(to[head..], term[head..], isNegative);
        else
            Add<short>(to[head..], term[head..], isNegative);
    }

    private static void Add<T>(Span<byte> toBytes, ReadOnlySpan<byte> termBytes, bool isNegative)
        where T : struct, System.Numerics.IBinaryInteger<T>
    {
        var to = MemoryMarshal.Cast<byte, T>(toBytes);
        var term = MemoryMarshal.Cast<byte, T>(termBytes);
        var (i, lanes) = (0, System.Numerics.Vector<T>.Count);
        for (; i <= to.Length - lanes; i += lanes)
        {
            var (a, b) = (Lanes.Create<T>(to[i..]), Lanes.Create(term[i..]));
            (isNegative ? a - b : a + b).CopyTo(to[i..]);
        }

        for (; i < to.Length; i++)
            to[i] = isNegative ? to[i] - term[i] : to[i] + term[i];
    }
}

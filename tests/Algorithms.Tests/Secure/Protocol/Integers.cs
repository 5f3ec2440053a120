using System.Runtime.InteropServices;
using Starling.Algorithms.Secure;

namespace Starling.Algorithms.Tests.Secure.Protocol;

/// <summary>The bytes of an update from its integers, and back.</summary>
internal static class Integers
{
    public static byte[] Encode(this IntegerLayout layout, ReadOnlySpan<long> numbers, int[] elements) =>
    [
        .. MemoryMarshal.AsBytes(numbers),
        .. elements.SelectMany(element => BitConverter.GetBytes(element).Take(layout.Bits / 8)),
    ];

    public static (long[] Numbers, int[] Elements) Decode(this IntegerLayout layout, byte[] bytes) => (
        layout.NumbersOf(bytes).ToArray(),
        [.. bytes[layout.Head..].Chunk(layout.Bits / 8).Select(one => one.Length == 2 ? BitConverter.ToInt16(one) : BitConverter.ToInt32(one))]);
}

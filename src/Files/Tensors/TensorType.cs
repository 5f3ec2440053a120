using System.Numerics;
using System.Numerics.Tensors;

namespace Starling.Files.Tensors;

/// <summary>Numbers of a tensor as a file has them, little-endian.</summary>
/// <param name="Size">Bytes of a number.</param>
/// <param name="ToSingles">Rounds them to float32.</param>
/// <param name="IsInteger">Whether they are whole numbers, as counters and quantised weights are.</param>
internal sealed record TensorType(int Size, TensorType.Conversion ToSingles, bool IsInteger)
{
    /// <summary>Rounds numbers to float32.</summary>
    public delegate void Conversion(ReadOnlySpan<byte> bytes, Span<float> numbers);

    /// <summary>The types by their names in safetensors; PyTorch has all of them.</summary>
    public static IReadOnlyDictionary<string, TensorType> ByName { get; } = new Dictionary<string, TensorType>
    {
        ["F64"] = From<double>(),
        ["F32"] = From<float>(),
        ["F16"] = From<Half>(),
        ["BF16"] = From<BFloat16>(),
        ["I64"] = From<long>(),
        ["I32"] = From<int>(),
        ["I16"] = From<short>(),
        ["I8"] = From<sbyte>(),
        ["U8"] = From<byte>(),
        ["BOOL"] = From<byte>(),
    };

    private static TensorType From<T>()
        where T : unmanaged, INumber<T> => new(
            Unsafe.SizeOf<T>(),
            (bytes, numbers) => TensorPrimitives.ConvertTruncating(MemoryMarshal.Cast<byte, T>(bytes), numbers),
            IsInteger: T.IsZero(T.CreateTruncating(0.5)));
}

using System.Numerics;

namespace Starling.Files.Npz;

/// <summary>Reads the elements that follow an <see cref="NpyHeader"/>, as they are or converted.</summary>
internal static class NpyElements
{
    private const int Chunk = 1 << 15;

    /// <summary>Reads elements whose type is <typeparamref name="T"/>.</summary>
    public static T[] Read<T>(Stream stream, long count)
        where T : unmanaged
    {
        var data = GC.AllocateUninitializedArray<T>(checked((int)count));
        for (var rest = data.AsSpan(); rest.Length > 0;)
        {
            var part = rest[..Math.Min(rest.Length, Chunk)];
            stream.ReadExactly(MemoryMarshal.AsBytes(part));
            rest = rest[part.Length..];
        }

        return data;
    }

    /// <summary>Reads elements of any numeric type as <typeparamref name="T"/>; fractions and what is not finite only where T has
    /// them.</summary>
    /// <exception cref="InputException">An element is no number, is infinite, or does not fit T; its index is named.</exception>
    public static T[] Convert<T>(Stream stream, NpyHeader header, string where)
        where T : unmanaged, INumber<T> => header.Type switch
        {
            NpyType.Bool or NpyType.UInt8 => Convert<byte, T>(stream, header, where),
            NpyType.Int8 => Convert<sbyte, T>(stream, header, where),
            NpyType.UInt16 => Convert<ushort, T>(stream, header, where),
            NpyType.Int16 => Convert<short, T>(stream, header, where),
            NpyType.UInt32 => Convert<uint, T>(stream, header, where),
            NpyType.Int32 => Convert<int, T>(stream, header, where),
            NpyType.UInt64 => Convert<ulong, T>(stream, header, where),
            NpyType.Int64 => Convert<long, T>(stream, header, where),
            NpyType.Float16 => Convert<Half, T>(stream, header, where),
            NpyType.Float32 => Convert<float, T>(stream, header, where),
            NpyType.Float64 => Convert<double, T>(stream, header, where),
            _ => throw new InputException(
                $"{where}: text elements are not supported in this array; save numbers, such as a.astype('float32')."),
        };

    /// <summary>Reads texts.</summary>
    public static string[] ReadTexts(Stream stream, NpyHeader header)
    {
        var (texts, bytes) = (new string[header.Count], new byte[header.ElementBytes]);
        for (var i = 0; i < texts.Length; i++)
        {
            stream.ReadExactly(bytes);
            texts[i] = Encoding.UTF32.GetString(bytes).TrimEnd('\0');
        }

        return texts;
    }

    private static TTo[] Convert<TFrom, TTo>(Stream stream, NpyHeader header, string where)
        where TFrom : unmanaged, INumber<TFrom>
        where TTo : unmanaged, INumber<TTo>
    {
        var data = GC.AllocateUninitializedArray<TTo>(checked((int)header.Count));
        var buffer = new TFrom[Math.Min(header.Count, Chunk)];
        var (wrong, first) = (0, "");
        for (var done = 0; done < data.Length;)
        {
            var part = buffer.AsSpan(0, Math.Min(buffer.Length, data.Length - done));
            stream.ReadExactly(MemoryMarshal.AsBytes(part));
            foreach (var value in part)
            {
                data[done] = TTo.CreateSaturating(value);
                if ((!Fits<TFrom, TTo>(value, data[done])) && wrong++ == 0)
                    first = $"element {IndexText(header.LocateElement(done), header.Shape)} is {Describe<TFrom, TTo>(value)}";
                done++;
            }
        }

        var more = wrong > 1 ? $", and {wrong - 1} more elements are invalid" : "";
        return wrong == 0 ? data : throw new InputException($"{where}: {first}{more}; {Remedy<TTo>()}.");
    }

    // Whole numbers must be the same afterwards; fractions may be rounded, but not to infinity.
    private static bool Fits<TFrom, TTo>(TFrom value, TTo converted)
        where TFrom : unmanaged, INumber<TFrom>
        where TTo : unmanaged, INumber<TTo> =>
        typeof(TTo) == typeof(long) ? TFrom.CreateSaturating(converted) == value : TTo.IsFinite(converted);

    private static string Describe<TFrom, TTo>(TFrom value)
        where TFrom : unmanaged, INumber<TFrom>
    {
        var text = value.ToString(null, CultureInfo.InvariantCulture);
        return typeof(TTo) == typeof(float) && TFrom.IsFinite(value) ? $"{text}, which float32 cannot hold (at most 3.4e38)" : text;
    }

    private static string Remedy<TTo>() =>
        typeof(TTo) == typeof(long) ? "integers are required, so save the array as int64" : "replace values that are not finite in float32";

    private static string IndexText(long flat, long[] shape)
    {
        var index = new long[shape.Length];
        for (var axis = shape.Length - 1; axis >= 0; axis--)
            (flat, index[axis]) = Math.DivRem(flat, shape[axis]);
        return $"[{string.Join(", ", index)}]";
    }
}

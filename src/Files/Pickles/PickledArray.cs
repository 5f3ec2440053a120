namespace Starling.Files.Pickles;

/// <summary>A NumPy dtype in a pickle.</summary>
/// <param name="code">Its kind and size, such as i8.</param>
internal sealed class PickledType(string code)
{
    /// <summary>The element type, or null unless it is a little-endian number.</summary>
    public NpyType? Type { get; private set; }

    public void SetState(List<object?> state) =>
        Type = state is [_, string { Length: 1 } order, ..] && code.Length == 2 ? NpyTypes.Parse(order + code) : null;
}

/// <summary>A NumPy array in a pickle. Its elements are decoded on demand.</summary>
internal sealed class PickledArray
{
    private const int MaxAxes = 32;

    private object? _data;
    private bool _isFortran;

    public long[] Shape { get; private set; } = [0];

    public int Count { get; private set; }

    /// <summary>The element type, or null unless it is a little-endian number.</summary>
    public NpyType? Type { get; private set; }

    /// <summary>Whether the elements are numbers or Python values.</summary>
    public bool IsReadable => Type is not null || _data is List<object?>;

    // Python 2 wrote bytes as a string.
    private byte[] Bytes => (byte[])(_data = _data as byte[] ?? Encoding.UTF8.GetBytes((string)_data!));

    /// <summary>Returns the items of a list or of a one-dimensional array, or null for any other value.</summary>
    public static IEnumerable<object?>? ListItems(object? value) => value is PickledArray { Shape: [_], IsReadable: true } array
        ? Enumerable.Range(0, array.Count).Select(array.GetValue)
        : value as List<object?>;

    /// <summary>Takes the arguments of <c>ndarray.__setstate__</c>, and returns this array.</summary>
    /// <exception cref="FormatException">They do not fit each other.</exception>
    public PickledArray SetState(List<object?> state)
    {
        if (state is not [_, List<object?> { Count: <= MaxAxes } shape, PickledType type, var isFortran, var data])
            throw new FormatException();
        Shape = [.. shape.Select(length => length is long size and >= 0 and <= int.MaxValue ? size : throw new FormatException())];
        Count = Shape.Aggregate(1, (count, length) => checked(count * (int)length));
        Type = type.Type;
        _data = data;
        _isFortran = isFortran is true or 1L;
        var fits = (data, Type) switch
        {
            (List<object?> items, null) => items.Count == Count,
            (_, null) => true,
            (byte[] bytes, { } known) => bytes.Length == (long)Count * known.Size(),
            (string text, { } known) => Encoding.UTF8.GetByteCount(text) == (long)Count * known.Size(),
            _ => false,
        };
        return fits ? this : throw new FormatException();
    }

    /// <summary>Returns an element of a readable array as <see cref="PickleReader"/> represents it. The index is row-major.</summary>
    public object? GetValue(int index) => Type switch
    {
        null => ((List<object?>)_data!)[index],
        NpyType.Bool => GetNumber(index) != 0,
        NpyType.Int64 => Read<long>(index),
        < NpyType.Float16 => (long)GetNumber(index),
        _ => GetNumber(index),
    };

    /// <summary>Returns an element of an array of numbers. The index is row-major.</summary>
    public double GetNumber(int index) => Type switch
    {
        NpyType.Bool or NpyType.UInt8 => Read<byte>(index),
        NpyType.Int8 => Read<sbyte>(index),
        NpyType.UInt16 => Read<ushort>(index),
        NpyType.Int16 => Read<short>(index),
        NpyType.UInt32 => Read<uint>(index),
        NpyType.Int32 => Read<int>(index),
        NpyType.UInt64 => Read<ulong>(index),
        NpyType.Int64 => Read<long>(index),
        NpyType.Float16 => (double)Read<Half>(index),
        NpyType.Float32 => Read<float>(index),
        _ => Read<double>(index),
    };

    /// <summary>Copies an array of bytes in row-major order.</summary>
    public void CopyBytes(Span<byte> target)
    {
        Bytes.CopyTo(target);
        for (var i = 0; _isFortran && i < Count; i++)
            target[i] = Read<byte>(i);
    }

    private T Read<T>(int index)
        where T : unmanaged => MemoryMarshal.Cast<byte, T>(Bytes.AsSpan())[_isFortran ? ToColumnMajor(index) : index];

    private int ToColumnMajor(int index)
    {
        var position = 0;
        for (var axis = Shape.Length - 1; axis >= 0; axis--)
        {
            var length = (int)Shape[axis];
            position = (position * length) + (index % length);
            index /= length;
        }

        return position;
    }
}

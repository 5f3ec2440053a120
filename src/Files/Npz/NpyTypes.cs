namespace Starling.Files.Npz;

/// <summary>Element types of NPY arrays that are read and written, little-endian; in the order of <see cref="NpyTypes"/>.</summary>
internal enum NpyType
{
    Bool,
    UInt8,
    Int8,
    UInt16,
    Int16,
    UInt32,
    Int32,
    UInt64,
    Int64,
    Float16,
    Float32,
    Float64,

    /// <summary>Text of a fixed largest length, four bytes for each character; read as labels alone.</summary>
    Text,
}

/// <summary>What NumPy calls the element types, and which .NET types hold them.</summary>
internal static class NpyTypes
{
    private static readonly (NpyType Type, string Descr, int Size, Type Clr)[] Table =
    [
        (NpyType.Bool, "|b1", 1, typeof(bool)),
        (NpyType.UInt8, "|u1", 1, typeof(byte)),
        (NpyType.Int8, "|i1", 1, typeof(sbyte)),
        (NpyType.UInt16, "<u2", 2, typeof(ushort)),
        (NpyType.Int16, "<i2", 2, typeof(short)),
        (NpyType.UInt32, "<u4", 4, typeof(uint)),
        (NpyType.Int32, "<i4", 4, typeof(int)),
        (NpyType.UInt64, "<u8", 8, typeof(ulong)),
        (NpyType.Int64, "<i8", 8, typeof(long)),
        (NpyType.Float16, "<f2", 2, typeof(Half)),
        (NpyType.Float32, "<f4", 4, typeof(float)),
        (NpyType.Float64, "<f8", 8, typeof(double)),
        (NpyType.Text, "<U", 4, typeof(string)),
    ];

    /// <summary>The type behind NumPy's description, or null where it is not supported.</summary>
    public static NpyType? Parse(string descr) =>
        Array.Find(Table, row => row.Descr == descr) is { Descr: not null, Type: not NpyType.Text } found ? found.Type : null;

    /// <summary>NumPy's description, for example <c>&lt;f4</c>.</summary>
    public static string Descr(this NpyType type) => Table[(int)type].Descr;

    /// <summary>NumPy's name, for example <c>float32</c>.</summary>
    public static string Name(this NpyType type) => type.ToString().ToLowerInvariant();

    /// <summary>Bytes per element; of text, per character.</summary>
    public static int Size(this NpyType type) => Table[(int)type].Size;

    /// <summary>The type whose elements are <typeparamref name="T"/>.</summary>
    /// <exception cref="NotSupportedException">No array element is a <typeparamref name="T"/>.</exception>
    public static NpyType For<T>() => Array.Find(Table, row => row.Clr == typeof(T)) is { Clr: not null } found
        ? found.Type
        : throw new NotSupportedException($"{typeof(T)} is not a supported element type for NPY arrays.");
}

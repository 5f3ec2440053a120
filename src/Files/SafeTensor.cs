namespace Starling.Training.Formats;

/// <summary>A named tensor of a file, in float32.</summary>
/// <param name="Name">Its name, for example <c>0.weight</c>.</param>
/// <param name="Shape">Lengths of the dimensions.</param>
/// <param name="Data">The elements in row-major order.</param>
public sealed record SafeTensor(string Name, long[] Shape, ReadOnlyMemory<float> Data)
{
    /// <summary>Whether the file has whole numbers, as of counters and quantised weights.</summary>
    internal bool IsInteger { get; init; }

    /// <summary>The elements in their own type, which then replace <see cref="Data"/>. Null unless a reader was asked for them.</summary>
    internal RawElements? Raw { get; init; }
}

/// <summary>The elements of a tensor that must stay exact, such as a buffer of int64 or a mask with infinities.</summary>
/// <param name="Type">The name of their type in safetensors.</param>
/// <param name="Bytes">The elements in row-major order, little-endian.</param>
internal sealed record RawElements(string Type, Lazy<byte[]> Bytes)
{
    /// <summary>A type with the size of the named one, or null if that is unknown. A complex number has the size of a double.</summary>
    public static TensorType? TypeOf(string name) => TensorType.ByName.GetValueOrDefault(name == "C64" ? "F64" : name);
}

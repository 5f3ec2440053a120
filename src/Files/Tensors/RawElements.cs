namespace Starling.Files.Tensors;

/// <summary>The elements of a tensor that must stay exact, such as a buffer of int64 or a mask with infinities.</summary>
/// <param name="Type">The name of their type in safetensors.</param>
/// <param name="Bytes">The elements in row-major order, little-endian.</param>
internal sealed record RawElements(string Type, Lazy<byte[]> Bytes)
{
    /// <summary>A type with the size of the named one, or null if that is unknown. A complex number has the size of a double.</summary>
    public static TensorType? TypeOf(string name) => TensorType.ByName.GetValueOrDefault(name == "C64" ? "F64" : name);
}

namespace Starling.Files.Tensors;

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

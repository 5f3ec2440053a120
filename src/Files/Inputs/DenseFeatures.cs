namespace Starling.Files.Inputs;

/// <summary>Memory for the features of all samples, where a small file may ask for much.</summary>
internal static class DenseFeatures
{
    /// <summary>An array of zeros, (<paramref name="samples"/>, <paramref name="width"/>) row by row.</summary>
    /// <param name="path">The file, for messages.</param>
    /// <param name="samples">Number of samples.</param>
    /// <param name="width">Features of a sample.</param>
    /// <exception cref="InputException">It would take more memory than there is.</exception>
    public static T[] Allocate<T>(string path, int samples, int width)
        where T : unmanaged
    {
        var size = Unsafe.SizeOf<T>();
        var (numbers, memory) = ((long)samples * width, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);
        var room = Math.Min(Array.MaxLength, memory / size);
        return numbers <= room
            ? new T[numbers]
            : throw new InputException(
                $"{path}: {samples} samples with {width} features need {size * (double)numbers / 1e9:0.#} GB, but the limit is "
                + $"{size * (double)room / 1e9:0.#} GB; use fewer samples or features.");
    }
}

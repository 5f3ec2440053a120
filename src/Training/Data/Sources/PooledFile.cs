using System.IO.Hashing;

namespace Starling.Training.Data.Sources;

/// <summary>Finds the whole table beside the files that were cut from it. It would be a client with half of the weight.</summary>
internal static class PooledFile
{
    // Fewer rows could be equal by chance.
    private const int MinRows = 10;

    /// <summary>Returns an error if the largest file has all rows of two or more others, and otherwise null.</summary>
    /// <param name="files">Files whose samples have the same width.</param>
    public static string? Describe(IReadOnlyList<ClientSamples> files)
    {
        if (files.Count < 3)
            return null;
        var largest = files.MaxBy(file => file.Train.Labels.Count)!;
        var counts = HashRows(largest.Train).CountBy(row => row).ToDictionary();
        var parts = files.Where(file => !ReferenceEquals(file, largest) && HashRows(file.Train).All(counts.ContainsKey)).ToArray();
        var rows = parts.SelectMany(file => HashRows(file.Train)).ToArray();

        // With few categories, rows repeat by nature. Files that all are equal have more rows together than one of them.
        var areDistinct = 2 * counts.Count > largest.Train.Labels.Count;
        if (parts.Length < 2 || rows.Length < MinRows || rows.Length > largest.Train.Labels.Count || !areDistinct)
            return null;
        return $"{Names.List([NameFile(largest)], "files")} contains all rows of {Names.List(Array.ConvertAll(parts, NameFile), "files")}, "
            + "so they would count twice; move it out of the directory.";
    }

    private static string NameFile(ClientSamples file) => file.Client ?? file.Train.Labels.Where;

    private static IEnumerable<(ulong Features, string? Text, double Number)> HashRows(StoredSamples samples)
    {
        var (features, labels) = (new float[samples.Width], samples.Labels);
        for (var row = 0; row < labels.Count; row++)
        {
            samples.Features.Gather([row], features);
            var hash = XxHash3.HashToUInt64(MemoryMarshal.AsBytes<float>(features));
            yield return (hash, labels.Texts?[row], labels.Texts is null ? labels.Numbers[row] : 0);
        }
    }
}

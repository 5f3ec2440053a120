namespace Starling.Runs.Studies;

/// <summary>Tells apart input files that have the same name, such as two versions of a plug-in or two pretrained models.</summary>
internal static class InputVersions
{
    // The dashboard compares again and again, so it reads only the start, the middle and the end of a large file.
    private const int Sample = 1 << 20, Samples = 3;

    /// <summary>Eight hexadecimal digits for each file below a directory, by relative path. The directory may be missing.</summary>
    public static SortedDictionary<string, string> In(string folder) => new(
        (Directory.Exists(folder) ? Directory.GetFiles(folder, "*", SearchOption.AllDirectories) : [])
        .Where(path => Path.GetExtension(path) != ".pyc")
        .ToDictionary(path => Path.GetRelativePath(folder, path).Replace('\\', '/'), VersionOf),
        StringComparer.Ordinal);

    private static string VersionOf(string path)
    {
        using var file = SharedFile.OpenRead(path);
        var content = new byte[Math.Min(file.Length, Samples * Sample)];
        if (content.Length == file.Length)
            file.ReadExactly(content);
        for (var i = 0; i < Samples && content.Length < file.Length; i++)
        {
            file.Position = (file.Length - Sample) * i / (Samples - 1);
            file.ReadExactly(content.AsSpan(i * Sample, Sample));
        }

        return Convert.ToHexStringLower(SHA256.HashData(content))[..8];
    }
}

using System.Collections.Concurrent;
using System.Formats.Tar;
using System.IO.Compression;

namespace Starling.Testing;

/// <summary>What earlier versions stored: a folder tests/stored/COMMIT, or an archive COMMIT.tar.gz that contains one folder.</summary>
public static class StoredData
{
    private static readonly ConcurrentDictionary<string, Lazy<string>> _unpacked = [];

    /// <summary>Returns the full path of <c>COMMIT/…</c>. All tests share these files, so copy what a test changes.</summary>
    public static string Locate(string path)
    {
        var version = path.Split('/')[0];
        var archive = SourceTree.Path($"tests/stored/{version}.tar.gz");
        if (!File.Exists(archive))
            return SourceTree.Path($"tests/stored/{path}");
        return _unpacked.GetOrAdd(version, _ => new(() => Unpack(archive))).Value + path[version.Length..];
    }

    private static string Unpack(string archive)
    {
        var folder = new TempFolder().Path;
        if (!OperatingSystem.IsWindows())
            AtExit.Run("rm -rf \"$1\"", folder);
        using var tar = new GZipStream(File.OpenRead(archive), CompressionMode.Decompress);
        TarFile.ExtractToDirectory(tar, folder, overwriteFiles: false);
        return Directory.GetDirectories(folder).Single();
    }
}

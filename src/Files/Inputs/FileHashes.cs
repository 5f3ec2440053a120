using System.Collections.Concurrent;

namespace Starling.Files.Inputs;

/// <summary>The SHA-256 of some content in lower-case hexadecimal, and its length in bytes.</summary>
internal sealed record FileHash(string Sha256, long Length);

/// <summary>Hashes a file once while its length and modification time stay the same. Thread-safe.</summary>
internal static class FileHashes
{
    /// <summary>The size above which <see cref="ComputeOrSample"/> reads only parts of a file.</summary>
    public const long MaxWholeBytes = 1L << 30;

    private const int SampleBytes = 1 << 20;
    private const int MaxEntries = 10_000;

    // Within the resolution of a file system's clock, a second write would not change the modification time.
    private static readonly TimeSpan _clockResolution = TimeSpan.FromSeconds(2);
    private static readonly ConcurrentDictionary<(string Path, string Stamp, bool IsSampled), Lazy<FileHash>> _hashes = [];

    /// <summary>Hashes a file, or the archive that <see cref="InputFolder.Pack(string)"/> makes of a directory.</summary>
    /// <exception cref="IOException">It cannot be read.</exception>
    public static FileHash Compute(string path) => GetOrCompute(path, () =>
    {
        using var content = Directory.Exists(path) ? InputFolder.Pack(path) : SharedFile.OpenRead(path);
        return new(Convert.ToHexStringLower(SHA256.HashData(content)), content.Length);
    });

    /// <summary>Hashes a file. Above <see cref="MaxWholeBytes"/>, only its size and its first, middle and last MiB count.</summary>
    /// <exception cref="IOException">It cannot be read.</exception>
    public static string ComputeOrSample(string path)
    {
        var hash = Describe(path).Length > MaxWholeBytes ? GetOrCompute(path, isSampled: true, () => Sample(path)) : Compute(path);
        return hash.Sha256;
    }

    /// <summary>Like <see cref="Compute"/>, for a caller that reads the content anyway.</summary>
    /// <param name="compute">Returns the hash. It is not called if that is known.</param>
    public static FileHash GetOrCompute(string path, Func<FileHash> compute) => GetOrCompute(path, isSampled: false, compute);

    /// <summary>Returns the attributes of a file, or those of its target if it is a symbolic link.</summary>
    public static FileInfo Describe(string path)
    {
        var file = new FileInfo(path);
        return file.LinkTarget is null ? file : (FileInfo)file.ResolveLinkTarget(returnFinalTarget: true)!;
    }

    private static FileHash GetOrCompute(string path, bool isSampled, Func<FileHash> compute)
    {
        if (ReadStamp(path) is not { } stamp)
            return compute();
        if (_hashes.Count > MaxEntries)
            _hashes.Clear();
        var key = (Path.GetFullPath(path), stamp, isSampled);
        try
        {
            return _hashes.GetOrAdd(key, _ => new(compute)).Value;
        }
        catch
        {
            _hashes.TryRemove(key, out _);
            throw;
        }
    }

    // Returns null if a file is missing, or so new that its next change might not show.
    private static string? ReadStamp(string path)
    {
        var now = TimeProvider.System.GetUtcNow().UtcDateTime;
        var stamp = new StringBuilder();
        foreach (var name in ListFiles(path))
        {
            var file = Describe(name);
            if (!file.Exists || (now - file.LastWriteTimeUtc).Duration() < _clockResolution)
                return null;
            stamp.Append(CultureInfo.InvariantCulture, $"{name}\0{file.Length} {file.LastWriteTimeUtc.Ticks}\n");
        }

        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(stamp.ToString())));
    }

    private static string[] ListFiles(string path)
    {
        if (!Directory.Exists(path))
            return [path];
        using var folder = InputFolder.Open(path);
        return [.. folder.Files.Select(name => Path.Combine(path, name))];
    }

    private static FileHash Sample(string path)
    {
        using var file = SharedFile.OpenRead(path);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(Encoding.ASCII.GetBytes(file.Length.ToString(CultureInfo.InvariantCulture)));
        var sample = new byte[SampleBytes];
        var last = file.Length - SampleBytes;
        foreach (var position in (long[])[0, last / 2, last])
        {
            file.Position = position;
            file.ReadExactly(sample);
            hash.AppendData(sample);
        }

        return new(Convert.ToHexStringLower(hash.GetHashAndReset()), file.Length);
    }
}

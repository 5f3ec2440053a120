using System.Net;

namespace Starling.Experiments.Sites;

/// <summary>
/// The file in which a server leaves its owner's token for the clients of the same account. It counts only while the server holds the lock
/// beside it, so a file that <c>kill -9</c> has left is never sent to the next program on that port.
/// </summary>
internal sealed class OwnerTokenFile : IDisposable
{
    private const string LockEnding = ".lock";

    private readonly FileStream _lock;

    private OwnerTokenFile(string path, FileStream held) => (FilePath, _lock) = (path, held);

    public string FilePath { get; }

    // Machines may share a home directory, and each network namespace has its own ports.
    private static string Folder => Path.Combine(
        Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData, Environment.SpecialFolderOption.DoNotVerify),
        "starling", "servers", Environment.MachineName + NetworkSuffix);

    private static string NetworkSuffix => OperatingSystem.IsLinux() && new FileInfo("/proc/self/ns/net").LinkTarget is { } link
        ? $"-{string.Concat(link.Where(char.IsAsciiDigit))}"
        : "";

    /// <summary>Writes the file of an address that this process has bound.</summary>
    /// <exception cref="IOException">The directory cannot be written, or other accounts could change it.</exception>
    public static OwnerTokenFile Write(IPEndPoint endpoint, string token)
    {
        if (!PrivateFiles.CreateFolder(Folder))
            throw new IOException($"{Folder} is not private to this account.");
        DeleteLeftovers();
        var path = Locate(endpoint);

        // The earlier token must be gone before the lock vouches for the file.
        if (!IsLocked(path))
            File.Delete(path);
        var file = new OwnerTokenFile(path, SharedFile.OpenLocked(path + LockEnding));
        try
        {
            using var content = new AtomicFile(path);
            PrivateFiles.Protect(content.Stream.SafeFileHandle);
            content.Stream.Write(Encoding.ASCII.GetBytes($"{token}\n"));
            content.Commit(toDisk: false);
            return file;
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>Returns the token of this account's running server at an address, or null if it has none there.</summary>
    public static string? Read(IPEndPoint endpoint)
    {
        try
        {
            var path = Locate(endpoint);
            return PrivateFiles.IsPrivateFolder(Folder) && IsLocked(path) ? SharedFile.ReadAllText(path).Trim() : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    public void Dispose()
    {
        if (File.Exists(FilePath))
            File.Delete(FilePath);
        _lock.Dispose();
        if (File.Exists(_lock.Name))
            File.Delete(_lock.Name);
    }

    // Another account may listen on the same port of another loopback address.
    private static string Locate(IPEndPoint endpoint)
    {
        var address = endpoint.Address.Equals(IPAddress.Loopback) ? "" : $"{endpoint.Address.ToString().Replace(':', '_')}-";
        return Path.Combine(Folder, $"{address}{endpoint.Port}");
    }

    private static bool IsLocked(string path)
    {
        try
        {
            File.OpenRead(path + LockEnding).Dispose();
            return false;
        }
        catch (IOException e)
        {
            return SharedFile.IsLockHeld(e);
        }
    }

    // A younger file may be that of a server which is about to take its lock.
    private static void DeleteLeftovers()
    {
        var yesterday = TimeProvider.System.GetUtcNow().AddDays(-1);
        foreach (var file in new DirectoryInfo(Folder).GetFiles($"*{LockEnding}").Where(file => file.LastWriteTimeUtc < yesterday))
        {
            var path = file.FullName[..^LockEnding.Length];
            if (IsLocked(path))
                continue;
            File.Delete(path);
            file.Delete();
        }
    }
}

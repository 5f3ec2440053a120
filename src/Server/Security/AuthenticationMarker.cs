namespace Starling.Server.Security;

/// <summary>An empty file that records that authentication is enabled, so that losing the tokens does not open the server.</summary>
internal sealed class AuthenticationMarker(string directory)
{
    private readonly string _path = Path.Combine(directory, "authentication-enabled");

    public bool Exists => File.Exists(_path);

    /// <summary>Creates the file if it is missing. Returns false if the directory cannot be written.</summary>
    public bool TryCreate()
    {
        if (Exists)
            return true;
        try
        {
            using var file = new FileStream(_path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite);
            DiskFlush.FlushStream(file);
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // An administrator must still be able to authenticate on a full disk. The health check reports the directory.
            return false;
        }
    }

    public void Delete()
    {
        if (Exists)
            File.Delete(_path);
    }
}

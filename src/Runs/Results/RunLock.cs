namespace Starling.Runs.Results;

/// <summary>
/// Keeps a run directory for one process: two would write the same files, and lose each other's rows. The lock ends with its process,
/// however that ends.
/// </summary>
internal sealed class RunLock : IDisposable
{
    private readonly FileStream _lock;
    private readonly string _ownerFile;

    /// <summary>Takes the directory.</summary>
    /// <exception cref="StarlingException">Another process works there, or the directory cannot be written.</exception>
    public RunLock(RunFolder folder)
    {
        // Who has the lock stands beside it, since nobody else can read a locked file.
        _ownerFile = folder.Lock + ".txt";
        try
        {
            folder.PrepareCheckpoint();
            _lock = new FileStream(folder.Lock, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException e) when (File.Exists(folder.Lock))
        {
            throw new StarlingException(
                $"{folder.Path}: this run is locked by another process "
                + $"({(File.Exists(_ownerFile) ? File.ReadAllText(_ownerFile) : "just started")}); "
                + "wait for it to finish, or stop it first.", e);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StarlingException($"{folder.Path}: the run directory cannot be written: {e.Message}", e);
        }
    }

    /// <summary>Names this process for others. Call it once the command is accepted, because a rejected one changes no file.</summary>
    public void RecordOwner() => File.WriteAllText(_ownerFile, $"process {Environment.ProcessId} on {Environment.MachineName}");

    public void Dispose() => _lock.Dispose();
}

namespace Starling.Runs.Reuse;

/// <summary>
/// Lets several processes work on one study. The operating system releases a lock when its process ends, however that happens. The empty
/// files stay, because two processes could otherwise lock different files of the same name.
/// </summary>
/// <param name="directory">The directory that receives the runs.</param>
internal sealed class StudyLocks(string directory)
{
    private const string StudyName = "study";

    /// <summary>The time between two attempts to take a lock.</summary>
    public static TimeSpan RetryInterval { get; } = TimeSpan.FromMilliseconds(250);

    /// <summary>Claims a run before its directory is looked up or created. Returns null if it is claimed already.</summary>
    /// <remarks>Runs that differ only in their rounds share a claim, so that no checkpoint is deleted while it is copied.</remarks>
    public IDisposable? TryClaimRun(Experiment experiment) => TryLock(new ResolvedFile(experiment).HashWithoutRounds);

    /// <summary>Waits for the right to write study.json and the tables.</summary>
    public async Task<IDisposable> LockStudyAsync(CancellationToken cancellation)
    {
        while (true)
        {
            if (TryLock(StudyName) is { } held)
                return held;
            await Task.Delay(RetryInterval, cancellation);
        }
    }

    /// <summary>Call it with the study locked. .NET opens a file without its lock if the file system has no locks.</summary>
    public bool AreEnforced()
    {
        using var second = TryLock(StudyName);
        return second is null;
    }

    private FileStream? TryLock(string name)
    {
        try
        {
            var folder = Directory.CreateDirectory(Path.Combine(directory, ".locks"));
            return new(Path.Combine(folder.FullName, name), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException e) when (SharedFile.IsLockHeld(e))
        {
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StarlingException($"{directory}: the study directory cannot be written: {e.Message} Choose another with --out.", e);
        }
    }
}

namespace Starling.Server.Storage;

/// <summary>Operations on folders that another thread or process may delete at the same time.</summary>
internal static class Folders
{
    private const int MaxAttempts = 5;

    /// <summary>Returns the paths of a folder's subfolders, or none if it is missing.</summary>
    public static string[] ListFolders(string path) => ListOrEmpty(path, () => Directory.GetDirectories(path));

    /// <summary>Returns the paths of a folder's matching files, or none if it is missing.</summary>
    public static string[] ListFiles(string path, string pattern) => ListOrEmpty(path, () => Directory.GetFiles(path, pattern));

    /// <summary>Deletes a folder with its contents. It may be missing.</summary>
    public static void DeleteTree(string path)
    {
        for (var attempt = 1; Directory.Exists(path); attempt++)
        {
            try
            {
                Directory.Delete(path, recursive: true);
            }
            catch (IOException) when (attempt < MaxAttempts || !Directory.Exists(path))
            {
                // An entry was added or removed meanwhile.
            }
        }
    }

    /// <summary>Like <see cref="DeleteTree"/>, for files that only take space if they are left.</summary>
    public static void TryDeleteTree(string path)
    {
        try
        {
            DeleteTree(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A worker may still have a file open.
        }
    }

    public static void DeleteIfEmpty(string path)
    {
        try
        {
            if (!Directory.EnumerateFileSystemEntries(path).Any())
                Directory.Delete(path);
        }
        catch (IOException)
        {
            // It is already gone, or no longer empty.
        }
    }

    private static string[] ListOrEmpty(string path, Func<string[]> list)
    {
        try
        {
            return Directory.Exists(path) ? list() : [];
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
    }
}

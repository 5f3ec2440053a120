namespace Starling.Files.Storage;

/// <summary>Files that are deleted when they are closed.</summary>
internal static class TemporaryFile
{
    /// <summary>Returns a file with the content that a function writes, positioned at its start.</summary>
    public static FileStream Create(Action<FileStream> write)
    {
        var file = PrivateFiles.CreateFile(Path.Combine(Path.GetTempPath(), Path.GetRandomFileName()), FileOptions.DeleteOnClose);
        try
        {
            write(file);
            file.Position = 0;
            return file;
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }
}

namespace Starling.Testing;

/// <summary>A folder for one test, deleted with its content when disposed.</summary>
public sealed class TempFolder : IDisposable
{
#pragma warning disable RS0030
    public string Path { get; } = Directory.CreateTempSubdirectory("starling-test-").FullName;
#pragma warning restore RS0030

    /// <summary>The path of a file in it.</summary>
    public string this[string name] => System.IO.Path.Combine(Path, name.Replace('/', System.IO.Path.DirectorySeparatorChar));

    public string Write(string name, string text)
    {
        File.WriteAllText(this[name], text);
        return this[name];
    }

    public string Write(string name, byte[] content)
    {
        File.WriteAllBytes(this[name], content);
        return this[name];
    }

    /// <summary>Copies a folder and all in it.</summary>
    /// <param name="source">The folder.</param>
    /// <param name="name">Where its content shall be, in this folder.</param>
    /// <returns>The copy's path.</returns>
    public string Copy(string source, string name = "")
    {
        foreach (var file in Directory.GetFiles(source, "*", SearchOption.AllDirectories))
        {
            var copy = System.IO.Path.Combine(this[name], System.IO.Path.GetRelativePath(source, file));
            Directory.CreateDirectory(System.IO.Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }

        return this[name];
    }

    /// <summary>Deletes a folder, also with the read-only inputs of a run, which Windows would keep.</summary>
    public static void Delete(string folder)
    {
        if (OperatingSystem.IsWindows())
        {
            var options = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };
            foreach (var file in new DirectoryInfo(folder).GetFiles("*", options).Where(file => file.IsReadOnly))
                file.IsReadOnly = false;
        }

        Directory.Delete(folder, recursive: true);
    }

    /// <exception cref="IOException">Something still writes to the folder. There is no second attempt, because that can be a fault.</exception>
    public void Dispose()
    {
        try
        {
            Delete(Path);
        }
        catch (IOException e) when (Directory.Exists(Path))
        {
            var remaining = Directory.EnumerateFileSystemEntries(Path, "*", SearchOption.AllDirectories).Take(20);
            throw new IOException($"{Path} cannot be deleted ({e.Message}). These entries remain:\n{string.Join('\n', remaining)}", e);
        }
    }
}

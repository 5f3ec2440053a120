namespace Starling.Testing;

/// <summary>A folder for one test, deleted with its content when disposed.</summary>
public sealed class TempFolder : IDisposable
{
#pragma warning disable RS0030
    public string Path { get; } = Directory.CreateTempSubdirectory("starling-test-").FullName;
#pragma warning restore RS0030

    /// <summary>The path of a file in it.</summary>
    public string this[string name] => System.IO.Path.Combine(Path, name);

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

    /// <exception cref="IOException">Something still writes to the folder. There is no second attempt, because that can be a fault.</exception>
    public void Dispose()
    {
        try
        {
            Directory.Delete(Path, recursive: true);
        }
        catch (IOException e) when (Directory.Exists(Path))
        {
            var remaining = Directory.EnumerateFileSystemEntries(Path, "*", SearchOption.AllDirectories).Take(20);
            throw new IOException($"{Path} cannot be deleted ({e.Message}). These entries remain:\n{string.Join('\n', remaining)}", e);
        }
    }
}

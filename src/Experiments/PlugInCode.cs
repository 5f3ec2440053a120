namespace Starling.Experiments;

/// <summary>The contents of a plug-in's files at the time when it was loaded.</summary>
/// <param name="files">The plug-in's own file, followed by the modules that it imports.</param>
internal sealed class PlugInCode(IReadOnlyList<PlugInFile> files)
{
    public IReadOnlyList<PlugInFile> Files => files;

    /// <summary>The name of the plug-in's own file.</summary>
    public string Name => files[0].Name;

    /// <summary>
    /// The SHA-256 of the only file, or that of the hashes of all files, in lower-case hexadecimal. Unlike
    /// <see cref="ProgramSource.Sha256"/>, it also covers modules that are imported inside functions.
    /// </summary>
    public string Sha256 { get; } = Convert.ToHexStringLower(
        SHA256.HashData(files.Count == 1 ? files[0].Content : files.SelectMany(file => SHA256.HashData(file.Content)).ToArray()));

    /// <summary>Whether a text has the form of <see cref="Sha256"/>.</summary>
    public static bool IsHash(string text) => text.Length == 64 && text.All(char.IsAsciiHexDigitLower);

    /// <summary>Writes the files into a directory that does not contain them yet.</summary>
    public void WriteTo(string folder)
    {
        foreach (var file in files)
        {
            PrivateFiles.CreateFolder(folder);
            var path = Path.Combine(folder, file.Name);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            using var stream = new FileStream(path, FileMode.CreateNew);
            stream.Write(file.Content);
        }
    }
}

/// <summary>One file of a plug-in.</summary>
/// <param name="Name">Its path relative to the plug-in's directory, with forward slashes.</param>
/// <param name="Content">Its bytes.</param>
internal sealed record PlugInFile(string Name, byte[] Content);

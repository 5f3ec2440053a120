namespace Starling.Python;

/// <summary>A private temporary path through which the engine and a worker exchange a module's buffers.</summary>
internal sealed class ExchangeFile : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("starling-python-");

    /// <summary>The path. There is no file until one side writes it.</summary>
    public string Path => System.IO.Path.Combine(_folder.FullName, "buffers.safetensors");

    /// <summary>Deletes the file.</summary>
    public void Dispose() => _folder.Delete(recursive: true);
}

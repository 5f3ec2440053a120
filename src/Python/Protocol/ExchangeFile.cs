namespace Starling.Python.Protocol;

/// <summary>A private temporary path through which the engine and a worker exchange tensors.</summary>
internal sealed class ExchangeFile : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("starling-python-");

    /// <summary>The path. There is no file until one side writes it.</summary>
    public string Path => System.IO.Path.Combine(_folder.FullName, "buffers.safetensors");

    /// <summary>Moves the file away, so that the worker can write the next one, and reads its tensors in the background.</summary>
    public Task<Dictionary<string, float[]>> TakeArrays()
    {
        var taken = new ExchangeFile();
        File.Move(Path, taken.Path);
        return Task.Run(() =>
        {
            using (taken)
                return SafeTensorsReader.ReadArrays(taken.Path);
        });
    }

    /// <summary>Deletes the file.</summary>
    public void Dispose() => _folder.Delete(recursive: true);
}

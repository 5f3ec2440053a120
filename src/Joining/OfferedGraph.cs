namespace Starling.Joining;

/// <summary>The graph file that a server has sent for a translated module. It stays on disk until this object is disposed.</summary>
/// <param name="content">Its bytes.</param>
internal sealed class OfferedGraph(byte[] content) : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("starling-from-server-");

    /// <summary>Returns the catalogue with the graph's module. A client that has the code computes its own module.</summary>
    /// <exception cref="InputException">The file is damaged or of a newer format.</exception>
    public Catalogue AddTo(Catalogue catalogue)
    {
        var path = Path.Combine(_folder.FullName, GraphFile.Name);
        File.WriteAllBytes(path, content);
        var file = GraphFile.Open(path);
        if (catalogue.Models.FirstOrDefault(kind => kind.IsInPython && kind.Name == file.Origin.Kind) is not { } own)
            return TranslatedModel.Add(catalogue, file);
        var offered = own with
        {
            Create = (options, task) => own.Create(options, task with { Context = task.Context with { OfferedGraph = file } }),
        };
        return catalogue with { Models = [.. catalogue.Models.Select(kind => kind == own ? offered : kind)] };
    }

    public void Dispose() => _folder.Delete(recursive: true);
}

namespace Starling.Joining;

/// <summary>The graph file that a server has sent for a translated module. It stays on disk until this object is disposed.</summary>
/// <param name="content">Its bytes.</param>
internal sealed class OfferedGraph(WireBuffer content) : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("starling-from-server-");

    /// <summary>Returns the catalogue with the graph's module. A client that has the code and asks for a GPU keeps using Python.</summary>
    /// <exception cref="InputException">The file is damaged or of a newer format.</exception>
    public Catalogue AddTo(Catalogue catalogue, string? device)
    {
        var path = Path.Combine(_folder.FullName, GraphFile.Name);
        File.WriteAllBytes(path, content.Bytes);
        var file = GraphFile.Open(path);
        var hasCode = catalogue.Models.Any(kind => kind.IsInPython && kind.Name == file.Origin.Kind);
        var wantsGpu = device is not (null or "auto" or "cpu");
        return hasCode && wantsGpu ? catalogue : TranslatedModel.Add(catalogue, file);
    }

    public void Dispose()
    {
        content.Recycle();
        _folder.Delete(recursive: true);
    }
}

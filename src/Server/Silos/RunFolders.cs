namespace Starling.Server.Silos;

/// <summary>
/// The folders in which a silo receives or assembles files. They are in its data directory, because a container's temporary directory is
/// in memory, and the models of all nodes may take gigabytes.
/// </summary>
internal sealed class RunFolders
{
    private readonly string _parent;

    /// <summary>Deletes the folders that a crash has left.</summary>
    public RunFolders(string parent)
    {
        _parent = parent;
        Folders.DeleteTree(parent);
    }

    /// <summary>Returns the path of a new folder, which the caller creates and deletes.</summary>
    public string ChoosePath() => Path.Combine(_parent, Path.GetRandomFileName());
}

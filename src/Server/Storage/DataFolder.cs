namespace Starling.Server.Storage;

/// <summary>The layout of a server's data directory, in which the user may have files too.</summary>
internal static class DataFolder
{
    /// <summary>Returns the directory of the stored experiments.</summary>
    public static string LocateRecords(string data) => Path.Combine(data, "experiments");

    /// <summary>Returns a path below the only directory that the server clears. It has copies, and the current replies.</summary>
    public static string LocateScratch(string data, string name = "") => Path.Combine(data, ".starling", name);

    /// <summary>Creates the server's own directories, which no other account can read.</summary>
    public static void Prepare(string data, bool storesRecords)
    {
        PrivateFiles.CreateFolder(LocateScratch(data));
        if (storesRecords)
            PrivateFiles.CreateFolder(LocateRecords(data));
    }
}

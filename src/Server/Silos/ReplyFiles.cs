namespace Starling.Server.Silos;

/// <summary>
/// Reply files: replies of external clients, partial and complete, until their round is over, as EXPERIMENT/CLIENT-ROUND-WORK-PHASE.part.
/// Clients have no influence on the names.
/// </summary>
/// <param name="folder">Folder of the files; created if missing.</param>
internal sealed class ReplyFiles(string folder)
{
    private const string Ending = ".part";

    /// <summary>Opens the file of a reply, partial or new.</summary>
    /// <param name="sha256">SHA-256 announced, 32 bytes.</param>
    /// <param name="length">Length announced in bytes; the caller has checked that it is plausible.</param>
    public BlobFile Open(ReplyKey key, ReadOnlySpan<byte> sha256, long length) => BlobFile.Open(PathOf(key), sha256, length);

    /// <summary>Reads a reply.</summary>
    /// <exception cref="CodecException">The file is missing or damaged.</exception>
    public WireBuffer Read(StoredReply message)
    {
        var buffer = new WireBuffer(message.Length);
        try
        {
            return BlobFile.TryRead(PathOf(message.Key), buffer.Bytes) ? buffer : throw Gone(message.Key);
        }
        catch (IOException)
        {
            throw Gone(message.Key);
        }
    }

    public void Remove(ReplyKey key)
    {
        if (PathOf(key) is var path && File.Exists(path))
            File.Delete(path);
    }

    /// <summary>Deletes a client's replies to earlier rounds.</summary>
    public void Prune(string experiment, int client, int round)
    {
        foreach (var path in Folders.ListFiles(HomeOf(experiment), $"{client}-*{Ending}"))
        {
            if (int.Parse(Path.GetFileName(path).Split('-')[1]) < round)
                File.Delete(path);
        }
    }

    // The experiment's grain and the supervisor may delete it at the same time.
    public void Forget(string experiment) => Folders.TryDeleteTree(HomeOf(experiment));

    /// <summary>Path for a new file with a partial sum; files of the same name of earlier rounds are deleted.</summary>
    /// <param name="name">Name of the sum, unique in its round; letters and digits.</param>
    public string NewSum(RoundAddress at, string name)
    {
        foreach (var old in Folders.ListFiles(HomeOf(at.Experiment), $"{name}-*.sum"))
            File.Delete(old);
        var home = HomeOf(at.Experiment);
        Directory.CreateDirectory(home);
        return Path.Combine(home, $"{name}-{at.Round}-{at.Attempt}.sum");
    }

    /// <summary>Deletes partial sums that an earlier server process left.</summary>
    public void RemoveSums()
    {
        if (!Directory.Exists(folder))
            return;
        foreach (var path in Directory.EnumerateFiles(folder, "*.sum", SearchOption.AllDirectories))
            File.Delete(path);
    }

    private static CodecException Gone(ReplyKey key) =>
        new($"The reply of client {key.Client} in round {key.Round} is no longer on this server.");

    private string HomeOf(string experiment) => Path.Combine(folder, ExperimentId.Require(experiment));

    private string PathOf(ReplyKey key) =>
        Path.Combine(HomeOf(key.Experiment), $"{key.Client}-{key.Round}-{key.Work}-{key.Phase}{Ending}");
}

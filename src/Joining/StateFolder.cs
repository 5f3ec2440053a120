using System.Globalization;
using System.Text.RegularExpressions;

namespace Starling.Joining;

/// <summary>
/// Files of one client in one experiment, in FOLDER/EXPERIMENT-CLIENT: results of orders as ROUND-PHASE-KIND.step, from the last committed
/// round on, and partial downloads. A step is written atomically and flushed to the disk before its reply is sent. An empty file
/// ROUND.masked tells the last round of which a masked update was given. ROUND-personal.safetensors has the personal tensors after a
/// round, and the empty file "following" marks an experiment whose end a follower has not seen yet. The empty file
/// "temporary" marks a folder whose steps and downloads are deleted at the end. A folder without it is kept.
/// </summary>
internal sealed partial class StateFolder : IDisposable
{
    private const string Ending = ".step";
    private const string Masked = ".masked";
    private const string Personal = "-personal.safetensors";
    private const string Following = "following";
    private const string Temporary = "temporary";

    private readonly string _home;
    private readonly FileStream _lock;

    /// <summary>Opens the folder and locks it for this process.</summary>
    /// <param name="experiment">Id of the experiment, from the server; not trusted.</param>
    /// <param name="client">The client, 0-based.</param>
    /// <exception cref="StarlingException">The id cannot be a folder's name, or another process has the lock.</exception>
    public StateFolder(string folder, string experiment, int client)
    {
        if (!Id().IsMatch(experiment) || experiment.Contains("..", StringComparison.Ordinal))
            throw new StarlingException("The experiment ID sent by the server is not a valid directory name.");
        _home = LocateHome(folder, experiment, client);
        var isNew = !Directory.Exists(_home);
        PrivateFiles.CreateFolder(_home);
        try
        {
            _lock = new FileStream(Path.Combine(_home, "lock"), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException e)
        {
            throw new StarlingException(
                $"{_home}: another process is running as client {client} of {experiment}; stop it, or give each client its own "
                + "state directory.", e);
        }

        if (isNew)
            File.WriteAllBytes(Path.Combine(_home, Temporary), []);
        Downloads = new Downloads(Path.Combine(_home, "parts"));
    }

    public Downloads Downloads { get; }

    public string FinalModelFile => Path.Combine(_home, "model.safetensors");

    public string ExperimentFile => Path.Combine(_home, "experiment.yaml");

    /// <summary>The statistics that the client has sent, for its user.</summary>
    public string StatisticsFile => Path.Combine(_home, "statistics.json");

    /// <summary>The hashes of the samples with which the client last joined.</summary>
    public string HashFile => Path.Combine(_home, "samples.sha256");

    /// <summary>Returns the experiments that a client has followed without seeing their end.</summary>
    public static IEnumerable<string> ListFollowed(string folder, int client)
    {
        var suffix = string.Create(CultureInfo.InvariantCulture, $"-{client}");
        var homes = Directory.Exists(folder) ? Directory.GetDirectories(folder, "*" + suffix) : [];
        return homes.Where(home => File.Exists(Path.Combine(home, Following))).Order(StringComparer.Ordinal)
            .Select(home => Path.GetFileName(home)[..^suffix.Length]);
    }

    public static bool Exists(string folder, string experiment, int client) => Directory.Exists(LocateHome(folder, experiment, client));

    public static void EndFollowing(string folder, string experiment, int client) =>
        File.Delete(Path.Combine(LocateHome(folder, experiment, client), Following));

    public void BeginFollowing() => AtomicFile.Write(Path.Combine(_home, Following), "");

    /// <summary>Stores the graph with which this client trains a translated module, or removes it, for <c>starling predict</c>.</summary>
    public void KeepGraph(GraphFile? graph)
    {
        var path = GraphFile.Locate(_home);
        if (graph is null)
        {
            if (File.Exists(path))
                File.Delete(path);
            return;
        }

        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        using var file = new AtomicFile(path);
        graph.Write(file.Stream);
        file.Commit();
    }

    public string LocatePersonal(uint round) => Path.Combine(_home, string.Create(CultureInfo.InvariantCulture, $"{round}{Personal}"));

    /// <summary>The result of an order, or null if there is none or its file is damaged.</summary>
    /// <exception cref="StarlingException">A newer version wrote the file.</exception>
    public KeptStep? Find(uint round, uint phase, Order.Types.Kind kind)
    {
        var path = PathOf(round, phase, kind);
        if (!File.Exists(path))
            return null;
        var bytes = File.ReadAllBytes(path);
        return KeptStep.IsNewer(bytes)
            ? throw new StarlingException(
                $"{path}: this client state was written by a newer version of Starling; join with that version or a later one.")
            : KeptStep.Decode(bytes);
    }

    /// <summary>Returns the last round with a stored step, or 0.</summary>
    public uint FindLastRound() => Directory.EnumerateFiles(_home, "*" + Ending).Select(ParseRound).DefaultIfEmpty().Max();

    public void Keep(uint round, uint phase, Order.Types.Kind kind, KeptStep step) =>
        AtomicFile.Write(PathOf(round, phase, kind), step.Encode());

    /// <summary>Deletes the steps of all rounds but two: others are superseded or were never committed.</summary>
    /// <param name="state">Round of the committed state, 0 for none.</param>
    /// <param name="round">The round that begins.</param>
    public void Prune(uint state, uint round)
    {
        foreach (var path in Directory.EnumerateFiles(_home, "*" + Ending).Concat(Directory.EnumerateFiles(_home, "*" + Personal)))
        {
            var number = ParseRound(path);
            if (number != state && number != round)
                File.Delete(path);
        }
    }

    /// <summary>Deletes the downloads and, unless the experiment can be resumed, the steps.</summary>
    public void DeleteTemporaryFiles(bool canResume)
    {
        var marker = Path.Combine(_home, Temporary);
        if (!File.Exists(marker))
            return;
        Downloads.DeleteAll();
        if (canResume)
            return;
        Array.ForEach(Directory.GetFiles(_home, "*" + Ending), File.Delete);
        File.Delete(marker);
    }

    /// <summary>Notes on the disk that the masked update of a round is given.</summary>
    /// <returns>False if one of this round or a later one has been: two sums with it would tell it.</returns>
    public bool TryNoteMasked(uint round)
    {
        var notes = Directory.GetFiles(_home, "*" + Masked);
        if (!Array.TrueForAll(notes, note => uint.TryParse(Path.GetFileNameWithoutExtension(note), out var noted) && noted < round))
            return false;
        using (var note = File.Create(Path.Combine(_home, string.Create(CultureInfo.InvariantCulture, $"{round}{Masked}"))))
            DiskFlush.FlushStream(note);
        Array.ForEach(notes, File.Delete);
        return true;
    }

    public void Dispose()
    {
        Downloads.Dispose();
        _lock.Dispose();
    }

    private static uint ParseRound(string path) => uint.Parse(Path.GetFileName(path).Split('-')[0], CultureInfo.InvariantCulture);

    private static string LocateHome(string folder, string experiment, int client) =>
        Path.Combine(folder, string.Create(CultureInfo.InvariantCulture, $"{experiment}-{client}"));

    private string PathOf(uint round, uint phase, Order.Types.Kind kind) =>
        Path.Combine(_home, string.Create(CultureInfo.InvariantCulture, $"{round}-{phase}-{kind}{Ending}").ToLowerInvariant());

    [GeneratedRegex("^[a-z0-9][a-z0-9.-]{0,79}$", RegexOptions.CultureInvariant)]
    private static partial Regex Id();
}

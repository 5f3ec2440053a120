using System.IO.Compression;
using System.Text.Json;

namespace Starling.Reports.Studies;

/// <summary>
/// study.zip: what somebody else needs to repeat a study. It has study.json, table and figure; of each run its experiment, manifest and
/// rounds; and the files that they read, but for those of a megabyte and more, of which it has the hash.
/// </summary>
internal static class StudyPackage
{
    /// <summary>Its name.</summary>
    public const string Name = "study.zip";

    private const int MostOfInput = 1 << 20;
    private const string InputList = "inputs.json", InputFiles = "data";

    private static readonly DateTimeOffset _earliest = new(1980, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>The tables and figures of a study.</summary>
    public static IReadOnlyList<string> Results { get; } =
        ["table.txt", "table.md", "table.tex", "table.csv", "runs.csv", "figure.svg", "figure.pdf"];

    /// <summary>Packs a study that is complete.</summary>
    /// <param name="folder">Its folder.</param>
    /// <param name="study">Its study.json.</param>
    public static void Write(string folder, StudyFile study)
    {
        var inputs = new SortedDictionary<string, SortedDictionary<string, string>>(StringComparer.Ordinal);
        using var file = new AtomicFile(Path.Combine(folder, Name));
        using (var zip = new ZipArchive(file.Stream, ZipArchiveMode.Create, leaveOpen: true))
        {
            foreach (var name in Results.Prepend(StudyFile.Name))
                Add(zip, name, Path.Combine(folder, name));
            foreach (var run in study.Arms.SelectMany(arm => arm.Runs))
            {
                var from = new RunFolder(Path.Combine(folder, run.Folder));
                foreach (var path in new[] { from.Experiment, from.Manifest, from.Metrics })
                    Add(zip, $"{run.Folder}/{Path.GetFileName(path)}", path);
                inputs[run.Folder] = new(StringComparer.Ordinal);
                foreach (var input in Directory.Exists(from.Inputs) ? Directory.EnumerateFiles(from.Inputs) : [])
                    inputs[run.Folder][Path.GetFileName(input)] = AddInput(zip, input, inputs.Values);
            }

            using var list = EntryOf(zip, InputList).Open();
            JsonSerializer.Serialize(list, inputs);
        }

        file.Commit();
    }

    /// <summary>Unpacks a study, so that it can be repeated.</summary>
    /// <param name="path">The archive. What it lacks is looked for beside it.</param>
    /// <param name="folder">Full path of an empty folder.</param>
    /// <exception cref="InputException">It is no package of a study, or a file is missing; all faults.</exception>
    public static void Unpack(string path, string folder)
    {
        using var package = InputFolder.Open(path);
        foreach (var name in package.Files)
            Write(Within(folder, name, path), package.ReadBytes(name));
        if (!package.Files.Contains(InputList) || !package.Files.Contains(StudyFile.Name))
            throw new InputException($"{path}: not a study package; pass the {Name} that `starling run --seeds` writes.");
        var (faults, beside) = (new List<string>(), Path.GetDirectoryName(Path.GetFullPath(path))!);
        foreach (var (run, inputs) in InputsOf(package.ReadBytes(InputList), path))
        {
            foreach (var (name, hash) in inputs)
            {
                string[] places = [Within(folder, $"{InputFiles}/{hash}", path), Path.Combine(beside, name)];
                if (places.FirstOrDefault(place => File.Exists(place) && StudiedRun.HashOf(place) == hash) is { } found)
                    Write(Within(folder, $"{run}/inputs/{name}", path), File.ReadAllBytes(found));
                else
                    faults.Add($"{path}: {name} was too large to include; put that file (SHA-256 {hash}) next to the package.");
            }
        }

        if (faults.Count > 0)
            throw new InputException([.. faults.Distinct()]);
    }

    private static Dictionary<string, Dictionary<string, string>> InputsOf(byte[] json, string path)
    {
        try
        {
            return JsonSerializer.Deserialize<Dictionary<string, Dictionary<string, string>>>(json) ?? [];
        }
        catch (JsonException e)
        {
            throw new InputException($"{path}: {InputList} is corrupt: {e.Message}");
        }
    }

    // Once, however many runs read it.
    private static string AddInput(ZipArchive zip, string path, IEnumerable<IReadOnlyDictionary<string, string>> known)
    {
        var hash = StudiedRun.HashOf(path);
        if (new FileInfo(path).Length < MostOfInput && !known.Any(run => run.Values.Contains(hash)))
            Add(zip, $"{InputFiles}/{hash}", path);
        return hash;
    }

    private static void Add(ZipArchive zip, string name, string path)
    {
        using var to = EntryOf(zip, name).Open();
        using var from = File.OpenRead(path);
        from.CopyTo(to);
    }

    private static ZipArchiveEntry EntryOf(ZipArchive zip, string name)
    {
        var entry = zip.CreateEntry(name, CompressionLevel.SmallestSize);
        entry.LastWriteTime = _earliest;
        return entry;
    }

    private static void Write(string path, byte[] content)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllBytes(path, content);
    }

    // Names come from whoever made the archive.
    private static string Within(string folder, string name, string path)
    {
        var full = Path.GetFullPath(Path.Combine(folder, name));
        return full.StartsWith(folder + Path.DirectorySeparatorChar, StringComparison.Ordinal)
            ? full
            : throw new InputException($"{path}: {name} points outside of the package; Starling did not create this archive.");
    }
}

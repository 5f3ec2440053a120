using System.IO.Compression;
using System.Text.Json;

namespace Starling.Runs.Studies.Verification;

/// <summary>
/// study.zip: what somebody else needs to repeat a study. It has study.json, table and figure; of each run its experiment, manifest and
/// rounds; and the files that <see cref="PackedInputs"/> selects. Of the others, it has the hash.
/// </summary>
internal static class StudyPackage
{
    /// <summary>Its name.</summary>
    public const string Name = "study.zip";

    private const string InputList = "inputs.json", InputFiles = "data";

    private static readonly DateTimeOffset _earliest = new(1980, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>The tables and figures of a study.</summary>
    public static IReadOnlyList<string> Results { get; } =
        ["table.txt", "table.md", "table.tex", "table.csv", "runs.csv", "figure.svg", "figure.pdf"];

    /// <summary>The files that a sweep has besides.</summary>
    public static IReadOnlyList<string> Curves { get; } = ["curves.svg", "curves.pdf"];

    /// <summary>Packs a study that is complete.</summary>
    /// <param name="folder">Its folder.</param>
    /// <param name="study">Its study.json.</param>
    /// <param name="supplement">Adds the code and the commands, or null.</param>
    public static void Write(string folder, StudyFile study, StudySupplement? supplement)
    {
        var inputs = new SortedDictionary<string, SortedDictionary<string, string>>(StringComparer.Ordinal);
        var packed = new Dictionary<string, string>();
        var manifests = new List<Manifest>();
        using var file = new AtomicFile(Path.Combine(folder, Name));
        using (var zip = new ZipArchive(file.Stream, ZipArchiveMode.Create, leaveOpen: true))
        {
            foreach (var name in Results.Concat(study.Varied is null ? [] : Curves).Prepend(StudyFile.Name))
                Add(zip, name, Path.Combine(folder, name));
            foreach (var run in study.Arms.SelectMany(arm => arm.Runs).DistinctBy(run => run.Folder))
            {
                var from = new RunFolder(Path.Combine(folder, run.Folder));
                foreach (var path in new[] { from.Experiment, from.Manifest, from.Metrics })
                    Add(zip, $"{run.Folder}/{Path.GetFileName(path)}", path);
                if (File.Exists(from.In(RunColumns.PersonalFile)))
                    Add(zip, $"{run.Folder}/{RunColumns.PersonalFile}", from.In(RunColumns.PersonalFile));
                var manifest = Manifest.Read(from.Manifest);
                manifests.Add(manifest);
                if (ArmObjectives.FindClientTable(from.Path, manifest) is { } clients)
                    Add(zip, $"{run.Folder}/{Path.GetFileName(clients)}", clients);
                inputs[run.Folder] = AddInputs(zip, from, manifest, packed);
            }

            AddBytes(zip, InputList, JsonSerializer.SerializeToUtf8Bytes(inputs));
            foreach (var (name, content) in supplement?.CreateEntries(study, manifests, packed) ?? [])
                AddBytes(zip, name, content);
        }

        file.Commit();
    }

    /// <summary>Unpacks a study, so that it can be repeated.</summary>
    /// <param name="path">The archive. The files and directories that it leaves out are looked for next to it.</param>
    /// <param name="folder">Full path of an empty folder.</param>
    /// <exception cref="InputException">It is no package of a study, or a file is missing; all faults.</exception>
    public static void Unpack(string path, string folder)
    {
        using var package = InputFolder.Open(path);
        foreach (var name in package.Files)
            Write(Within(folder, name, path), package.ReadBytes(name));
        if (!package.Files.Contains(InputList) || !package.Files.Contains(StudyFile.Name))
            throw new InputException($"{path}: not a study package; pass the {Name} that `starling run --seeds` writes.");
        var inputs = from run in InputsOf(package.ReadBytes(InputList), path)
                     from input in run.Value
                     group $"{run.Key}/inputs/{input.Key}" by (Name: input.Key, Hash: input.Value);
        string[] faults = [.. inputs.Select(input => Restore(input.Key.Name, input.Key.Hash, input, folder, path)).OfType<string>()];
        if (faults.Length > 0)
            throw new InputException(faults);
    }

    /// <summary>Checks that a new study would replace only what an earlier one has written.</summary>
    /// <param name="outputs">The full paths of the files that it writes.</param>
    /// <exception cref="InputException">One of them exists, and the directory has no study.</exception>
    public static void RequireOwnOutputs(string folder, IEnumerable<string> outputs)
    {
        // A user may delete study.json to start over with the same runs.
        var hasStudy = File.Exists(Path.Combine(folder, StudyFile.Name))
            || (File.Exists(Path.Combine(folder, Name)) && new KnownRuns(folder).All.Count > 0);
        if (!hasStudy)
            InputGuard.RequireAbsent(outputs, "the study");
    }

    /// <summary>Returns the path that an input file has within a package.</summary>
    public static string LocateInput(string file) => $"{InputFiles}/{FileHashes.Compute(file).Sha256}";

    // Copies one input to all runs that read it. Returns the fault if it is neither in the package nor next to it.
    private static string? Restore(string name, string hash, IEnumerable<string> targets, string folder, string path)
    {
        var packed = Within(folder, $"{InputFiles}/{hash}", path);

        // The author's runs are beside the package.
        var home = Path.GetDirectoryName(Path.GetFullPath(path))!;
        string[] candidates = File.Exists(packed) ? [packed] :
        [
            .. targets.Select(target => Within(home, target, path)).Where(File.Exists).Take(1),
            .. ListAddedFiles(path, hash),
            .. Directory.EnumerateFileSystemEntries(home).Order(StringComparer.Ordinal)
                .Where(entry => ResolvedFile.StoredName(entry) is var stored && (name == stored || name.Split('-', 2)[^1] == stored)),
        ];
        if (candidates.Select(entry => new ResolvedInput(name, entry)).FirstOrDefault(input => input.Hash() == hash) is not { } found)
        {
            // The command names the plug-in, from which a module is translated again.
            if (name is GraphFile.Name or NotebookFile.Name)
                return null;
            var original = name.EndsWith(".zip", StringComparison.Ordinal) ? $"the directory {name[..^4]}, or the archive {name}," : "it,";
            return candidates.Length > 0
                ? $"{path}: {Path.GetFileName(candidates[0])} is not what the study read (SHA-256 {hash}); use the original."
                : $"{path}: the package leaves out {name}; ask its author for {original} and put it next to the package (SHA-256 {hash}).";
        }

        using var content = found.Open();
        foreach (var target in targets.Select(target => Within(folder, target, path)))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            using var copy = File.Create(target);
            content.Position = 0;
            content.CopyTo(copy);
        }

        return null;
    }

    // The README of an unzipped package asks for the file in its code directory.
    private static IEnumerable<string> ListAddedFiles(string path, string hash)
    {
        var code = Path.Combine(Path.GetDirectoryName(Path.GetFullPath(path))!, StudySupplement.CodeFolder);
        return from file in SupplementIndex.Read(path)?.FilesToAdd ?? []
               let added = Path.Combine(code, file.Path)
               where file.Sha256 == hash && Path.Exists(added) && ProjectLayout.FindBelow(code, added) is not null
               select added;
    }

    private static Dictionary<string, Dictionary<string, string>> InputsOf(byte[] json, string path)
    {
        try
        {
            var runs = JsonSerializer.Deserialize<Dictionary<string, Dictionary<string, string>>>(json);
            if (runs?.Values.All(inputs => inputs?.Values.All(hash => hash is not null) == true) == true)
                return runs;
        }
        catch (JsonException)
        {
        }

        throw new InputException($"{path}: {InputList} is corrupt; get a new copy of the package.");
    }

    private static SortedDictionary<string, string> AddInputs(
        ZipArchive zip, RunFolder run, Manifest manifest, Dictionary<string, string> packed)
    {
        var hashes = new SortedDictionary<string, string>(StringComparer.Ordinal);
        var selected = new PackedInputs(run, manifest);
        string[] files = Directory.Exists(run.Inputs) ? Directory.GetFiles(run.Inputs, "*", SearchOption.AllDirectories) : [];
        foreach (var input in files.Order(StringComparer.Ordinal))
        {
            var name = Path.GetRelativePath(run.Inputs, input).Replace('\\', '/');
            var isPacked = selected.Contains(name);
            hashes[name] = (isPacked ? null : manifest.Inputs?.Files.GetValueOrDefault(name)) ?? FileHashes.Compute(input).Sha256;

            // Once, however many runs read it.
            if (isPacked && packed.TryAdd(hashes[name], input))
                Add(zip, $"{InputFiles}/{hashes[name]}", input);
        }

        return hashes;
    }

    private static void Add(ZipArchive zip, string name, string path)
    {
        using var to = EntryOf(zip, name).Open();
        using var from = File.OpenRead(path);
        from.CopyTo(to);
    }

    private static void AddBytes(ZipArchive zip, string name, byte[] content)
    {
        using var to = EntryOf(zip, name).Open();
        to.Write(content);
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
        return full.StartsWith(folder.TrimEnd(Path.DirectorySeparatorChar) + Path.DirectorySeparatorChar, StringComparison.Ordinal)
            ? full
            : throw new InputException($"{path}: {name} points outside of the package; Starling did not create this archive.");
    }
}

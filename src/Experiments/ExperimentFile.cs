namespace Starling.Experiments;

/// <summary>Reads experiment files.</summary>
public static class ExperimentFile
{
    /// <summary>Largest length of a file, in bytes.</summary>
    public const int MaxBytes = 1 << 20;

    /// <summary>Reads, completes and checks an experiment.</summary>
    /// <param name="path">The file, as messages shall name it.</param>
    /// <param name="overrides">Assignments <c>key=value</c> with dotted keys and YAML values, in order.</param>
    /// <param name="catalogue">What the file may name; null: what comes with Starling.</param>
    /// <exception cref="InputException">The file is missing, unreadable or wrong; all faults at once, in the order of the file, each as
    /// <c>file:line: key: what is wrong; what is allowed</c>.</exception>
    public static Experiment Load(string path, IReadOnlyList<string>? overrides = null, Catalogue? catalogue = null) =>
        Parse(ReadText(path), path, overrides, catalogue);

    /// <summary>As <see cref="Load"/>, for a text that is already read.</summary>
    /// <param name="text">The YAML text.</param>
    /// <param name="path">Where it stands; names it in messages, and relative paths are relative to its folder.</param>
    /// <param name="overrides">Assignments <c>key=value</c>.</param>
    /// <param name="catalogue">What the text may name; null: what comes with Starling.</param>
    /// <exception cref="InputException">The text is wrong; all faults at once.</exception>
    public static Experiment Parse(string text, string path, IReadOnlyList<string>? overrides = null, Catalogue? catalogue = null) =>
        Parse(text, path, LaterRules.OfNew, overrides ?? [], catalogue ?? Catalogue.BuiltIn);

    /// <summary>The values that a study is to try for a file, of its section <c>tune</c>.</summary>
    /// <exception cref="InputException">The file cannot be read, or the section is wrong.</exception>
    internal static IReadOnlyList<SearchedKey> LoadSearch(string path) => SearchedKey.Read(ReadText(path), path);

    /// <summary>Reads the experiment of a run directory: what became a fault after it was written does not keep it from going on.</summary>
    /// <param name="path">The file <c>experiment.yaml</c> there.</param>
    /// <param name="catalogue">What the file may name; null: what comes with Starling.</param>
    /// <exception cref="InputException">The file is missing, unreadable or wrong; all faults at once.</exception>
    internal static Experiment LoadStored(string path, Catalogue? catalogue) =>
        Parse(ReadText(path), path, LaterRules.OfStored(), [], catalogue ?? Catalogue.BuiltIn);

    /// <summary>Reads an experiment that somebody sent: it may name no file but inputs/NAME.</summary>
    /// <param name="text">The YAML text.</param>
    /// <param name="folder">Folder of the experiment; what it names lies in its folder <c>inputs</c>.</param>
    /// <param name="catalogue">What the text may name.</param>
    /// <exception cref="InputException">The text is wrong, or names another file; all faults at once.</exception>
    public static Experiment ParseSubmitted(string text, string folder, Catalogue catalogue) =>
        ParseSubmitted(text, folder, catalogue, LaterRules.OfNew);

    /// <summary>As <see cref="ParseSubmitted(string, string, Catalogue)"/>, for an experiment that a server has stored: what became a fault
    /// since then does not keep it from going on.</summary>
    /// <param name="text">The YAML text.</param>
    /// <param name="folder">Folder of the experiment.</param>
    /// <param name="catalogue">What the text may name.</param>
    /// <exception cref="InputException">The text is wrong, or names another file; all faults at once.</exception>
    public static Experiment ParseStored(string text, string folder, Catalogue catalogue) =>
        ParseSubmitted(text, folder, catalogue, LaterRules.OfStored());

    /// <summary>Refuses an experiment that was made by a program for what a file would be refused for.</summary>
    /// <param name="experiment">The experiment.</param>
    /// <exception cref="InputException">A value is not allowed; all faults at once.</exception>
    internal static void Check(Experiment experiment)
    {
        var (faults, place) = (new FaultList(experiment.LaterRules), new Place("experiment", 0));
        // A program may allow less memory than a file, whose smallest unit is a megabyte.
        var text = ResolvedExperimentWriter.Write(experiment with { MaxMemory = null }, path => path);
        var file = YamlReader.Read(text, _ => place, faults);
        Read((MapNode)file!, new(Directory.GetCurrentDirectory(), faults), faults, experiment.Catalogue);
    }

    /// <summary>Reads section <c>topology</c> from the command line instead of a file.</summary>
    /// <param name="kind">The kind, <c>ring</c> for example.</param>
    /// <param name="assignments">Its options, such as <c>degree=4</c>; relative paths are relative to the working directory.</param>
    /// <param name="catalogue">Has the kinds.</param>
    /// <exception cref="InputException">There is no such kind, or an option does not fit it.</exception>
    public static KindSection ParseTopology(string kind, IReadOnlyList<string> assignments, Catalogue catalogue)
    {
        var (faults, place) = (new FaultList(), new Place("topology", 0));
        var given = new MapNode(place, [new MapEntry("kind", place, new ScalarNode(place, kind, Plain: false))]);
        var map = assignments.Aggregate(given, (node, set) => Overrides.Apply(node, set, faults));
        var reader = new SectionReader(new(Directory.GetCurrentDirectory(), faults), faults);
        var section = reader.Read(ExperimentSchema.Topology(catalogue), map, "");
        return faults.IsEmpty
            ? (KindSection)RecordBinder.Bind(typeof(KindSection), section)
            : throw new InputException(faults.Messages);
    }

    private static Experiment ParseSubmitted(string text, string folder, Catalogue catalogue, LaterRules laterRules)
    {
        var faults = new FaultList(laterRules);
        return Parse(text, "experiment.yaml", new(folder, faults) { TakesInputsOnly = true }, faults, [], catalogue);
    }

    private static Experiment Parse(string text, string path, LaterRules laterRules, IReadOnlyList<string> overrides, Catalogue catalogue)
    {
        var faults = new FaultList(laterRules);
        var values = new ValueReader(Path.GetDirectoryName(Path.GetFullPath(path))!, faults);
        return Parse(text, path, values, faults, overrides, catalogue);
    }

    private static Experiment Parse(
        string text, string path, ValueReader values, FaultList faults, IReadOnlyList<string> overrides, Catalogue catalogue)
    {
        var root = YamlReader.Read(text, line => new Place(path, (int)line), faults);
        if (root is ScalarNode { IsNull: true } || (root is null && faults.IsEmpty))
            root = new MapNode(new Place(path, 1), []);
        if (root is ScalarNode or ListNode)
            faults.Add(root.Place, "", "an experiment is a mapping of keys such as rounds, data and model");
        if (root is not MapNode map)
            throw new InputException(faults.Messages);
        map = SearchedKey.Without(overrides.Aggregate(map, (node, set) => Overrides.Apply(node, set, faults)), faults);
        var file = Read(map, values, faults, catalogue);
        var experiment = (Experiment)RecordBinder.Bind(typeof(Experiment), file) with
        {
            Catalogue = catalogue,
            LaterRules = faults.LaterRules,
        };
        if (catalogue.Models.Named(experiment.Model.Kind).HasOwnStart && !file.Has("model.init"))
            experiment = experiment with { Model = experiment.Model with { Init = new(ModelSection.Stored, null) } };
        if (catalogue.Algorithms.Named(experiment.Algorithm.Name).KeepsOptimizer && !file.Has("local.optimizer.keep_state"))
            experiment = experiment with { Local = experiment.Local.Keeping() };
        if (experiment.SecureAggregation is not null && !file.Has("federation.min_clients"))
            experiment = experiment with { Federation = experiment.Federation with { MinClients = SecureAggregationSection.LeastClients } };
        return experiment.Name is null ? experiment with { Name = NameOf(path) } : experiment;
    }

    private static SectionValues Read(MapNode map, ValueReader values, FaultList faults, Catalogue catalogue)
    {
        var file = new SectionReader(values, faults).Read(ExperimentSchema.Root(catalogue), map, "");
        new ExperimentRules(file, faults).Check(catalogue);
        return faults.IsEmpty ? file : throw new InputException(faults.Messages);
    }

    private static string NameOf(string path)
    {
        var name = Regex.Replace(Path.GetFileNameWithoutExtension(path).ToLowerInvariant(), "[^a-z0-9-]+", "-");
        return name.Any(char.IsAsciiLetterOrDigit) ? name : "experiment";
    }

    private static string Decode(string path, byte[] bytes)
    {
        try
        {
            return new StreamReader(new MemoryStream(bytes), new UTF8Encoding(false, throwOnInvalidBytes: true)).ReadToEnd();
        }
        catch (DecoderFallbackException)
        {
            var (line, text) = TextFile.FindForeign(new MemoryStream(bytes));
            throw new InputException(
                $"{path}:{line}: this is not UTF-8, but perhaps '{text.Trim()}' in Windows-1252; save the file as UTF-8");
        }
    }

    private static string ReadText(string path)
    {
        try
        {
            using var stream = File.OpenRead(path);
            var buffer = new byte[(stream.CanSeek && stream.Length > 0 ? Math.Min(stream.Length, MaxBytes) : MaxBytes) + 1];
            var length = stream.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false);
            if (length > MaxBytes)
                throw new InputException($"{path}: larger than 1 MiB; an experiment file is a page of YAML");
            return Decode(path, buffer.AsSpan(0, length).ToArray());
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            var why = e is FileNotFoundException or DirectoryNotFoundException ? "there is no such file; check the path"
                : Directory.Exists(path) ? "it is a folder; name the .yaml file in it"
                : e.Message;
            throw new InputException($"{path}: cannot be read: {why}");
        }
    }
}

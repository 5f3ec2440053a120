using Starling.Experiments.Yaml;

namespace Starling.Runs.Studies.Verification;

/// <summary>Decides which inputs of a run go into study.zip: its code and its design, but no samples and nothing made from them.</summary>
internal sealed class PackedInputs
{
    private const int MaxBytes = 1 << 20;
    private const string Prefix = "inputs/";

    // A file of any other key stays out, because it may hold samples or weights.
    private static readonly string[] _designKeys =
    [
        "data.partition", "topology", "participation", "devices", "network", "availability", "schedule", "local.privacy.noise",
        "algorithm.noise",
    ];

    private readonly RunFolder _run;
    private readonly HashSet<string> _leftOut = [];

    public PackedInputs(RunFolder run, Manifest manifest)
    {
        _run = run;
        var root = ExperimentFile.ParseUnchecked(File.ReadAllText(run.Experiment));
        var isScripted = root.Find("model", "kind") is ScalarNode { Text: "torchscript" };
        foreach (var (key, name) in ListFiles(root, ""))
        {
            if (!Array.Exists(_designKeys, section => Configuration.IsIn(key, section)) && !(isScripted && key == "model.path"))
                _leftOut.Add(name);
        }

        // A notebook's pickle has every global that its classes read, and the graph of its module may have some as constants.
        if (manifest.Program?.Name == NotebookFile.Name)
            _leftOut.UnionWith([NotebookFile.Name, GraphFile.Name]);
    }

    /// <param name="name">A path below the run's inputs, with slashes.</param>
    public bool Contains(string name) => !_leftOut.Contains(name) && new FileInfo(Path.Combine(_run.Inputs, name)).Length < MaxBytes;

    private static IEnumerable<(string Key, string Name)> ListFiles(Node node, string key) => node switch
    {
        MapNode map => map.Entries.SelectMany(entry => ListFiles(entry.Value, SectionReader.Join(key, entry.Key))),
        ListNode list => list.Items.SelectMany(item => ListFiles(item, key)),
        ScalarNode { Text: var text } when text.StartsWith(Prefix, StringComparison.Ordinal) => [(key, text[Prefix.Length..])],
        _ => [],
    };
}

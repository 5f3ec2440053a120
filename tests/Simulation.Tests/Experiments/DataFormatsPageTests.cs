using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Starling.Simulation.Tests.Experiments;

/// <summary>docs/reference/data-formats.md, docs/reference/output-files.md, the schema and what runs write name the same keys, arrays and columns.</summary>
[Slow]
public sealed partial class DataFormatsPageTests : IDisposable
{
    private readonly TempFolder _folder = new();

    private static Dictionary<string, string> Sections { get; } = ReadSections();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Page_HasTheKeysAndArraysOfTheSchema()
    {
        var formats = FormatsOf(ExperimentSchema.Root(Catalogue.BuiltIn), "").ToArray();

        Assert.Equal(
            Sections.Where(section => KeysOf(section.Value).Any()).Select(section => section.Key).Order(),
            formats.Select(pair => pair.Format.Section).Distinct().Order());
        foreach (var (key, format) in formats)
        {
            Assert.Contains(key, KeysOf(Sections[format.Section]));
            if (format.Arrays.Count > 0)
                Assert.Equal(format.Arrays, Names(format.Section));
            Assert.Contains("np.", Sections[format.Section]);
        }
    }

    [Fact]
    public void Schema_NamesArraysAndPointsToThePage()
    {
        var schema = ExperimentJsonSchema.Write();
        foreach (var (_, format) in FormatsOf(ExperimentSchema.Root(Catalogue.BuiltIn), ""))
        {
            var arrays = format.Arrays.Count == 0 ? "" : $"Arrays: {string.Join(", ", format.Arrays)}. ";
            Assert.Contains($"{arrays}See docs/reference/data-formats.md#{format.Section}.", schema);
        }

        // One name, two meanings: only the case says which.
        var data = JsonNode.Parse(schema)!["properties"]!["data"]!;
        Assert.True((bool)data["properties"]!["classes"]!);
        var external = data["allOf"]!.AsArray().Single(rule => (string?)rule!["if"]!["properties"]!["source"]!["const"] == "external");
        Assert.Equal(0, (int)external!["then"]!["properties"]!["classes"]!["minimum"]!);
    }

    [Theory]
    [InlineData("fedavg")]
    [InlineData("dfedavg")]
    public void Page_HasWhatARunWrites(string algorithm)
    {
        var recorder = new Recorder();
        recorder.Run(Digits.In(
            _folder.Path, algorithm, "output.trajectory=true", "evaluation={ metrics: [f1], per_client: true }", "rounds=1",
            algorithm == "fedavg" ? "devices={ kind: constant, per_sample: 1ms }" : "devices=null"));

        foreach (var file in (string[])["model.npz", "trajectory.npz", "participation.npz", "evaluation.npz", .. algorithm == "fedavg" ? ["events.npz"] : (string[])[]])
        {
            using var npz = NpzReader.Open(Path.Combine(recorder.Directory, file));
            Assert.Subset(Names(file).ToHashSet(), npz.Names.ToHashSet());
        }

        var personal = new Recorder();
        personal.Run(Digits.In(_folder.Path, "pfedme", "output.state=true", "evaluation={ personalised: true, client_test_fraction: 0.2 }"));
        foreach (var file in (string[])["personal_clients.npz", "personal.npz"])
        {
            using var npz = NpzReader.Open(Path.Combine(personal.Directory, file));
            Assert.Equal(Names(file), npz.Names);
        }

        using var state = NpzReader.Open(Path.Combine(personal.Directory, "state.npz"));
        Assert.Equal(["theta", "personal_loss", "moreau_loss"], state.Names);
        Assert.Subset(Names("state.npz").ToHashSet(), state.Names.ToHashSet());

        var columns = File.ReadLines(Path.Combine(recorder.Directory, "clients.csv")).First().Split(',');
        Assert.Equal(algorithm == "dfedavg", columns[^1] == "node_accuracy");
        var known = columns.Except(["node_accuracy"]).Where(column => !column.StartsWith("class_", StringComparison.Ordinal) || column == "class_0").ToArray();
        var named = Names("clients.csv").Where(name => name is not ("learned_weight" or "width" or "group")).ToArray();
        Assert.Equal(known, named.Take(known.Length));
        Assert.Equal(algorithm == "fedavg", named.Length == known.Length);
        var manifest = JsonNode.Parse(File.ReadAllText(Path.Combine(recorder.Directory, "manifest.json")))!.AsObject();
        Assert.Equal(manifest.Select(pair => pair.Key), Names("manifest.json").Where(name => name is not ("earlier_commits" or "sites" or "site_updates" or "has_real_time" or "has_float32_metrics" or "has_dominant_class" or "mixed_kernels" or "classes" or "normalisation" or "has_personal_part" or "has_personal_models" or "privacy" or "program" or "attackers") && (name is not ("spectral_gap" or "neighbourhood_distance") || algorithm != "fedavg")));
    }

    [Fact]
    public void Page_DescribesTheColumnsOfMetricsCsv()
    {
        var experiment = Sample.Load();
        var all = new ValueList<string>(Catalogue.BuiltIn.Metrics.Select(metric => metric.Name));
        var requested = new RequestedMetrics(experiment with { Evaluation = experiment.Evaluation with { Metrics = all, PerClient = true, Personalised = true, Adversarial = OptionValues.None } }).Columns;

        Assert.Contains(Rows(RoundRecord.Columns), Sections["metrics.csv"]);
        Assert.Contains(Rows(requested), Sections["metrics.csv"]);
        Assert.Contains(Rows([.. TrainingColumns.All, NetworkColumns.MinPushWeight, NetworkColumns.BytesBetweenNodes]), Sections["metrics.csv"]);
        Assert.Contains(Rows([NetworkColumns.Cut, NetworkColumns.Silent]), Sections["metrics.csv"]);
        Assert.Contains(Rows(NetworkColumns.Cloud), Sections["metrics.csv"]);
        Assert.Contains(Rows(RoundTiming.Columns), Sections["metrics.csv"]);
        Assert.Contains(Rows([GradientColumns.Discarded, GradientColumns.Used]), Sections["metrics.csv"]);
        Assert.Equal(RoundRecord.Columns.Count + requested.Count + 12 + RoundTiming.Columns.Count, Names("metrics.csv").Count());

        static string Rows(IEnumerable<RoundColumn> columns) => string.Concat(columns.Select(column =>
        {
            var type = column.Type == typeof(string) ? "text" : column.Type == typeof(double) || column.Type == typeof(decimal) ? "float64" : "integer";
            return $"| `{column.Name}` | {type} | {column.Summary} |\n";
        }));
    }

    private static IEnumerable<(string Key, FileFormat Format)> FormatsOf(SectionSpec spec, string prefix)
    {
        foreach (var key in spec.Kinds.SelectMany(kind => kind.Options).Concat(spec.Keys))
        {
            var path = $"{prefix}{key.Name}{(key.Kind == OptionKind.WordOrFile ? ".path" : "")}";
            if (key.Format is { } format)
                yield return (path, format);
            foreach (var inner in key.Section is { } section ? FormatsOf(section, $"{prefix}{key.Name}.") : [])
                yield return inner;
            Assert.False(key.Kind == OptionKind.File && key.Format is null, $"{path} is a file of no format.");
        }
    }

    private static IEnumerable<string> Names(string section) => TableRow().Matches(Sections[section]).Select(row => row.Groups[1].Value);

    private static IEnumerable<string> KeysOf(string text) => KeyLine().Match(text).Groups[1].Captures.Select(key => key.Value);

    private static Dictionary<string, string> ReadSections()
    {
        var root = AppContext.BaseDirectory;
        while (!File.Exists(Path.Combine(root, "docs", "reference", "data-formats.md")))
            root = Path.GetDirectoryName(root) ?? throw new InvalidOperationException("There is no docs/reference/data-formats.md above the tests.");
        string[] pages = ["data-formats.md", "output-files.md"];
        var sections = pages.SelectMany(page => File.ReadAllText(Path.Combine(root, "docs", "reference", page)).Split("\n## ").Skip(1));
        return sections.ToDictionary(text => text[..text.IndexOf('\n', StringComparison.Ordinal)].Trim());
    }

    [GeneratedRegex(@"^\| `([^`]+)` \|", RegexOptions.Multiline)]
    private static partial Regex TableRow();

    [GeneratedRegex(@"^Keys?: (?:`([^`]+)`(?:, )?)+", RegexOptions.Multiline)]
    private static partial Regex KeyLine();
}

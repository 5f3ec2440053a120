using System.Collections.Concurrent;
using System.Globalization;

namespace Starling.Simulation.Tests.Generated;

/// <summary>Draws and loads combinations on a tiny problem. Thread-safe.</summary>
internal sealed class Workbench : IDisposable
{
    private const string Network = "network={ kind: constant, up: 400kbit, down: 1Mbit, latency: 2ms }";
    private const string OwnTests = "evaluation.client_test_fraction=0.2";

    private const string Text =
        """
        rounds: 7
        device: cpu
        parallelism: 1
        data: { source: csv, path: train.csv, test_path: test.csv, image: [1, 4, 4], clients: 8, partition: { kind: dirichlet, alpha: 2, min_samples: 6 } }
        model: { kind: mlp, hidden: [8] }
        local: { steps: 3, batch_size: 4, learning_rate: 0.05 }
        output: { directory: runs }
        """;

    public static string[] CoreAlgorithms { get; } = ["fedavg", "fedau", "fedspeed", "dfedsam", "onebit_adam", "econtrol"];

    // If a rejection mentions one of these words, its override may be what the feature lacks.
    private static readonly (string Word, string Set)[] _remedies =
    [
        ("devices", Combination.Clock), ("weighting", "algorithm.weighting=uniform"), ("topology", "topology={ kind: ring }"),
        ("client_test_fraction", OwnTests), ("personalised", "evaluation.personalised=true"), ("wait_for", "schedule.wait_for=4"),
        ("kind: uniform", "participation={ kind: uniform, count: 4 }"), ("network.root", "network.all_reduce=star"),
        ("all_reduce", "network.all_reduce=ring"), ("keep_state", "local.optimizer.keep_state=false"),
        ("schedule.staleness", "schedule.staleness={ kind: none }"), ("network", Network),
    ];

    private readonly TempFolder _folder = new();

    public Workbench()
    {
        ExperimentPath = _folder.Write("generated.yaml", Text);
        _folder.Write("train.csv", Samples.WriteCsv(Samples.Train));
        _folder.Write("test.csv", Samples.WriteCsv(Samples.Test));
        _folder.Write("edges.csv", string.Concat(Enumerable.Range(0, 8).Select(i => $"{i},{(i + 1) % 8}\n")) + "0,3\n0,5\n");
        _folder.Write("sequence.csv", string.Concat(Enumerable.Range(0, 8).Select(i => $"{i % 2},{i},{(i + 1) % 8}\n")));
    }

    /// <summary>The experiment file to which the overrides of a combination apply.</summary>
    public string ExperimentPath { get; }

    /// <summary>The types that combinations may name.</summary>
    public Catalogue Catalogue { get; set; } = Catalogue.BuiltIn;

    /// <summary>Returns the seeds that STARLING_TEST_FIRST_SEED and STARLING_TEST_COMBINATIONS select.</summary>
    public static int[] ListSeeds(int usualCount) =>
        [.. Enumerable.Range(ReadVariable("STARLING_TEST_FIRST_SEED", 0), ReadVariable("STARLING_TEST_COMBINATIONS", usualCount))];

    /// <summary>Returns the algorithm of the combination with this number. Every third is a core algorithm, and the others take turns.</summary>
    public static AlgorithmEntry ChooseAlgorithm(int number)
    {
        var all = AlgorithmCatalogue.All;
        return number % 3 == 2 ? all.Named(CoreAlgorithms[number / 3 % 6]) : all[(number - (number / 3)) % all.Count];
    }

    public static IEnumerable<(string Name, string Text)> ReadTable(string file, string separator) =>
        File.ReadLines(SourceTree.Path($"tests/Simulation.Tests/Generated/{file}")).Where(line => line != "" && line[0] != '#')
            .Select(line => line.Split(separator, 2)).Select(parts => (parts[0], parts[1]));

    /// <summary>Whether a combination need not have a property. The prefix goes before its description.</summary>
    public bool IsExempt(string property, Combination combination, string prefix = "") => Exemption.All.Any(exemption =>
        exemption.Property == property && exemption.Covers(prefix + combination.Description, () => TryLoad(combination) is { } setup ? ListAdvice(setup) : []));

    /// <summary>Returns what the user is told before round 1, and if the loss grows.</summary>
    public static IEnumerable<string> ListAdvice(RunSetup setup) => setup.Notes.Append(setup.Runtime.Settings.FindRemedy?.Invoke() ?? "");

    /// <summary>Checks items in parallel, and fails with all findings.</summary>
    public static void AssertNoFindings<T>(IEnumerable<T> items, Func<T, IEnumerable<string>> check)
    {
        var findings = Partitioner.Create(items, EnumerablePartitionerOptions.NoBuffering).AsParallel().SelectMany(check).ToArray();
        Assert.True(findings.Length == 0, $"{findings.Length} findings:\n{string.Join('\n', findings.Order(StringComparer.Ordinal))}");
    }

    public void Dispose() => _folder.Dispose();

    /// <summary>Writes a file beside the experiment file, and returns its path.</summary>
    public string Write(string name, string text) => _folder.Write(name, text);

    public Experiment Parse(Combination combination) => ExperimentFile.Parse(Text, ExperimentPath, combination.Sets, Catalogue);

    /// <summary>Returns the loaded experiment, or null if it is rejected before round 1.</summary>
    public RunSetup? TryLoad(Combination combination) => TryLoad(combination, out _);

    /// <summary>Returns the accepted combination with this number.</summary>
    public Combination Draw(int number) => Draw(number, new(ChooseAlgorithm(number), []));

    /// <summary>Gives an algorithm and its problem the seed and the random features of this number.</summary>
    public Combination Draw(int number, Combination plain)
    {
        var random = new Random(number);
        return AddRandomFeatures(plain.With($"seed={number}", $"name=c{number}"), random, random.Next(2, 5), _ => true);
    }

    /// <summary>Adds accepted features. It draws a section, then a key, then a value, so that large sections do not dominate.</summary>
    public Combination AddRandomFeatures(Combination combination, Random random, int count, Func<Combination, bool> isWanted)
    {
        Feature[] features = [.. FeatureCatalogue.Common, .. FeatureCatalogue.DeriveOptions(combination.Algorithm)];
        var sections = features.GroupBy(feature => feature.Key.Split('.')[0]).ToArray();
        for (var attempt = 0; attempt < 40 && combination.Features.Length < count; attempt++)
        {
            var group = Pick(Pick(sections).GroupBy(feature => feature.Group));
            var feature = Pick(Pick(group.GroupBy(feature => feature.IsTuning ? "" : feature.Key)));
            if (combination.Features.All(other => other.Group != feature.Group))
                combination = TryAdd(combination, feature, isWanted) ?? combination;
        }

        return combination;

        T Pick<T>(IEnumerable<T> items) => random.GetItems(items.ToArray(), 1)[0];
    }

    /// <summary>Adds a feature and the prerequisites that its rejections ask for. Returns null if it is still rejected.</summary>
    public Combination? TryAdd(Combination combination, Feature feature, Func<Combination, bool> isWanted)
    {
        var next = combination with { Features = [.. combination.Features, feature] };
        while (isWanted(next))
        {
            if (TryLoad(next, out var reason) is not null)
                return next;
            var keys = next.Sets.Select(Combination.KeyOf).ToHashSet();
            var (_, remedy) = Array.Find(
                _remedies, each => reason.Contains(each.Word, StringComparison.Ordinal) && !keys.Contains(Combination.KeyOf(each.Set)));
            if (remedy is null)
                break;
            next = next with { Prerequisites = [.. next.Prerequisites, remedy] };
        }

        return null;
    }

    private static int ReadVariable(string name, int usual) =>
        Environment.GetEnvironmentVariable(name) is { } text ? int.Parse(text, CultureInfo.InvariantCulture) : usual;

    private RunSetup? TryLoad(Combination combination, out string reason)
    {
        reason = "";
        try
        {
            var setup = ExperimentSetup.Load(Parse(combination));
            setup.Runtime.Federated?.InitServer();
            return setup;
        }
        catch (InputException rejection)
        {
            reason = rejection.Message;
            return null;
        }
        catch (Exception failure)
        {
            throw new InvalidOperationException($"Loading fails for {combination.Description}", failure);
        }
    }
}

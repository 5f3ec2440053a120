using Starling.Experiments.Writing;
using Starling.Runs.Studies.Records;
using Starling.Runs.Studies.Tuning;

namespace Starling.Client.Tests.Commands;

/// <summary>An entry of <c>arms</c> keeps a varied key that it writes, and its grid is merged with the shared one by key.</summary>
[Integration]
public sealed class ArmRuleTests : IDisposable
{
    private const string Problem = """
        rounds: 1
        data: { source: digits, clients: 4, train_samples: 80 }
        model: { kind: linear }

        """;

    private const string Local = "local: { steps: 2, batch_size: 8, learning_rate: 0.1 }\n";

    private static readonly string[] _graphs = ["ring", "complete"];

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void EveryExperiment_IsThatOfAFileWhichSpellsOutTheRule()
    {
        var random = new Random(173);
        var (rejected, references) = (0, 0);
        for (var trial = 0; trial < 30; trial++)
        {
            Entry[] entries = [.. Enumerable.Range(0, random.Next(2, 4)).Select(i => DrawEntry(random, $"arm{i}"))];
            entries[0] = entries[0] with { Algorithm = "dfedsam" };
            var gossip = Array.FindAll(entries, entry => entry.Algorithm != "fedavg");
            var allWrite = gossip.All(entry => entry.Graph is not null);
            var arms = string.Concat(entries.Select(entry => entry.Write()));
            var file = $"{Problem}{Local}topology: {{ kind: star }}\ntune: {{ local.momentum: [0, 0.5] }}\narms:\n{arms}";
            var vary = random.Next(2) == 0 ? "topology.kind=ring,complete" : "topology={kind: ring},{kind: complete}";
            if (allWrite && gossip.DistinctBy(entry => entry.Graph).Count() > 1)
            {
                Assert.Contains("different values", Assert.Throws<InputException>(() => Load(file, [], vary)).Message);
                rejected++;
                continue;
            }

            var planned = Load(file, [], vary);

            var expected = from graph in _graphs
                           from entry in entries
                           select SpellOut(entry, allWrite ? graph : entry.Graph ?? graph).Select(Resolve).Order();
            Assert.Equal(expected, planned.Select(arm => arm.Candidates.Select(candidate => Write(candidate.Experiment)).Order()));
            references += planned.Count(arm => arm is { UnusedKeys.Count: > 0, Experiment.Topology: not null });
        }

        Assert.True(rejected > 0 && references > 0);
    }

    [Fact]
    public void ASectionOfAnArm_DoesNotWriteTheKeysThatItOmits()
    {
        const string Arms = """
            topology: { kind: ring }
            arms:
              varied: { algorithm: { name: dfedsam } }
              fixed: { algorithm: { name: dfedsam, rho: 0.5 } }
            """;

        var arms = Load(Problem + Local + Arms, [], "algorithm.rho=0.1,0.2");

        Assert.Equal([0.1, 0.5, 0.2, 0.5], arms.Select(arm => arm.Experiment.Algorithm.Options.Number("rho")));
    }

    [Theory]
    [InlineData("tune={ local.learning_rate: [0.1, 0.3] }")]
    [InlineData("tune.rounds=[1, 2]")]
    [InlineData("tune=null")]
    public void AGridInAnOverride_IsRejected(string assignment)
    {
        const string Rest = "algorithm: { name: fedavg }\ntune: { local.momentum: [0, 0.5] }\n";

        var error = Assert.Throws<InputException>(() => Load(Problem + Local + Rest, [assignment]));

        Assert.StartsWith($"--set {assignment}: ", error.Message, StringComparison.Ordinal);
        Assert.Contains("--tune KEY=A,B", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void AServerBasedArm_IsRejectedOnlyWithATopologyOfItsOwn()
    {
        const string Arms = "arms: { a: { algorithm.name: dfedavg, topology.kind: ring }, b: { algorithm.name: fedavg, topology.kind: ring } }";

        Assert.Contains("fedavg uses a server", Assert.Throws<InputException>(() => Load(Problem + Local + Arms, [])).Message);
    }

    [Fact]
    public void AnOptionOfSet_IsAnErrorOnlyIfNoVariedKindHasIt()
    {
        const string File = Problem + Local + "algorithm: { name: fedavg }";
        string[] sets = ["compression.up={kind: top_k, fraction: 0.1}"];

        var arms = Load(File, sets, "compression.up.kind=none,top_k,sign");

        Assert.Equal([null, 0.1, null], arms.Select(arm => arm.Experiment.Compression.Up.Options["fraction"]));
        Assert.Contains("fraction", Assert.Throws<InputException>(() => Load(File, sets, "compression.up.kind=none,sign")).Message);
    }

    [Fact]
    public void ArmsOfOneAlgorithm_AreNamedByTheOptionsInWhichTheyDiffer()
    {
        var arms = Load(Problem + Local, [], "algorithm={name: fedavg},{name: fedprox, mu: 0.01},{name: fedprox, mu: 1}");

        Assert.Equal(["fedavg", "fedprox (mu 0.01)", "fedprox (mu 1)"], arms.Select(arm => arm.Name));
        Assert.Equal(["fedavg", "fedprox-mu-0-01", "fedprox-mu-1"], arms.Select(arm => arm.Experiment.Name));
    }

    [Theory]
    [InlineData(false, "0.04")]
    [InlineData(true, "0.0025")]
    public void ATieWithTheLargestRate_WidensTheGridUpwards(bool isStored, string added)
    {
        const string Key = "local.learning_rate";
        var arm = Load($"{Problem}{Local}algorithm: {{ name: fedavg }}\ntune: {{ {Key}: [0.005, 0.01, 0.02] }}", [])[0];
        var tuning = new TuningResult(arm.Candidates[0].Values, [.. arm.Candidates.Select(one => new TrialResult(one.Values, 0.1))]);

        var widened = GridEdges.Widen(arm with { HasEarlierTuning = isStored }, tuning, Search.KeysOf(arm.Experiment));

        Assert.Equal(added, Assert.Single(widened).Values[Key]);
    }

    [Fact]
    public async Task AnArmThatIsTunedToChanceLevel_GetsNoVerdict()
    {
        var file = _folder.Write("arms.yaml", """
            seed: 11
            rounds: 30
            data: { source: digits, clients: 20, partition: { kind: dirichlet-per-client, alpha: 0.05 } }
            model: { kind: mlp, hidden: [16] }
            local: { steps: 2, batch_size: 8, learning_rate: 0.3 }
            algorithm: { name: fedavg }
            evaluation: { every: 5 }
            arms: { good: {}, stuck: { local.learning_rate: 0.001, tune: { local.momentum: [0, 0.1] } } }
            """);

        var rows = await Catalogue.BuiltIn.StudyAsync([file], seeds: 3, folder: _folder["study"]);

        Assert.Equal("incomparable", rows[1].Verdict);
    }

    private static Entry DrawEntry(Random random, string name)
    {
        var algorithm = random.GetItems(["dfedavg", "dfedsam", "fedavg"], 1)[0];
        var graph = algorithm == "fedavg" ? null : random.GetItems([null, "exponential", "exponential", "isolated"], 1)[0];
        var grid = random.GetItems([null, "null", "{ local.momentum: [0.9] }", "{ local.weight_decay: [0, 0.1] }"], 1)[0];
        return new(name, algorithm, graph, IsDotted: random.Next(2) == 0, grid);
    }

    private static IEnumerable<string> SpellOut(Entry entry, string graph) =>
        from momentum in entry.Grid == "null" ? ["0"] : entry.Grid?.Contains("momentum") == true ? ["0.9"] : new[] { "0", "0.5" }
        from decay in entry.Grid?.Contains("weight_decay") == true ? ["0", "0.1"] : new[] { "0" }
        select $$"""
            {{Problem}}name: {{entry.Name}}
            local: { steps: 2, batch_size: 8, learning_rate: 0.1, momentum: {{momentum}}, weight_decay: {{decay}} }
            algorithm: { name: {{entry.Algorithm}} }
            topology: {{(entry.Algorithm == "fedavg" ? "null" : $"{{ kind: {graph} }}")}}
            """;

    private static string Write(Experiment experiment) => ResolvedExperimentWriter.Write(experiment, path => path);

    private string Resolve(string text) => Write(ExperimentFile.Parse(text, _folder["arms.yaml"]));

    private PlannedArm[] Load(string text, string[] sets, params string[] vary) =>
        new ArmLoader(new([_folder.Write("arms.yaml", text)], sets, [], vary, 1, null), Catalogue.BuiltIn, null, new(1, default)).Load(default);

    private sealed record Entry(string Name, string Algorithm, string? Graph, bool IsDotted, string? Grid)
    {
        public string Write()
        {
            var topology = Graph is null ? "" : IsDotted ? $", topology.kind: {Graph}" : $", topology: {{ kind: {Graph} }}";
            return $"  {Name}: {{ algorithm.name: {Algorithm}{topology}{(Grid is null ? "" : $", tune: {Grid}")} }}\n";
        }
    }
}

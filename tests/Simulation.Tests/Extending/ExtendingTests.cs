using System.Text.RegularExpressions;

namespace Starling.Simulation.Tests.Extending;

/// <summary>The examples of docs/reference/csharp-components.md run as built-in components do, and the pages show the code that is compiled.</summary>
[Slow]
public sealed partial class ExtendingTests : IDisposable
{
    private const string Folder = "tests/Simulation.Tests/Extending";

    private static readonly Catalogue _catalogue = Catalogue.BuiltIn with
    {
        Algorithms = [.. Catalogue.BuiltIn.Algorithms, OwnStart.Entry, LookAhead.Entry, PartialMixing.Entry],
        Compressors = [.. Catalogue.BuiltIn.Compressors, Truncate.Kind],
        Topologies = [.. Catalogue.BuiltIn.Topologies, PathGraph.Kind],
        Participation = [.. Catalogue.BuiltIn.Participation, RoundRobin.Kind],
        Partitions = [.. Catalogue.BuiltIn.Partitions, FileOrderPartition.Kind],
        Sources = [.. Catalogue.BuiltIn.Sources, BlobsSource.Kind],
        Models = [.. Catalogue.BuiltIn.Models, TanhModel.Kind],
        Metrics = [.. Catalogue.BuiltIn.Metrics, WorstRecall.Metric],
    };

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void OwnStart_WithoutOwnModels_IsFedAvg()
    {
        var fedAvg = Run("algorithm.name=fedavg").FinalHash;

        Assert.Equal(fedAvg, Run("algorithm={ name: own_start, own: 0 }").FinalHash);
        Assert.NotEqual(fedAvg, Run("algorithm={ name: own_start, own: 0.5 }").FinalHash);
    }

    [Fact]
    public void LookAhead_OfLengthZero_IsFedAvg()
    {
        var fedAvg = Run("algorithm.name=fedavg").FinalHash;

        Assert.Equal(fedAvg, Run("algorithm={ name: look_ahead, lambda: 0 }").FinalHash);
        Assert.NotEqual(fedAvg, Run("algorithm={ name: look_ahead, lambda: 0.5 }").FinalHash);
    }

    [Fact]
    public void PartialMixing_AllTheWay_IsDFedAvg()
    {
        var dFedAvg = Run("algorithm.name=dfedavg", "topology.kind=ring").FinalHash;

        Assert.Equal(dFedAvg, Run("algorithm={ name: partial_mixing, gamma: 1 }", "topology.kind=ring").FinalHash);
        Assert.NotEqual(dFedAvg, Run("algorithm={ name: partial_mixing, gamma: 0.5 }", "topology.kind=ring").FinalHash);
    }

    [Fact]
    public void Truncate_SendsSoManyBytesOfEachNumber_AndOfFourLosesNothing()
    {
        var (dense, two, four) = (Run(), Run("compression.up={ kind: truncate }"), Run("compression.up={ kind: truncate, bytes: 4 }"));

        Assert.Equal(4 * 2 * Digits.Dim, two.Last!.BytesUp);
        Assert.Equal((dense.FinalHash, dense.Last!.BytesUp), (four.FinalHash, four.Last!.BytesUp));
        Assert.NotEqual(dense.FinalHash, two.FinalHash);
    }

    [Fact]
    public void PathGraph_HasOneEdgeLessThanTheRing() =>
        Assert.Equal(2 * 3 * 4 * Digits.Dim, Run("algorithm.name=dfedavg", "topology.kind=path").Last!.BytesUp);

    [Fact]
    public void RoundRobin_TakesTheClientsInTurn()
    {
        var participation = Load("participation={ kind: round-robin, count: 3 }").Participation;

        Assert.Equal([[0, 1, 2], [0, 1, 3], [0, 2, 3]], Enumerable.Range(1, 3).Select(participation.Participants));
        Assert.Equal(3 * 4 * Digits.Dim, Run("participation={ kind: round-robin, count: 3 }").Last!.BytesUp);
    }

    [Fact]
    public void RoundRobin_NeedsAServer_AsThePageShows()
    {
        const string error = "participation.kind: round-robin needs an algorithm with a server, but dfedavg is decentralised; use full";
        string[] sets = ["participation.kind=round-robin", "algorithm.name=dfedavg", "topology.kind=ring"];

        Assert.EndsWith(error, Assert.Throws<InputException>(() => Parse(sets)).Message);
        Assert.Contains(error, SourceTree.Read("docs/reference/csharp-components.md"));
    }

    [Fact]
    public void FileOrderPartition_CutsTheFile()
    {
        var partition = Load("data.partition.kind=file-order", "data.train_samples=10").Data.Partition;

        Assert.Equal([[0, 1, 2], [3, 4], [5, 6, 7], [8, 9]], Enumerable.Range(0, 4).Select(client => partition.Samples(client).ToArray()));
        Assert.NotEqual(Run().FinalHash, Run("data.partition.kind=file-order").FinalHash);
    }

    [Fact]
    public void BlobsSourceAndTanhModel_TellTheBlobsApart()
    {
        string[] data = ["data={ source: blobs, classes: 3, clients: 4 }", "local.learning_rate=0.3"];

        Assert.InRange(Run([.. data, "model={ kind: tanh, width: 8 }"]).Last!.TestAccuracy!.Value, 0.9, 1);
        Assert.Equal((3 * 8) + (3 * 9), Load([.. data, "model={ kind: tanh, width: 8 }"]).Architecture.Layout.Dim);
    }

    [Fact]
    public void WorstRecall_IsBelowTheMean()
    {
        var values = Run("evaluation.metrics=[worst_recall, recall]").Last!.Extra!;

        Assert.Equal(["recall_macro", "recall_weighted", "worst_recall"], values.Keys);
        Assert.InRange(values["worst_recall"], 0, values["recall_macro"]);
    }

    [Fact]
    public void Page_ShowsTheExamplesAsTheyAreCompiled()
    {
        // ShippedToolTests compiles the code of each page's last section.
        var page = SourceTree.Read("docs/guides/csharp.md").Split("## Use Starling as a library")[0]
            + SourceTree.Read("docs/reference/csharp-components.md").Split("## Namespaces")[0];
        var blocks = Block().Matches(page);
        var examples = Directory.GetFiles(Path.Combine(SourceTree.Root, Folder)).Select(Path.GetFileName).ToHashSet();

        foreach (Match block in blocks)
        {
            var (path, code) = (block.Groups["path"].Value, block.Groups["code"].Value);
            if (examples.Remove(Path.GetFileName(path)))
            {
                var example = SourceTree.Read($"{Folder}/{Path.GetFileName(path)}");
                var place = Path.GetDirectoryName(path)!.Replace("src/", "Starling.").Replace('/', '.');
                Assert.Equal(example.Replace(typeof(ExtendingTests).Namespace!, place), code);
            }
            else
            {
                Assert.Contains(code, SourceTree.Read(path));
            }
        }

        Assert.Equal([$"{nameof(ExtendingTests)}.cs"], examples.Where(name => !page.Contains($"(../../{Folder}/{name})")));
        Assert.Equal(blocks.Count, page.Split("```csharp").Length - 1);
    }

    private RunResult Run(params string[] sets)
    {
        var experiment = Parse([.. sets, "output.directory=" + _folder.Path]);
        return new Simulator(TimeProvider.System).Run(experiment, new Recorder(), CancellationToken.None);
    }

    private static RunSetup Load(params string[] sets) => ExperimentSetup.Load(Parse(sets));

    private static Experiment Parse(string[] sets) => ExperimentFile.Parse(Sample.Text, Sample.Path, ["device=cpu", .. sets], _catalogue);

    // A block of code behind the path of its file.
    [GeneratedRegex(@"`(?<path>(?:src|examples)/[\w/]+\.cs)`[^`\n]*:\n\n```csharp\n(?<code>.*?)```", RegexOptions.Singleline)]
    private static partial Regex Block();
}

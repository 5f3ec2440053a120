using Starling.Experiments.Setup.Data;
using Starling.Simulation.Tests.Experiments.Reading;

namespace Starling.Simulation.Tests.Generated;

/// <summary>Finds by training which features and partitions go by a client's index, to check <see cref="ClientOrder"/>.</summary>
[Slow]
public sealed class IndexReaderTests : IDisposable
{
    private const int Seeds = 24;
    private const double MaxT = 5;
    private const string Devices = "devices={ kind: constant, per_sample: 1ms }";
    private const string Shuffled = "data.order=random";

    // Each of the 12 clients has four samples of one class, and the classes are in ascending order.
    private const string Text =
        """
        rounds: 3
        device: cpu
        parallelism: 1
        data: { source: csv, path: train.csv, test_path: test.csv, clients: 12, partition: { kind: contiguous } }
        model: { kind: linear, bias: false, init: zeros }
        local: { steps: 3, batch_size: full, learning_rate: 0.5 }
        algorithm: { name: fedavg }
        """;

    // These break ties by index, which matters only while losses or times are exactly equal.
    private static readonly string[] _ties =
        ["difficulty", "difficulty-uniform", "power-of-choice", "asynchronous", "timed-asynchronous", "timed-buffer-of-one"];

    // A feature runs with the first of these that is accepted.
    private static readonly string[][] _prerequisites =
    [
        [], [Devices], ["algorithm.weighting=uniform"], ["algorithm={ name: dfedavg }"], ["topology={ kind: ring }"],
        [Devices, "participation={ kind: uniform, count: 4 }"],
    ];

    // The table of features is written for six clients and empty files, and its grace period would admit all updates.
    private static readonly Dictionary<string, string[]> _resized = new()
    {
        ["cyclic"] = ["participation={ kind: cyclic, period: 3, probabilities: [1, 1, 1, 1, 1, 1, 0.3, 0.3, 0.3, 0.3, 0.3, 0.3] }"],
        ["durations"] = ["devices={ kind: durations, seconds: [1, 1, 1, 2, 2, 2, 3, 3, 3, 4, 4, 4] }", "schedule.wait_for=6"],
        ["wait-for"] = ["schedule.wait_for=6"],
        ["replayed"] = ["participation={ kind: trace, path: trace.csv }"],
        ["directed"] = ["topology={ kind: edges, path: cycle.csv, directed: true }"],
    };

    private readonly TempFolder _folder = new();

    public IndexReaderTests()
    {
        _folder.Write("train.csv", Samples.WriteCsv([.. Samples.Train.Take(48).OrderBy(sample => sample.Label)]));
        _folder.Write("test.csv", Samples.WriteCsv(Samples.Test));
        _folder.Write("trace.csv", string.Concat(Enumerable.Repeat("1,1,1,1,0,0,0,0,0,0,0,0\n", 3)));
        _folder.Write("cycle.csv", string.Concat(Enumerable.Range(0, 12).Select(node => $"{node},{(node + 1) % 12}\n")));
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void EveryFeatureThatReadsTheIndex_IsAReader()
    {
        var runnable = Features.Names.Select(name => (Name: name, Sets: Complete(name))).Where(row => row.Sets is not null).ToArray();

        var found = runnable.Where(row => ReadsIndex(row.Sets!)).ToArray();

        Assert.Empty(found.Where(row => !ClientOrder.ListReaders(Parse(row.Sets!)).Any()).Select(row => row.Name).Except(_ties));
        Assert.InRange(runnable.Length, 70, Features.Names.Count);
        Assert.Superset(
            new HashSet<string> { "hierarchy", "ring", "directed", "replayed", "durations", "sign-flip", "wait-for" },
            found.Select(row => row.Name).ToHashSet());
    }

    [Fact]
    public void EveryPartitionThatFollowsTheIndex_IsKnown()
    {
        string[] inUsersOrder = ["contiguous", "file", "column"];
        var options = new Dictionary<string, string>
        {
            ["dirichlet"] = "alpha: 0.1, min_samples: 1",
            ["dirichlet-per-client"] = "alpha: 0.1",
            ["pathological"] = "classes_per_client: 1",
            ["quantity-dirichlet"] = "alpha: 1, min_samples: 1",
            ["quantity-skew"] = "sigma: 1",
            ["feature-noise"] = "sigma: 2",
            ["pool"] = "samples: 4",
        };
        var partitions = Catalogue.BuiltIn.Partitions.Select(kind => kind.Name).Except(inUsersOrder)
            .Select(name => $"data.partition={{ kind: {name}, {options.GetValueOrDefault(name)} }}");

        string[] found = [.. partitions.Where(set => DiffersOverSeeds([set, "hierarchy={ edge_servers: 3, cloud_every: 3 }"]))];

        Assert.All(found, set => Assert.True(ClientOrder.IsDataByIndex(Parse([set])), set));
        Assert.Contains(found, set => set.Contains("pathological", StringComparison.Ordinal));
    }

    private static bool AreEqual(double one, double other) => Math.Abs(one - other) <= 1e-5 * Math.Abs(one);

    // Returns the overrides with which a feature runs on this problem, or null. Those of the data are the other side of the coupling.
    private string[]? Complete(string feature)
    {
        var sets = _resized.GetValueOrDefault(feature) ?? Features.Sets(feature);
        if (sets.Any(set => set.StartsWith("data", StringComparison.Ordinal) || set == "device=cuda"))
            return null;
        return _prerequisites.Select(first => (string[])[.. first, .. sets]).FirstOrDefault(CanRun);
    }

    private bool CanRun(string[] sets)
    {
        try
        {
            return double.IsFinite(Train(sets, seed: 0));
        }
        catch (StarlingException)
        {
            return false;
        }
    }

    private bool ReadsIndex(string[] sets)
    {
        var inOrder = Train(sets, seed: 0);
        if (AreEqual(inOrder, Train([.. sets, Shuffled], seed: 0)))
            return false;
        return AreEqual(inOrder, Train(sets, seed: 1)) || DiffersOverSeeds(sets);
    }

    // A paired t-test between the two orders.
    private bool DiffersOverSeeds(string[] sets)
    {
        double[] differences = [.. Enumerable.Range(0, Seeds).Select(seed => Train(sets, seed) - Train([.. sets, Shuffled], seed))];
        var mean = differences.Average();
        var variance = differences.Sum(difference => (difference - mean) * (difference - mean)) / (Seeds - 1);
        return Math.Abs(mean) > MaxT * Math.Sqrt(variance / Seeds);
    }

    // Returns the final test loss, or the norm of the parameters if a feature has replaced the linear model.
    private double Train(string[] sets, int seed)
    {
        var run = new SteppedRun(ExperimentSetup.Load(Parse([.. sets, $"seed={seed}"])));
        run.Advance(3);
        var model = run.Model;
        if (model.Length != Samples.Classes * Samples.Pixels)
            return SteppedRun.Norm(model);
        return Samples.Test.Average(sample =>
        {
            var logits = Samples.Multiply(model, sample.X);
            return Samples.LogSumExp(logits) - logits[sample.Label];
        });
    }

    private Experiment Parse(string[] sets) => ExperimentFile.Parse(Text, _folder["order.yaml"], sets);
}

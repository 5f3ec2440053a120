using System.Security.Cryptography;
using System.Text;

namespace Starling.Simulation.Tests.Experiments.Setup;

/// <summary>
/// What files of experiments resolved to when they were written: tests/stored/experiment-hashes.csv, whose lines never change. A key that
/// came later, and is not marked so (<see cref="Option.IsLater"/>), changes them. So does a default that has changed without a migration.
/// </summary>
[Integration]
public sealed class ExperimentHashesTests
{
    private static readonly string _list = SourceTree.Path("tests/stored/experiment-hashes.csv");

    // These had the key when their lines were written.
    private static readonly string[] _formerlyUniform =
        ["examples/baselines/fedavg.yaml", "examples/core-algorithms/client-drift.yaml", "examples/core-algorithms/participation.yaml"];

    [Long]
    [Fact]
    public void FilesResolveToTheSameText_ForEver()
    {
        var known = File.ReadLines(_list).Skip(1).Select(line => line.Split(',')).ToDictionary(cells => cells[0], cells => cells[1]);
        var found = Files().ToDictionary(file => file, file => Resolve(file, known.GetValueOrDefault(file)));
        if (Environment.GetEnvironmentVariable("UPDATE_SNAPSHOTS") == "1")
            File.AppendAllLines(_list, found.Where(file => known.TryAdd(file.Key, file.Value)).Select(file => $"{file.Key},{file.Value}"));

        Assert.Empty(known.Where(file => found.GetValueOrDefault(file.Key) != file.Value).Select(file => file.Key));
        Assert.True(found.Count == known.Count, "Files are not in the list: run this test with UPDATE_SNAPSHOTS=1.");
    }

    // Without those whose data must be downloaded.
    private static IEnumerable<string> Files() => SourceTree.ListExamples()
        .Concat(Directory.GetFiles(SourceTree.Path("tests/golden"), "*.yaml", SearchOption.AllDirectories))
        .Select(path => Path.GetRelativePath(SourceTree.Root, path).Replace('\\', '/'))
        .Where(file => file is not ("examples/fashion-mnist.yaml" or "examples/language-model/shakespeare.yaml"))
        .Order(StringComparer.Ordinal);

    // A line may be older than a default. A continued study then keeps the earlier ones, with or without shuffled nodes.
    private static string Resolve(string file, string? known)
    {
        var path = SourceTree.Path(file);
        string[] sets = _formerlyUniform.Contains(file) ? ["algorithm.weighting=uniform"] : [];
        var experiment = ExperimentFile.Load(path, sets) with { Device = "cpu", Parallelism = 2 };
        var earlier = DefaultChange.All
            .Where(change => change.Matters(experiment) && (change.AppliesIfSet || !ExperimentFile.HasKey(path, sets, change.Key)))
            .ToArray();
        var current = Hash([]);
        return current != known && earlier.Length > 0 && (Hash(earlier) == known || Hash([.. earlier.Except([DefaultChange.Placement])]) == known)
            ? known
            : current;

        string Hash(DefaultChange[] kept) =>
            Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(ExperimentSetup.Load(DefaultChange.Keep(experiment, kept)).File.Text)));
    }
}

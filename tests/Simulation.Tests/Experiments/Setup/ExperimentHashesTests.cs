using System.Security.Cryptography;
using System.Text;

namespace Starling.Simulation.Tests.Experiments.Setup;

/// <summary>
/// What files of experiments resolved to when they were written: tests/stored/experiment-hashes.csv, whose lines never change. A key that
/// came later, and is not marked so (<see cref="Option.IsLater"/>), changes them.
/// </summary>
[Integration]
public sealed class ExperimentHashesTests
{
    private static readonly string _list = SourceTree.Path("tests/stored/experiment-hashes.csv");

    [Long]
    [Fact]
    public void FilesResolveToTheSameText_ForEver()
    {
        var known = File.ReadLines(_list).Skip(1).Select(line => line.Split(',')).ToDictionary(cells => cells[0], cells => cells[1]);
        var found = Files().ToDictionary(file => file, Resolved);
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

    private static string Resolved(string file)
    {
        var experiment = ExperimentFile.Load(SourceTree.Path(file)) with { Device = "cpu", Parallelism = 2 };
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(ExperimentSetup.Load(experiment).File.Text)));
    }
}

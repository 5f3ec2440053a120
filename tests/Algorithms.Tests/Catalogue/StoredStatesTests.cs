namespace Starling.Algorithms.Tests.Catalogue;

/// <summary>
/// Checkpoints, servers and clients keep the states of algorithms as the fields of their records, one after another, without names. So a record
/// stays as it was when it was first stored (tests/stored/states.txt, whose lines never change), or rows and checkpoints get a new version.
/// </summary>
public sealed class StoredStatesTests
{
    private static readonly string _list = SourceTree.Path("tests/stored/states.txt");

    [Fact]
    public void StatesOfAlgorithms_StayAsTheyWereStored()
    {
        var known = File.ReadLines(_list).Select(line => line.Split(": ", 2)).ToDictionary(parts => parts[0], parts => parts[1]);
        var found = AlgorithmCatalogue.All.ToDictionary(entry => entry.Name, LayoutOf);
        if (Environment.GetEnvironmentVariable("UPDATE_SNAPSHOTS") == "1")
            File.AppendAllLines(_list, found.Where(entry => known.TryAdd(entry.Key, entry.Value)).Select(entry => $"{entry.Key}: {entry.Value}"));

        Assert.Empty(known.Where(entry => found.GetValueOrDefault(entry.Key) != entry.Value).Select(entry => entry.Key));
        Assert.True(found.Count == known.Count, "Algorithms are not in the list: run this test with UPDATE_SNAPSHOTS=1.");
    }

    private static string LayoutOf(AlgorithmEntry entry) =>
        entry.Create(Hosts.Values(entry), Hosts.Dense(Hosts.Steps(1, 0.1)) with { Problem = new(Vector.Zeros(20), new ParameterLayout().Add("w", 20), 2, Survey.None) })
            .Layout;
}

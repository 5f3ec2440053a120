namespace Starling.Simulation.Tests.Runs;

/// <summary>
/// Runs in the midst of which processes of earlier versions were killed: tests/stored/COMMIT/NAME, with the hashes in which they must end.
/// These files never change.
/// </summary>
public sealed class StoredRunsTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public static TheoryData<string, string> Runs()
    {
        var runs = new TheoryData<string, string>();

        // Some versions have only a study, which EarlierRunsTests verifies.
        var versions = Directory.GetDirectories(SourceTree.Path("tests/stored")).Where(folder => !File.Exists(Path.Combine(folder, "study.zip")));
        foreach (var hashes in versions.Order().Select(folder => Path.Combine(folder, "final-hashes.csv")))
        {
            // These runs have known faults, so their later rounds differ. EarlierRunsTests resumes "slots".
            var sound = File.ReadLines(hashes).Skip(1).Where(line => !line.Contains("/slots/") && !line.StartsWith("feedback,", StringComparison.Ordinal));
            foreach (var cells in sound.Select(line => line.Split(',')))
                runs.Add(Path.GetRelativePath(SourceTree.Root, Path.Combine(Path.GetDirectoryName(hashes)!, cells[0])), cells[1]);
        }

        AddArchive("4f601473", "held-out", "module-loss", "table-auto", "table-bare", "table-gossip");
        AddArchive("7d30e77a", "findings", "gap-markers", "measured-devices", "module-inputs", "node-samples");
        AddArchive("5864ecd0", "float32-metrics", "mixed-metrics", "partial-work", "self-loops", "unequal-sizes");
        AddArchive("d3be95b8", "best-early", "best-late", "landscape", "named-nodes", "node-times", "upload-clients");
        AddArchive("5385dcb8", [.. Directory.GetDirectories(StoredData.Locate("5385dcb8/complete")).Select(Path.GetFileName).Order()!]);
        return runs;

        void AddArchive(string version, params string[] names)
        {
            foreach (var name in names)
            {
                var complete = Directory.GetDirectories(StoredData.Locate($"{version}/complete/{name}")).Single();
                var id = Path.GetFileName(Directory.GetDirectories(StoredData.Locate($"{version}/interrupted/{name}")).Single());
                runs.Add($"tests/stored/{version}/interrupted/{name}/{id}", Manifest.Read($"{complete}/manifest.json").Hashes.Final!);
            }
        }
    }

    public void Dispose() => _folder.Dispose();

    [Integration]
    [Theory]
    [InlineData("fb81eb63")]
    [InlineData("6918131")]
    public void ARunWithAQuantisedDownlink_EndsWithTheCorrection_AndSaysSo(string version)
    {
        var directory = _folder.Copy(StoredData.Locate($"{version}/feedback"), "runs/name/id");

        Simulator.Resume(directory, new Recorder(), CancellationToken.None);

        var manifest = Manifest.Read(Path.Combine(directory, "manifest.json"));
        Assert.Equal("complete", manifest.Status);
        Assert.Contains(manifest.Findings, finding => finding.Text.Contains("the error of qsgd", StringComparison.Ordinal));
    }

    [Fact]
    [Integration]
    public void TheFirstRunOfEachVersion_EndsInItsHash()
    {
        var runs = Runs().Cast<object[]>().Select(row => (Path: (string)row[0], Hash: (string)row[1]));

        Assert.All(runs.DistinctBy(run => run.Path.Split('/', '\\')[2]), run => RunOfAnEarlierVersion_EndsInItsHash(run.Path, run.Hash));
    }

    [Long]
    [Theory]
    [MemberData(nameof(Runs))]
    public void RunOfAnEarlierVersion_EndsInItsHash(string run, string hash)
    {
        var directory = _folder.Copy(StoredData.Locate(run["tests/stored/".Length..]), $"{run}/runs/name/id");
        Assert.Equal(hash, Simulator.Resume(directory, new Recorder(), CancellationToken.None).FinalHash);
    }
}

using System.IO.Compression;

namespace Starling.Simulation.Tests.Runs.Studies.Verification;

public sealed class StudyPackageTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("{}", "study.json", "not a study package")]
    [InlineData("""{ "/etc/run": { "a.npz": "00" } }""", "inputs.json", "points outside of the package")]
    [InlineData("""{ "run": { "../../../a.npz": "00" } }""", "inputs.json", "points outside of the package")]
    [InlineData("[", "inputs.json", "inputs.json is corrupt")]
    public void APackage_ThatIsNone_IsRefused(string content, string name, string expected)
    {
        using (var zip = ZipFile.Open(_folder["study.zip"], ZipArchiveMode.Create))
        {
            foreach (var entry in new[] { name, "study.json" }.Distinct())
            {
                using var text = new StreamWriter(zip.CreateEntry(entry).Open());
                text.Write(content);
            }
        }

        var into = Directory.CreateDirectory(_folder["into"]).FullName;
        Assert.Contains(expected, Assert.Throws<InputException>(() => StudyPackage.Unpack(_folder["study.zip"], into)).Message);
        Assert.Equal(["into", "study.zip"], Directory.GetFileSystemEntries(_folder.Path).Select(Path.GetFileName).Order());
    }

    [Theory]
    [InlineData("sites", "sites/a.csv", "sites.zip")]
    [InlineData("My Data.npz", "My Data.npz", "My-Data.npz")]
    [InlineData("Daten ü.csv", "Daten ü.csv", "2-Daten.csv")]
    public void ALargeInput_IsFoundNextToThePackage_UnderItsOriginalName(string original, string file, string stored)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_folder[file])!);
        _folder.Write(file, "x,label");
        var hash = new ResolvedInput(stored, _folder[original]).Hash();
        Pack($$"""{ "a/1": { "{{stored}}": "{{hash}}" }, "a/2": { "{{stored}}": "{{hash}}" } }""", "{}");

        StudyPackage.Unpack(_folder["study.zip"], _folder["into"]);
        _folder.Write(file, "changed");

        Assert.All(["1", "2"], run => Assert.Equal(hash, FileHashes.Compute(_folder[$"into/a/{run}/inputs/{stored}"]).Sha256));
        Assert.Contains(
            $"{original} is not what the study read", Assert.Throws<InputException>(() => StudyPackage.Unpack(_folder["study.zip"], _folder["again"])).Message);
    }

    [Theory]
    [InlineData("{ \"baseline\": 1 }")]
    [InlineData("""{ "baseline": "a", "seeds": [1], "arms": [null] }""")]
    [InlineData("""{ "baseline": "a", "seeds": [1], "arms": [{ "name": "a", "file": "a.yaml" }] }""")]
    public void ABrokenStudyFile_IsNamedInThePackage(string study)
    {
        Pack("{}", study);

        var message = Assert.Throws<InputException>(() => StudyVerification.Run(_folder["study.zip"], null, null, CancellationToken.None)).Message;

        Assert.StartsWith($"{_folder["study.zip"]}, study.json: not a valid study file", message);
        Assert.DoesNotMatch("starling-study-|Starling\\.|System\\.", message);
    }

    [Fact]
    public void AFileThatWouldLieOutside_IsRefused()
    {
        using (var zip = ZipFile.Open(_folder["study.zip"], ZipArchiveMode.Create))
            zip.CreateEntry("/outside.txt").Open().Dispose();

        var into = Directory.CreateDirectory(_folder["into"]).FullName;
        Assert.Contains("outside of the package", Assert.Throws<InputException>(() => StudyPackage.Unpack(_folder["study.zip"], into)).Message);
    }

    private void Pack(string inputs, string study)
    {
        using var zip = ZipFile.Open(_folder["study.zip"], ZipArchiveMode.Create);
        foreach (var (name, content) in new[] { ("inputs.json", inputs), ("study.json", study) })
        {
            using var text = new StreamWriter(zip.CreateEntry(name).Open());
            text.Write(content);
        }
    }
}

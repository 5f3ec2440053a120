using System.IO.Compression;

namespace Starling.Simulation.Tests.Runs.Studies;

public sealed class StudyPackageTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("{}", "study.json", "not a study package")]
    [InlineData("""{ "/etc/run": { "a.npz": "00" } }""", "inputs.json", "a.npz was too large to include")]
    [InlineData("""{ "run": { "../../../a.npz": "00" } }""", "inputs.json", "was too large to include")]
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

    [Fact]
    public void AFileThatWouldLieOutside_IsRefused()
    {
        using (var zip = ZipFile.Open(_folder["study.zip"], ZipArchiveMode.Create))
            zip.CreateEntry("/outside.txt").Open().Dispose();

        var into = Directory.CreateDirectory(_folder["into"]).FullName;
        Assert.Contains("outside of the package", Assert.Throws<InputException>(() => StudyPackage.Unpack(_folder["study.zip"], into)).Message);
    }
}

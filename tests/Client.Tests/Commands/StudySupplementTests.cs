using System.IO.Compression;
using Starling.Runs.Studies.Supplement;

namespace Starling.Client.Tests.Commands;

public sealed class StudySupplementTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task ARepetition_HasTheSameTable_AlsoAfterAddedSeeds()
    {
        var table = WriteTable(rows: 60);
        string[] files = [WriteArm("fedavg", "rows.csv"), WriteArm("scaffold", "rows.csv")];
        await Captured.RunAsync(["run", .. files, "--seeds", "2", "--out", _folder["study"]]);
        await Captured.RunAsync(["run", .. files, "--seeds", "3", "--out", _folder["study"]]);
        await UnzipAsync();

        File.Copy(table, _folder["review/code/external/1/rows.csv"]);
        var copies = files.Select(file => _folder[$"review/code/external/1/{Path.GetFileName(file)}"]);
        await Captured.RunAsync(["run", .. copies, "--seeds", "3", "--out", _folder["review/repeated"]]);

        Assert.Contains("starling run external/1/fedavg.yaml external/1/scaffold.yaml --seeds 3 --out ../repeated\n", Read("README.txt"));
        Assert.Equal(Read("table.csv"), Read("repeated/table.csv"));
        Assert.Equal(Read("table.txt"), Read("repeated/table.txt"));
    }

    [Fact]
    public async Task APlainComparisonOfStudies_DoesNotReplaceTheAuthorsTable()
    {
        WriteTable(rows: 60);
        foreach (var name in new[] { "fedavg", "scaffold" })
            await Captured.RunAsync("run", WriteArm(name, "rows.csv"), "--seeds", "1", "--out", _folder[name]);
        var table = _folder.Write("table.tex", "edited");

        var (code, _, error) = await Captured.RunAsync("compare", _folder["fedavg"], _folder["scaffold"], "--out", _folder.Path);

        Assert.Equal("edited", File.ReadAllText(table));
        Assert.Equal(ExitCode.BadInput, code);
        Assert.Contains("--out: the comparison would replace", error);
    }

    [Fact]
    public async Task ALargeInput_IsListedWithoutItsDirectory_AndFoundWhereItIsAdded()
    {
        var table = WriteTable(rows: 30_000);
        var hash = Convert.ToHexStringLower(System.Security.Cryptography.SHA256.HashData(File.ReadAllBytes(table)));
        var (_, _, notes) = await Captured.RunAsync(
            "run", WriteArm("fedavg", table), "--set", $"data.path={table}", "--seeds", "1", "--out", _folder["study"]);
        await UnzipAsync();
        File.Move(table, _folder["review/code/external/1/rows.csv"]);

        var (_, verdict, _) = await Captured.RunAsync("verify", _folder["review/study.zip"]);

        Assert.Contains("study.zip leaves out external/1/rows.csv", notes);
        Assert.Contains($"code/external/1/rows.csv\n    SHA-256 {hash}\n", Read("README.txt"));
        Assert.Empty(new PersonalTraces(_folder.Path, "tester").ListEntries(_folder["review/study.zip"]));
        Assert.StartsWith("identical", verdict);
    }

    [Theory]
    [InlineData("/people/a7", "tester", "open('/people/a7/x')", true)]
    [InlineData("/people/a7", "tester", "# by Tester", true)]
    [InlineData("/people/a7", "tester", "b64decode(\"L3Blb3BsZS9hNy94\")", true)]
    [InlineData(@"C:\People\a7", "tester", @"C:\\People\\a7\\x", true)]
    [InlineData("/people/a7", "tester", "attester /people/a77", false)]
    [InlineData("/", "starling", "import starling", false)]
    [InlineData("/", "root", "MNIST(root='a/ b')", false)]
    public void TheReview_NamesTheEntriesThatRevealTheAuthor(string home, string user, string text, bool reveals)
    {
        using (var inner = ZipFile.Open(_folder["inner.zip"], ZipArchiveMode.Create))
            inner.CreateEntryFromFile(_folder.Write("a.py", text), "a.py");
        using (var zip = ZipFile.Open(_folder["study.zip"], ZipArchiveMode.Create))
        {
            zip.CreateEntryFromFile(_folder["inner.zip"], "data/1");
            zip.CreateEntryFromFile(_folder["a.py"], "code/a.py");
        }

        var list = _folder.Write(PackageReview.ListName, "outdated");

        var review = PackageReview.Write(_folder["study.zip"], new(home, user));

        Assert.Equal(reveals, review.Warning?.Contains("code/a.py and 1 more", StringComparison.Ordinal) == true);
        Assert.Equal(reveals ? "code/a.py\ndata/1\n" : null, File.Exists(list) ? File.ReadAllText(list) : null);
    }

    [Theory]
    [InlineData("/people/tester", "work/a.yaml")]
    [InlineData("/people", "external/1/a.yaml")]
    [InlineData("/people/tester/other", "external/1/a.yaml")]
    public void APath_NeverContainsTheHomeDirectory(string working, string expected) =>
        Assert.Equal(expected, new ProjectLayout(working, "/people/tester").Locate("/people/tester/work/a.yaml"));

    private string Read(string name) => File.ReadAllText(_folder[$"review/{name}"]);

    private async Task UnzipAsync()
    {
        await ZipFile.ExtractToDirectoryAsync(_folder["study/study.zip"], _folder["review"]);
        File.Copy(_folder["study/study.zip"], _folder["review/study.zip"]);
    }

    private string WriteTable(int rows) => _folder.Write("rows.csv", "x,y,label\n" + string.Concat(
        Enumerable.Range(0, rows).Select(i => $"{i % 7}.123456789012345,-{i % 11}.123456789012345,{i % 2}\n")));

    private string WriteArm(string algorithm, string path) => _folder.Write($"{algorithm}.yaml", $$"""
        # Written by Tester.
        rounds: 3
        data: { source: csv, path: '{{path}}', clients: 2 }
        model: { kind: linear }
        local: { steps: 2, batch_size: 4, learning_rate: 0.1 }
        algorithm: { name: {{algorithm}} }
        output: { directory: '{{_folder.Path}}' }
        """);
}

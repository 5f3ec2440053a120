using System.IO.Compression;
using System.Runtime.Versioning;

namespace Starling.Client.Tests;

/// <summary>A private table reaches nobody else, and Starling replaces only what it has written.</summary>
[Integration]
[UnsupportedOSPlatform("windows")]
public sealed class PrivateFilesTests : IDisposable
{
    private const string Name = "Patient-0";

    private readonly TempFolder _folder = new();
    private readonly string _experiment;

    public PrivateFilesTests()
    {
        var rows = Enumerable.Range(0, 60).Select(i => $"{Name}{i:00},{20 + (i * 7 % 50)},{(i % 3 == 0 ? "ill" : "well")}\n");
        Write("source/patients.csv", $"name,age,outcome\n{string.Concat(rows)}");
        Write("source/ring.csv", "0,1\n1,2\n2,0\n");
        _experiment = Write("source/patients.yaml", """
            rounds: 2
            data: { source: csv, path: patients.csv, label: outcome, columns: [age], clients: 3, normalise: true }
            model: { kind: linear }
            local: { epochs: 1, batch_size: 16, learning_rate: 0.1 }
            algorithm: { name: dfedavg }
            topology: { kind: edges, path: ring.csv }
            """);
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task APackage_HasTheGraphButNoSamples_AndTellsAReviewerWhatToAskFor()
    {
        await Succeed("run", _experiment, "--seeds", "2", "--out", _folder["study"]);
        var sent = Path.Combine(Directory.CreateDirectory(_folder["reviewer"]).FullName, "study.zip");
        File.Copy(_folder["study/study.zip"], sent);
        await ZipFile.ExtractToDirectoryAsync(sent, _folder["unzipped"]);
        var texts = Array.ConvertAll(Directory.GetFiles(_folder["unzipped"], "*", SearchOption.AllDirectories), File.ReadAllText);

        Assert.DoesNotContain(texts, text => text.Contains(Name));
        Assert.Contains("0,1\n1,2\n2,0\n", texts);
        Assert.Matches(@"Ask the author for them:\s+code/\S*patients.csv", File.ReadAllText(_folder["unzipped/README.txt"]));
        await Succeed("verify", _folder["study/study.zip"]);
        Assert.Contains("leaves out patients.csv; ask its author", (await Captured.RunAsync("verify", sent)).Error);
        File.Copy(_folder["source/patients.csv"], _folder["reviewer/patients.csv"]);
        await Succeed("verify", sent);
    }

    [Fact]
    public async Task ResultsAreRead_WithoutThePrivateInputs()
    {
        await Succeed("run", _experiment, "--out", _folder["run"]);
        await Succeed("run", _experiment, "--set", "local.learning_rate=0.2", "--out", _folder["other"]);
        var other = Path.GetDirectoryName(Directory.GetFiles(_folder["other"], "manifest.json", SearchOption.AllDirectories)[0])!;
        var inputs = Assert.Single(Directory.GetDirectories(_folder["run"], "inputs", SearchOption.AllDirectories));
        var run = Path.GetDirectoryName(inputs)!;
        Directory.Delete(inputs, recursive: true);

        await Succeed("report", run);
        await Succeed("compare", run, other, "--out", _folder["comparison"]);
        Assert.Contains("patients.csv", (await Captured.RunAsync("verify", run)).Error);
    }

    [Theory]
    [InlineData("table.tex")]
    [InlineData("study.zip")]
    [InlineData("not-anonymous.txt")]
    public async Task ANewStudy_ReplacesNoFile(string name)
    {
        var own = Write($"paper/{name}", "mine");

        var (code, _, error) = await Captured.RunAsync("run", _experiment, "--seeds", "2", "--out", _folder["paper"]);

        Assert.Equal(ExitCode.BadInput, code);
        Assert.Contains($"would replace {own}", error);
        Assert.Equal([own], Directory.GetFileSystemEntries(_folder["paper"]));
    }

    [Fact]
    public async Task AComparison_ReplacesOnlyItsOwnTables()
    {
        await Succeed("run", _experiment, "--seeds", "2", "--out", _folder["study"]);
        var own = Write("paper/table.tex", "mine");
        string[] compare = ["compare", _folder["study"], "--out", _folder["paper"]];

        Assert.Contains($"would replace {own}", (await Captured.RunAsync(compare)).Error);
        Assert.Equal("mine", File.ReadAllText(own));
        File.Delete(own);
        await Succeed(compare);
        await Succeed(compare);
    }

    [Theory]
    [InlineData("rounds.csv")]
    [InlineData("timeline.json")]
    public async Task SimulatedTimes_ReplaceOnlyTheirOwnFiles(string name)
    {
        var own = Write($"times/{name}", "mine");
        string[] time =
        [
            "time", _experiment, "--set", "algorithm.name=fedavg", "--set", "topology=null", "--set", "devices={kind: constant, per_sample: 5ms}",
            "--out", _folder["times"],
        ];

        Assert.Contains($"would replace {own}", (await Captured.RunAsync(time)).Error);
        Assert.Equal("mine", File.ReadAllText(own));
        File.Delete(own);
        await Succeed(time);
        await Succeed(time);
    }

    [UnixFact("file modes")]
    public async Task EveryCopyOfATable_IsPrivate_AndAServerKeepsTheUsersFiles()
    {
        string[] planted =
        [
            "publishing/a.tex", "spool/x/a.sum", "inputs/x/inputs/a", "incoming/fetch-1/a", "submitted-code/a", "health", "server.lock",
            "disk-reserve", "experiments/a.yaml", "experiments/mine/a.yaml",
        ];
        Array.ForEach(planted, name => Write($"data/{name}", "mine"));
        var any = new Uri("http://127.0.0.1:0");
        ServerOptions options = new() { Data = _folder["data"], GrpcUrl = any, HttpUrl = any, LogLevel = Microsoft.Extensions.Logging.LogLevel.None };

        await Succeed("run", _experiment, "--out", _folder["local"]);
        await using (var server = await StarlingServer.StartAsync(options))
        {
            using var http = new HttpClient();
            await Succeed("run", _experiment, "--out", _folder["fetched"], "--server", $"{server.GrpcUrl}");
            Assert.StartsWith("Healthy", await http.GetStringAsync(new Uri(server.HttpUrl, "/health")));
        }

        Assert.All(planted, name => Assert.Equal("mine", File.ReadAllText(_folder[$"data/{name}"])));
        Assert.All((string[])["local", "fetched", "data"], place =>
        {
            var files = Directory.GetFiles(_folder[place], "*", SearchOption.AllDirectories);
            var copies = Array.FindAll(files, file => File.ReadAllText(file).Contains(Name));
            Assert.NotEmpty(copies);
            Assert.All(copies, copy => Assert.True(IsPrivate(Path.GetDirectoryName(copy)!), copy));
        });
    }

    private static async Task Succeed(params string[] arguments)
    {
        var (code, output, error) = await Captured.RunAsync(arguments);
        Assert.True(code == ExitCode.Done, output + error);
    }

    private string Write(string name, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_folder[name])!);
        return _folder.Write(name, text);
    }

    private bool IsPrivate(string folder) => folder != _folder.Path
        && ((File.GetUnixFileMode(folder) & (UnixFileMode.GroupExecute | UnixFileMode.OtherExecute)) == 0 || IsPrivate(Path.GetDirectoryName(folder)!));
}

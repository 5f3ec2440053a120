using System.Text.Json.Nodes;

namespace Starling.Client.Tests.Shipping;

/// <summary>A run names the commit from which Starling was built.</summary>
[Integration]
public sealed class CommitTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Slow]
    [Fact]
    public void TheManifest_HasTheVersionAndCommitThatTheToolPrints()
    {
        var version = ShippedTool.Published.Run(_folder.Path, "--version").Output.Trim().Split('+');
        var file = SmallExperiments.Write(_folder, "small", "{ source: digits, clients: 2 }", "{ kind: linear }");

        var run = ShippedTool.Published.Run(_folder.Path, "run", file, "--quiet").Output.Trim();

        var manifest = Manifest.Read(Path.Combine(run, "manifest.json"));
        Assert.Equal((version[0], version.ElementAtOrDefault(1) ?? "unknown"), (manifest.Version, manifest.Commit));
        Assert.Null(manifest.EarlierCommits);
        Assert.Contains(manifest.Commit!, File.ReadAllText(Path.Combine(run, "report.html")), StringComparison.Ordinal);
    }

    [Long]
    [PyTorchFact(OnEveryPython = false)]
    public void TheBuild_FindsTheCommitOfACheckoutAndOfAnArchive_ButNotOfASurroundingRepository()
    {
        Directory.CreateDirectory(_folder["src"]);
        foreach (var name in (string[])[".gitattributes", "src/Commit.targets", "src/commit.txt"])
            File.Copy(SourceTree.Path(name), _folder[name]);
        var head = RunShell("git init -q && git add -A && git -c user.name=a -c user.email=a commit -qm all && git rev-parse HEAD");
        RunShell("mkdir archive copy && git archive HEAD | tar -x -C archive && cp -r src copy");
        _folder.Write("notes.txt", "This file is not part of the engine.");
        // A Docker build on Windows makes every file executable.
        RunShell("chmod +x src/*");

        Assert.Equal(head, FindCommit(""));
        Assert.Equal(head, FindCommit("archive/"));
        Assert.Equal("", FindCommit("copy/"));
        Directory.CreateDirectory(_folder["python/starling"]);
        foreach (var name in (string[])["src/New.cs", "python/starling/new.py", "global.json", "Directory.New.props"])
        {
            _folder.Write(name, "{}");
            Assert.Equal($"{head}-dirty", FindCommit(""));
            File.Delete(_folder[name]);
        }
    }

    // A source wheel is built without the SDK, so its build has the same rule in Python.
    private string FindCommit(string root)
    {
        var output = RunShell(
            $"dotnet msbuild {root}src/Commit.targets -t:FindCommit -p:StarlingRoot=\"$PWD/{root}\" -getProperty:SourceRevisionId,StarlingRoot");
        var commit = (string)JsonNode.Parse(output)!["Properties"]!["SourceRevisionId"]!;
        const string Script = "import identity, pathlib, sys; print(identity.find_commit(pathlib.Path(sys.argv[1])))";
        Assert.Equal(commit, Tool.Run(SourceTree.Path("python/build"), TestPython.Interpreter, "-B", "-c", Script, _folder[root]));
        return commit;
    }

    private string RunShell(string command)
    {
        var (code, output, errors) = ShippedTool.Start("bash", _folder.Path, ["-c", command], ("MSBUILDDISABLENODEREUSE", "1"));
        Assert.True(code == 0, $"{command}\n{output}\n{errors}");
        return output.Trim();
    }
}

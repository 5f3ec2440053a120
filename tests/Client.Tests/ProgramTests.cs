using System.Diagnostics;
using System.Text.RegularExpressions;

namespace Starling.Client.Tests;

/// <summary>Programs with an algorithm of one's own: <c>starling run my.cs experiment.yaml</c>.</summary>
[Slow]
public sealed class ProgramTests : IClassFixture<TempFolder>, IDisposable
{
    // The tests share one directory, so that the template mine.cs is built once. None of them changes it.
    private readonly TempFolder _folder;

    public ProgramTests(TempFolder folder)
    {
        _folder = folder;
        if (!File.Exists(In("mine.cs")))
            Assert.Equal(0, Run("new", "algorithm", "mine.cs").Code);
    }

    [Long]
    [Fact]
    public void NewAlgorithm_RunsIsVerifiedAndChecked()
    {
        var run = Run("run", "mine.cs", "mine.yaml", "--quiet", "--set", "rounds=3");
        var directory = run.Output.Trim();

        Assert.Equal("", run.Errors.Replace("starling: building mine.cs", "", StringComparison.Ordinal).Trim());
        Assert.Equal(File.ReadAllText(In("mine.cs")), File.ReadAllText(Path.Combine(directory, "inputs", "mine.cs")));
        Assert.Contains("\"states\": \"ModelState(Vector X); None()\"", File.ReadAllText(Path.Combine(directory, "manifest.json")), StringComparison.Ordinal);
        Assert.Contains("identical", Run("verify", "mine.cs", directory).Output, StringComparison.Ordinal);
        foreach (var command in (string[])["verify", "resume", "report"])
            Refused(Run(command, directory), $"this run used the plug-in mine.cs; use `starling {command} mine.cs {directory}`");
        Assert.Contains("curves: ", Run("compare", directory).Output, StringComparison.Ordinal);
        Refused(Run("submit", "mine.yaml"), "run `starling submit mine.cs mine.yaml`");
        _folder.Write("other.cs", File.ReadAllText(In("mine.cs")).Replace("\"mine\"", "\"other\"", StringComparison.Ordinal));
        Refused(Run("report", "other.cs", directory), "copy the definitions of mine.cs into other.cs");
        Assert.Contains("Largest norm of an update.", Run("algorithms", "mine.cs", "mine").Output, StringComparison.Ordinal);
        Assert.Equal(0, Run("algorithms", "mine.cs", "--pages", "pages").Code);
        Assert.True(File.Exists(In("pages/algorithms/mine.md")));
        var check = Run("check", "mine.cs");
        Assert.Equal((0, 5), (check.Code, check.Output.Split("passed").Length - 1));
    }

    [Long]
    [Fact]
    public void AStudyWithoutItsPlugIn_SaysWhereThePlugInIs()
    {
        Assert.Equal(0, Run("run", "mine.cs", "mine.yaml", "--set", "rounds=2", "--seeds", "2", "--out", "sent").Code);

        var packed = Run("verify", "sent/study.zip");

        Refused(packed, "Unzip the archive in an empty directory, review code/, and follow README.txt.");
        Assert.Single(packed.Errors.Trim().Split('\n'));
        using var package = System.IO.Compression.ZipFile.OpenRead(In("sent/study.zip"));
        using var code = new StreamReader(package.GetEntry("code/mine.cs")!.Open());
        Assert.Equal(File.ReadAllText(In("mine.cs")), code.ReadToEnd());
        Refused(Run("verify", "sent"), "inputs/mine.cs, and run `starling verify mine.cs sent`.");
        Assert.Equal(0, Run("verify", "mine.cs", "sent/study.zip").Code);
    }

    [Long]
    [Theory]
    [InlineData("direct", "#:property PublishAot=false", false)]
    [InlineData("packaged", "#:package System.IO.Hashing@11.0.1", true)]
    public void APlugIn_HasTheSameLanguageAndGenerators_WithAndWithoutMSBuild(string name, string directive, bool usesMSBuild)
    {
        _folder.Write($"{name} plug-in.cs", $$"""
            {{directive}}
            using System.Text.RegularExpressions;

            #if NET8_0_OR_GREATER && RELEASE && !DEBUG
            Console.Error.WriteLine($"found {Digits.Pattern().Matches("a1b22").Last()}");
            #endif
            return await Starling.StarlingTool.RunAsync(args);

            internal static partial class Digits
            {
                [GeneratedRegex("[0-9]+")]
                public static partial Regex Pattern();
            }
            """);

        var (code, _, errors) = Run("algorithms", $"{name} plug-in.cs");

        Assert.True(code == 0, errors);
        Assert.Contains("found 22", errors, StringComparison.Ordinal);
        Assert.Equal(usesMSBuild, Directory.GetFiles(In("data"), $"program.{name} plug-in.deps.json", SearchOption.AllDirectories).Length > 0);
    }

    [Fact]
    public void ASecondPlugIn_IsRejected() =>
        Refused(Run("run", "mine.cs", "other.py", "mine.yaml"), "other.py: a command takes only one plug-in; put its definitions into mine.cs.");

    // Vector means something else in the file, and starling is the name of the tool's own assembly.
    [Long]
    [Theory]
    [InlineData("my_avg")]
    [InlineData("vector")]
    [InlineData("starling")]
    public void NewAlgorithm_RunsAsItSays_AndIsFedAvgWithoutItsBound(string name)
    {
        var written = Run("new", "algorithm", name);
        var command = written.Output.Trim().Split("Run them with: starling ")[1].Split(' ');

        var (bounded, unbounded) = (Run(command), Run([.. command, "--set", "algorithm.bound=1e9"]));

        Assert.Equal((0, 0), (bounded.Code, unbounded.Code));
        var fedAvg = Run("run", $"{name}.yaml", "--set", "algorithm={ name: fedavg }");
        Assert.Equal(HashIn(fedAvg.Output), HashIn(unbounded.Output));
        Assert.NotEqual(HashIn(fedAvg.Output), HashIn(bounded.Output));
    }

    [Long]
    [Fact]
    public void FedAvgAsOnesOwnFile_GivesItsHash()
    {
        var source = SourceTree.Read("src/Algorithms/Federated/FedAvg.cs").Replace("namespace Starling.Algorithms.Federated;", "", StringComparison.Ordinal);
        var usings = ((string[])["Catalogue", "Contracts", "Federated", "Runtime", "Vectors"]).Select(name => $"using Starling.Algorithms.{name};\n");
        _folder.Write(
            "own.cs", $"using Starling;\n{string.Concat(usings)}\n"
                + "return await StarlingTool.RunAsync(args, c => c with { Algorithms = [.. c.Algorithms, OwnFedAvg.Entry] });\n"
                + source.Replace("FedAvg(", "OwnFedAvg(", StringComparison.Ordinal).Replace("typeof(FedAvg)", "typeof(OwnFedAvg)", StringComparison.Ordinal)
                    .Replace("\"fedavg\"", "\"own_fedavg\"", StringComparison.Ordinal));
        var experiment = Path.Combine(SourceTree.Root, "examples", "quickstart.yaml");

        var own = Run("run", "own.cs", experiment, "--set", "rounds=3", "--set", "algorithm.name=own_fedavg");
        var built = Run("run", experiment, "--set", "rounds=3", "--set", "algorithm.name=fedavg");

        Assert.Equal((0, ""), (own.Code, own.Code == 0 ? "" : own.Errors));
        Assert.Equal(HashIn(built.Output), HashIn(own.Output));
    }

    [Fact]
    public void DataShow_ShowsAPartitionOfOnesOwn()
    {
        _folder.Write(
            "halves.cs", """
                using Starling;
                using Starling.Algorithms.Catalogue;
                using Starling.Training.Partitioning;

                return await StarlingTool.RunAsync(args, c => c with { Partitions = [.. c.Partitions, Halves.Kind] });

                internal static class Halves
                {
                    public static Kind<ClientPartition, Pool> Kind { get; } = new(
                        "halves", "Client 0 has half of the samples.", [],
                        (o, pool) => pool.Deal([.. Enumerable.Range(0, pool.Samples).Select(s => s % 2 * (1 + (s / 2 % (pool.Clients - 1))))]));
                }
                """);
        _folder.Write("small.yaml", CompareTests.Experiment);

        var shown = Run("data", "show", "halves.cs", "small.yaml", "--set", "data.partition.kind=halves");

        Assert.Contains("each with 33 to 100 samples", shown.Output, StringComparison.Ordinal);
        Refused(Run("data", "show", "none.cs", "small.yaml"), "plug-in not found");
    }

    [Long]
    [Fact]
    public void Faults_HaveTheirLineAndWriteNothing()
    {
        var source = File.ReadAllText(In("mine.cs"));

        Refused(Run("run", "mine.cs", "mine.yaml", "--set", "algorithm={ name: mine, bund: 1 }"), "did you mean bound?");
        _folder.Write("typo.cs", source.Replace("down.X.Value", "down.Y.Value", StringComparison.Ordinal));
        Refused(Run("run", "typo.cs", "mine.yaml"), "typo.cs:40: 'ModelMessage' does not contain a definition for 'Y'");
        _folder.Write("later.cs", Regex.Replace(source, @"\(o, settings\) => .*", "(o, settings) => throw new NotImplementedException(\"later\"))"));
        foreach (var command in (string[])["run", "plan"])
            Refused(Run(command, "later.cs", "mine.yaml"), "later.cs:25: NotImplementedException: later");
        _folder.Write("silent.cs", "_ = args.Length;");
        Refused(Run("run", "silent.cs", "mine.yaml"), "the plug-in does not call Starling");
        Refused(Run("run", "none.cs", "mine.yaml"), "plug-in not found");
        Assert.False(Directory.Exists(In("runs")));
    }

    [Long]
    [Fact]
    public async Task AServerAndAClientFromOutside_RunItToTheSameHash()
    {
        WriteClients("all.npz", from: 0, to: 3);
        WriteClients("others.npz", from: 0, to: 2);
        WriteClients("own.npz", from: 2, to: 3, (_, name) => name);
        string[] experiment = ["mine.cs", "mine.yaml", "--set", "rounds=5", "--set", "participation={ kind: full }", "--set"];
        using var server = Start("serve", "mine.cs", "--data", In("server"), "--urls", "http://127.0.0.1:0,http://127.0.0.1:0");
        var address = (await server.StandardOutput.ReadLineAsync().WaitAsync(TimeSpan.FromMinutes(2)))!["gRPC: ".Length..];
        string[] data = ["data={ source: federated-npz, path: all.npz }", "data={ source: federated-npz, path: others.npz, external_clients: 1 }"];

        var simulated = Run(["run", .. experiment, data[0]]);
        Assert.Equal(0, Run(["submit", .. experiment, data[1], "--server", address]).Code);
        var joined = Run("join", "mine.cs", "--server", address, "--client-id", "2", "--data", In("own.npz"), "--state", In("state"));

        Assert.Equal((0, 0), (simulated.Code, joined.Code));
        Assert.Contains(HashIn(simulated.Output)["final hash:".Length..].Trim(), joined.Output + joined.Errors, StringComparison.Ordinal);
    }

    [Long]
    [Fact]
    public void OtherStates_AreRefusedOnResume()
    {
        Run("new", "algorithm", "states");
        var directory = Run("run", "states.cs", "states.yaml", "--quiet", "--set", "rounds=2").Output.Trim();
        var source = File.ReadAllText(In("states.cs"));
        _folder.Write("states.cs", source.Replace("None", "Kept", StringComparison.Ordinal) + "\ninternal sealed record Kept(int Rounds) { public static Kept Value { get; } = new(0); }\n");

        Refused(Run("resume", "states.cs", directory, "--rounds", "3"), "the checkpoint stores ModelState(Vector X); None(), but states.cs now has ModelState(Vector X); Kept(Int32 Rounds);");
        Assert.Equal(0, Run("resume", Path.Combine(directory, "inputs", "states.cs"), directory, "--rounds", "3").Code);
    }

    [Fact]
    public void Check_NamesWhatDependsOnChance()
    {
        var source = File.ReadAllText(In("mine.cs"));
        _folder.Write(
            "bad.cs", source.Replace("    public Vector Model", "    private int _calls;\n\n    public Vector Model", StringComparison.Ordinal)
                .Replace("var delta = y - x;", "var delta = (1 - 0.001 * ++_calls) * (y - x);", StringComparison.Ordinal));

        var check = Run("check", "bad.cs");

        Assert.Equal(1, check.Code);
        Assert.Contains("FAILED A round that is interrupted", check.Output, StringComparison.Ordinal);
        Assert.Contains("FAILED A run that is stopped", check.Output, StringComparison.Ordinal);
        Assert.Contains("passed Results do not depend on the contents of reused memory", check.Output, StringComparison.Ordinal);
    }

    [Fact]
    public void Check_TakesARequiredOption_AndClientsThatAskForLossesAlone()
    {
        var source = File.ReadAllText(In("mine.cs"));
        _folder.Write(
            "losses.cs", source.Replace("\"bound\", 1,", "\"bound\", null,", StringComparison.Ordinal)
                .Replace("sgd.Descend(f, y, batch);", "y.Scale(1 - (0.001 * f.Loss(y, batch)));", StringComparison.Ordinal));

        var check = Run("check", "losses.cs");

        Assert.Equal((0, 5), (check.Code, check.Output.Split("passed").Length - 1));
    }

    public void Dispose() => Directory.CreateDirectory(In("runs")).Delete(recursive: true);

    internal static string HashIn(string output) =>
        output.Split('\n').Single(line => line.StartsWith("final hash:", StringComparison.Ordinal));

    private static void Refused((int Code, string Output, string Errors) result, string why)
    {
        Assert.Contains(why, result.Errors, StringComparison.Ordinal);
        Assert.Equal((2, ""), (result.Code, result.Output));
    }

    // Two classes around two points, which lie elsewhere for each client.
    private void WriteClients(string file, int from, int to, Func<int, string, string>? nameOf = null)
    {
        using var npz = new NpzWriter(In(file));
        for (var client = from; client < to; client++)
        {
            var samples = Enumerable.Range(0, 40).ToArray();
            npz.Add<float>(NameOf(client, "X"), [40, 2], [.. samples.SelectMany(i => (float[])[(i % 2) + (i * 0.01f), client - (i % 7 * 0.1f)])]);
            npz.Add<long>(NameOf(client, "y"), [40], [.. samples.Select(i => (long)(i % 2))]);
        }

        npz.Complete();

        string NameOf(int client, string array) => nameOf?.Invoke(client, array) ?? $"client{client}_{array}";
    }

    private string In(string name) => Path.Combine(_folder.Path, name);

    // In a process of its own: a program is loaded into the process of the tool.
    private (int Code, string Output, string Errors) Run(params string[] command) => TestProcess.Run(DescribeStart(command));

    private TestProcess Start(params string[] command) => TestProcess.Launch(DescribeStart(command));

    private ProcessStartInfo DescribeStart(string[] command) => new("dotnet", [PublishedTool.Assembly, .. command])
    {
        WorkingDirectory = _folder.Path,
        RedirectStandardOutput = true,
        RedirectStandardError = true,
        Environment = { ["XDG_DATA_HOME"] = In("data") },
    };
}

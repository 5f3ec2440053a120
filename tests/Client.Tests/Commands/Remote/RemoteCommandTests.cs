using System.Text.Json.Nodes;

namespace Starling.Client.Tests.Commands.Remote;

[Slow]
public sealed class RemoteCommandTests(ServedFolder served) : IClassFixture<ServedFolder>
{
    private const string Small =
        """
        name: small
        seed: 5
        rounds: 3
        data: { source: digits, clients: 4, train_samples: 200, partition: { kind: iid } }
        model: { kind: linear }
        local: { steps: 2, batch_size: 16, learning_rate: 0.1 }
        algorithm: { name: fedavg }
        """;

    private const string Unknown = "nobody-20260101-000000-00000000";

    [Fact]
    public async Task RunOnAServer_LeavesTheRunDirectoryOfARunHere()
    {
        var (_, here, _) = await Captured.RunAsync("run", File(), "--out", served.In("here"), "--quiet");

        var (code, there, error) = await served.RunAsync("run", File(), "--out", served.In("there"), "--quiet");
        var (verified, text, _) = await Captured.RunAsync("verify", there.Trim());

        Assert.Equal((ExitCode.Done, ""), (code, error));
        Assert.Equal(HashOf(here.Trim()), HashOf(there.Trim()));
        Assert.Equal(States(here.Trim()), States(there.Trim()));
        Assert.Equal(System.IO.File.ReadAllBytes(Path.Combine(here.Trim(), "model.npz")), System.IO.File.ReadAllBytes(Path.Combine(there.Trim(), "model.npz")));
        Assert.StartsWith(served.In("there") + "/small/small-", there);
        Assert.Equal(ExitCode.Done, verified);
        Assert.StartsWith("identical", text);
        Assert.Empty(Directory.GetDirectories(served.In("there"), "*.tmp", SearchOption.AllDirectories));
    }

    [Theory]
    [InlineData("algorithm.name=scaffold")]
    [InlineData("algorithm.name=dfedavg", "--set", "topology={ kind: ring }")]
    public async Task MetricsOfAServer_AreThoseOfARunHere(params string[] sets)
    {
        string[] run = ["run", File(), "--quiet", "--set", "evaluation={ every: 2, metrics: [f1], per_client: true }", "--set", .. sets];
        var (_, here, _) = await Captured.RunAsync([.. run, "--out", served.In("here")]);
        var (_, there, _) = await served.RunAsync([.. run, "--out", served.In("there")]);

        Assert.Equal(Bytes(here), Bytes(there));
        Assert.Equal(Columns(here), Columns(there));

        static byte[] Bytes(string run) => System.IO.File.ReadAllBytes(Path.Combine(run.Trim(), "evaluation.npz"));
        static string[] Columns(string run) =>
            [.. System.IO.File.ReadLines(Path.Combine(run.Trim(), "metrics.csv")).Select(line => string.Join(',', line.Split(',')[12..]))];
    }

    [Fact]
    public async Task AStudyOnAServer_HasTheTableOfOneHere_AndRunsNothingTwice()
    {
        var other = Path.ChangeExtension(File(), ".other.yaml");
        System.IO.File.WriteAllText(other, Small.Replace("fedavg", "scaffold", StringComparison.Ordinal));
        string[] study = ["run", File(), other, "--seeds", "2", "--quiet", "--out"];
        var (_, here, _) = await Captured.RunAsync([.. study, served.In("study-here")]);

        var (code, there, error) = await served.RunAsync([.. study, served.In("study-there")]);
        var again = await served.RunAsync([.. study, served.In("study-there")]);

        Assert.Equal((ExitCode.Done, ""), (code, error));
        Assert.True(again.Code == ExitCode.Done, again.Error);
        foreach (var name in new[] { "table.txt", "runs.csv", "figure.svg" })
            Assert.Equal(System.IO.File.ReadAllText(Path.Combine(here.Trim(), name)), System.IO.File.ReadAllText(Path.Combine(there.Trim(), name)));
        Assert.Equal(4, Directory.GetFiles(there.Trim(), "metrics.csv", SearchOption.AllDirectories).Length);
    }

    [ExportFact]
    public async Task RunOnAServer_HasItsExports()
    {
        string[] exports = ["--set", "output.tensorboard=true", "--set", "output.mlflow=true"];
        var (_, directory, _) = await served.RunAsync(["run", File(), "--out", served.In("exported"), "--quiet", .. exports]);
        ExportReader.Check(directory.Trim(), rounds: 3);
    }

    [Fact]
    public async Task RunOnAServer_StartsWhereARunHereEnded()
    {
        var (_, first, _) = await Captured.RunAsync("run", File(), "--out", served.In("here"), "--quiet");
        string[] command = ["run", File(), "--quiet", "--set", $"model.init={{ run: {first.Trim()} }}", "--out"];

        var (_, here, _) = await Captured.RunAsync([.. command, served.In("here")]);
        var (code, there, error) = await served.RunAsync([.. command, served.In("there")]);

        Assert.Equal((ExitCode.Done, ""), (code, error));
        Assert.NotEqual(HashOf(first.Trim()), HashOf(here.Trim()));
        Assert.Equal(HashOf(here.Trim()), HashOf(there.Trim()));
    }

    [Fact]
    public async Task RunOnAServer_ShowsWhatARunHereShows()
    {
        var (_, here, _) = await Captured.RunAsync("run", File(), "--out", served.In("here"));
        var (_, there, _) = await served.RunAsync("run", File(), "--out", served.In("there"));
        var (_, json, _) = await served.RunAsync("run", File(), "--out", served.In("there"), "--json");

        Assert.Equal(here.Split('\n')[0], there.Split('\n')[0]);
        Assert.Equal(ServerOutput.SplitLines(here).Count(), ServerOutput.SplitLines(there).Count());
        Assert.Equal(here.TrimEnd().Split('\n')[^1], there.TrimEnd().Split('\n')[^1]);
        Assert.Equal(["started", "round", "round", "round", "finished"], Events(json));
    }

    [Fact]
    public async Task SubmitWatchListAndFetch_FollowAnExperiment()
    {
        var (submitted, output, _) = await served.RunAsync("submit", File());
        var id = output.Trim();

        var (watched, rounds, _) = await served.RunAsync("watch", id, "--json");
        var (_, table, _) = await served.RunAsync("list");
        var (_, lines, _) = await served.RunAsync("list", "--json");
        var (fetched, directory, _) = await served.RunAsync("fetch", id, "--out", served.In("fetched"));
        var (again, _, error) = await served.RunAsync("fetch", id, "--out", served.In("fetched"));

        Assert.Equal((ExitCode.Done, ExitCode.Done, ExitCode.Done), (submitted, watched, fetched));
        Assert.Equal(["started", "round", "round", "round", "finished"], Events(rounds));
        Assert.Contains(id, table);
        Assert.Equal("complete", (string)Line(lines, id)["state"]!);
        Assert.Equal((string)Line(lines, id)["final_hash"]!, HashOf(directory.Trim()));
        Assert.Equal(ExitCode.BadInput, again);
        Assert.Contains("already exists", error);
    }

    [Fact]
    public async Task WatchAndList_SayWhoIsMissing()
    {
        var waiting = Small.Replace("clients: 4,", "clients: 3, external_clients: 1,") + "\nfederation: { min_clients: 4, round_deadline_seconds: 300 }";
        var (_, output, _) = await served.RunAsync("submit", served.Write("waiting.yaml", waiting));
        var id = output.Trim();
        var plain = served.Start("watch", id);
        var json = served.Start("watch", id, "--json");

        string lines;
        do
        {
            (_, lines, _) = await served.RunAsync("list", "--json");
        }
        while (!Array.TrueForAll([(string)Line(lines, id)["message"]!, plain.Output, json.Output], text => text.Contains("for client 3")));
        await served.RunAsync("cancel", id);

        Assert.Matches(@"for client 3 \(not connected\) until [-0-9 :]+ UTC at the latest; it needs 4 replies\.", (string)Line(lines, id)["message"]!);
        Assert.Equal((ExitCode.Failed, ExitCode.Failed), (await plain.Code, await json.Code));
        Assert.Contains($"waiting: {(string)Line(lines, id)["message"]!}", plain.Output);
        Assert.Equal(["started", "waiting"], Events(json.Output));
    }

    [Fact]
    public async Task WhatBecameOfLabels_IsToldAsHere()
    {
        served.Write("signs.csv", "x,label\n" + string.Concat(Enumerable.Range(0, 40).Select(i => $"{i / 40.0},{(i % 2 == 0 ? -1 : 1)}\n")));
        var file = served.Write("signs.yaml", Small.Replace("source: digits", "source: csv, path: signs.csv").Replace("train_samples: 200, ", ""));
        var (_, here, _) = await Captured.RunAsync("run", file, "--out", served.In("here"), "--json");

        var (_, there, _) = await served.RunAsync("run", file, "--out", served.In("there"), "--json");

        string Note(string lines) => (string)JsonNode.Parse(lines.Split('\n')[0])!["notes"]![0]!;
        Assert.Contains("-1", Note(here));
        Assert.Equal(Note(here).Replace(served.In("signs.csv"), "inputs/signs.csv"), Note(there));
    }

    [Fact]
    public async Task FilesThatAnExperimentNames_TravelWithIt()
    {
        served.Write("who takes part.csv", "1,0,1,1\n0,1,1,0\n1,1,0,0\n");
        var file = served.Write("traced.yaml", Small + "\nparticipation: { kind: trace, path: who takes part.csv }");
        var (_, here, _) = await Captured.RunAsync("run", file, "--out", served.In("here"), "--quiet");

        var (code, there, _) = await served.RunAsync("run", file, "--out", served.In("there"), "--quiet");

        Assert.Equal(ExitCode.Done, code);
        Assert.Equal(HashOf(here.Trim()), HashOf(there.Trim()));
        Assert.True(System.IO.File.Exists(Path.Combine(there.Trim(), "inputs", "who-takes-part.csv")));
    }

    [Fact]
    public async Task ACancelledExperiment_IsResumed()
    {
        var file = served.Write("long.yaml", Small.Replace("rounds: 3", "rounds: 2000").Replace("name: small", "name: long"));
        var (_, output, _) = await served.RunAsync("submit", file, "--set", "evaluation.every=0");
        var id = output.Trim();

        var (cancelled, text, _) = await served.RunAsync("cancel", id);
        var (watched, _, stopped) = await served.RunAsync("watch", id);
        var (again, _, refused) = await served.RunAsync("cancel", id);
        var (resumed, hash, _) = await served.RunAsync("resume", id, "--quiet");

        Assert.Equal(ExitCode.Done, cancelled);
        Assert.Contains("was cancelled after round", text);
        Assert.Equal(ExitCode.Failed, watched);
        Assert.Contains($"Resume with: starling resume {id}", stopped);
        Assert.Equal(ExitCode.Failed, again);
        Assert.Contains("only a queued or running experiment can be cancelled", refused);
        Assert.Equal(ExitCode.Done, resumed);
        Assert.Matches("^[0-9a-f]{64}\n$", hash);
    }

    [Fact]
    public async Task AFaultThatOnlyTheServerFinds_NamesFileAndLine()
    {
        var file = served.Write("many.yaml", Small.Replace("clients: 4, train_samples: 200", "clients: 5000"));

        var (code, _, error) = await served.RunAsync("submit", file);

        Assert.Equal(ExitCode.BadInput, code);
        Assert.StartsWith($"error: {file}:4: data.clients: cannot partition 1438 training samples across 5000 clients", error);
    }

    [Fact]
    public async Task OfSeveralFilesWithOneBad_NoneIsSubmitted()
    {
        var (_, before, _) = await served.RunAsync("list", "--json");

        var (code, _, error) = await served.RunAsync("submit", File(), "missing.yaml");
        var (_, after, _) = await served.RunAsync("list", "--json");

        Assert.Equal(ExitCode.BadInput, code);
        Assert.StartsWith("error: missing.yaml: cannot be read", error);
        Assert.Equal(before.Split('\n').Length, after.Split('\n').Length);
    }

    [Theory]
    [InlineData("submit")]
    [InlineData("run", "--quiet")]
    public async Task OfSeveralFiles_ThatOnlyTheServerFindsWrong_NoneIsTaken(string command, params string[] more)
    {
        var one = served.Write("one.yaml", Small.Replace("clients: 4, train_samples: 200", "clients: 5000"));
        var other = served.Write("other.yaml", Small.Replace("clients: 4, train_samples: 200", "clients: 6000"));
        var (_, before, _) = await served.RunAsync("list", "--json");

        var (code, output, error) = await served.RunAsync([command, File(), one, other, .. more]);
        var (_, after, _) = await served.RunAsync("list", "--json");

        Assert.Equal((ExitCode.BadInput, ""), (code, output));
        Assert.Contains($"{one}:4: data.clients: cannot partition 1438 training samples across 5000 clients", error);
        Assert.Contains($"{other}:4: data.clients: cannot partition 1438 training samples across 6000 clients", error);
        Assert.Equal(before.Split('\n').Length, after.Split('\n').Length);
    }

    [Fact]
    public async Task SeveralFiles_AreSubmittedAndWatched()
    {
        served.Write("two.csv", "x,label\n" + string.Concat(Enumerable.Range(0, 40).Select(i => $"{i / 40.0},{i % 2}\n")));
        var other = served.Write("two.yaml", Small.Replace("source: digits", "source: csv, path: two.csv").Replace("train_samples: 200, ", ""));

        var (code, output, error) = await served.RunAsync("submit", File(), other, File(), "--watch", "--json");

        Assert.Equal((ExitCode.Done, ""), (code, error));
        var events = Events(output).ToArray();
        Assert.Equal(["submitted", "submitted", "submitted", "started"], events[..4]);
        Assert.Equal(3, events.Count(name => name == "finished"));
    }

    [Fact]
    public async Task ADivergedExperiment_EndsAsARunHere()
    {
        var (code, _, error) = await served.RunAsync("run", File(), "--set", "local.learning_rate=1e20", "--set", "model={ kind: mlp, hidden: [8] }");

        Assert.Equal(ExitCode.Diverged, code);
        Assert.Matches("error: Diverged: the (loss|message) of client [0-3], round 1", error);
    }

    [Theory]
    [InlineData("watch")]
    [InlineData("cancel")]
    [InlineData("fetch")]
    [InlineData("resume")]
    public async Task AnUnknownExperiment_IsBadInput(string command)
    {
        var (code, _, error) = await served.RunAsync(command, Unknown);

        Assert.Equal(ExitCode.BadInput, code);
        Assert.Equal($"error: There is no experiment {Unknown}; run `starling list` to see all experiments.\n", error);
    }

    [Theory]
    [InlineData("http://127.0.0.1:1", ExitCode.Unreachable, "the server cannot be reached")]
    [InlineData("127.0.0.1:5080", ExitCode.BadInput, "is not a server address")]
    [InlineData("http://127.0.0.1:5080/api", ExitCode.BadInput, "is not a server address")]
    public async Task AServerThatIsNotThere_IsNamed(string url, int expected, string why)
    {
        var (code, _, error) = await Captured.RunAsync("list", "--server", url);

        Assert.Equal(expected, code);
        Assert.Contains(url, error);
        Assert.Contains(why, error);
    }

    private static IEnumerable<string> Events(string json) => ServerOutput.SplitLines(json).Select(line => (string)JsonNode.Parse(line)!["event"]!);

    private static JsonNode Line(string json, string id) =>
        json.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => JsonNode.Parse(line)!).Single(line => (string)line["id"]! == id);

    private static string? HashOf(string directory) => Manifest.Read(Path.Combine(directory, "manifest.json")).Hashes.Final;

    private static IEnumerable<string> States(string directory) => MetricsCsv.Read(Path.Combine(directory, "metrics.csv")).Select(round => round.StateHash);

    private string File() => served.Write("small.yaml", Small);
}

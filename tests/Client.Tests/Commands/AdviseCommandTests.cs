using System.Text;
using System.Text.Json.Nodes;

namespace Starling.Client.Tests.Commands;

[Slow]
public sealed class AdviseCommandTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly string _file;

    public AdviseCommandTests() => _file = _folder.Write(
        "train.yaml",
        """
        rounds: 10
        parallelism: 1
        data: { source: digits, train_samples: 320, clients: 4 }
        model: { kind: linear }
        local: { steps: 16, batch_size: 16, learning_rate: 0.2 }
        algorithm: { name: diloco }
        devices: { kind: constant, per_sample: 100us }
        """);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task TheRecordedTable_IsMetToTheNanosecond_AlsoByTheClockOfTheAdvisedFile()
    {
        var golden = SourceTree.Path("tests/golden/a1-advice");
        var advice = await JsonAsync("advise", $"{golden}/experiment.yaml", "--links", $"{golden}/links.csv", "--out", _folder["advice"]);

        foreach (var (name, expected) in JsonNode.Parse(File.ReadAllText($"{golden}/expected.json"))!.AsObject())
            Assert.True(JsonNode.DeepEquals(expected, advice[name]), $"{name}: {advice[name]}");
        Assert.Equal((long)advice["patterns"]!["server 7"]!["128"]![1]!, await TimeAsync("rounds=12"));
    }

    [Long]
    [Fact]
    public async Task NoRunOfTheGrid_IsEarlierThanTheAdvice_AndOtherLinksNeedNoTraining()
    {
        string[] patterns = ["ring", "halving", .. Enumerable.Range(0, 4).Select(root => $"star, root: {root}")];
        var trained = new HashSet<string>();
        for (var seed = 0; seed < 20; seed++)
        {
            var rows = (await AdviseAsync("--links", Links(seed), "--steps", "2,16", "--target-loss", "1"))["trained"]!.AsArray();
            var best = await TimeAsync();
            Assert.Equal(rows.Min(row => (long?)row!["nanoseconds"]), best);
            foreach (var (row, pattern) in rows.Take(2).SelectMany(row => patterns.Select(pattern => (row!, pattern))))
            {
                Assert.InRange(best, 1, await TimeAsync(
                    $"rounds={row["rounds"]}", $"local.steps={row["steps"]}", "evaluation={}", "schedule={}",
                    $"network={{ kind: edges, path: {_folder["links.csv"]}, all_reduce: {pattern} }}"));
            }

            trained.Add(File.ReadAllText(Directory.GetFiles(_folder["advice/steps-2"], "metrics.csv", SearchOption.AllDirectories).Single()));
        }

        Assert.Single(trained);
    }

    [Fact]
    public async Task TheAdvisedFile_EndsAtTheTarget_AndALowerOneGoesOnWithTheRuns()
    {
        foreach (var target in (double[])[1.5, 0.6, 1.2])
        {
            await AdviseAsync("--links", Links(1), "--steps", "4", "--target-loss", $"{target}");
            var (_, run, _) = await Captured.RunAsync("run", _folder["advice/best.yaml"], "--quiet");
            var rounds = MetricsCsv.Read(Path.Combine(run.Trim(), "metrics.csv"));
            Assert.Equal(rounds[^1], rounds.First(round => round.TestLoss <= target));
        }

        Assert.Single(Directory.GetDirectories(_folder["advice/steps-4"]));
    }

    [Fact]
    public async Task ATargetThatNobodyReaches_IsSaid_AndLeavesNoAdviceForOtherLinks()
    {
        await AdviseAsync("--links", Links(2), "--steps", "16");
        Assert.True(File.Exists(_folder["advice/best.yaml"]));
        var (code, text, error) = await RunAsync("--links", Links(1), "--steps", "16", "--target-loss", "0");
        Assert.Equal(ExitCode.Failed, code);
        Assert.Contains("only 0.", text);
        Assert.Contains("No run reached a loss of 0", error);
        Assert.False(File.Exists(_folder["advice/best.yaml"]));
    }

    // Not so through a server: who comes earlier may take the turn of a slower client at its link.
    [Fact]
    public async Task FasterLinks_AreNeverLater()
    {
        for (var seed = 0; seed < 20; seed++)
        {
            var before = await EndAsync(Links(seed));
            Assert.InRange(await EndAsync(Links(seed, faster: 2)), 1, before);
            Assert.InRange(await EndAsync(Links(seed, nearer: 2)), 1, before);
        }

        async Task<long> EndAsync(string links) =>
            (await AdviseAsync("--links", links, "--steps", "8"))["patterns"]!.AsObject()
                .Where(pattern => pattern.Key is "ring" or "halving").Min(pattern => (long)pattern.Value!["8"]![1]!);
    }

    // 640 numbers: a quarter takes 1 ms, a step 1.6 ms.
    [Fact]
    public async Task OnTheEqualLinksOfTheFile_TheClosedFormsHold()
    {
        var patterns = (await AdviseAsync(
            "--steps", "1", "--set", "model.bias=false", "--set",
            "network={ kind: constant, up: 5120kbit, down: 5120kbit, latency: 2ms, all_reduce: ring, sites: [{ clients: 4, up: 1bit, down: 1bit }] }"))["patterns"]!;
        Assert.Equal(12 * 19_600_000, (long)patterns["ring"]!["1"]![1]!);
        Assert.Equal(12 * 19_600_000, (long)patterns["hierarchical"]!["1"]![1]!);
        Assert.Equal(12 * 15_600_000, (long)patterns["halving"]!["1"]![1]!);
    }

    [Fact]
    public async Task ReportsOfIperf_BecomeATableOfLinks()
    {
        _folder.Write("1.json", Report("a", "b", 1e8, 500));
        _folder.Write("2.JSON", Report("a", "b", 2e8, 0, ", \"test_start\": { \"reverse\": 1 }"));
        File.WriteAllText(_folder["3.json"], Report("c", "a", 3e8, 9000), Encoding.Unicode);
        _folder.Write("4.json", Report("b", "c", 4e8, 30));
        _folder.Write("5.json", Report("b", "c", 5e8, 0, ", \"accepted_connection\": {}"));

        var advice = await AdviseAsync("--links", _folder.Path, "--set", "data.clients=3");

        Assert.Equal(
            ["0,1,100000000,0.00025", "0,2,300000000,0.0045", "1,0,200000000,0.00025", "1,2,400000000,0.000015", "2,0,300000000,0.0045", "2,1,500000000,0.000015"],
            File.ReadLines(_folder["advice/links.csv"]).Skip(1));
        Assert.Equal(
            ["Clients: 0 is a, 1 is b, 2 is c.", "These directions were not measured, so the reverse direction is used: a → c."], advice["notes"]!.AsArray().GetValues<string>());
    }

    [Theory]
    [InlineData("from;to;bits_per_second;latency_s\n0;1;1000;0,1\n", "there is no measurement between 0 and 2, 0 and 3")]
    [InlineData("{ \"error\": \"unable to connect\" }", "iperf3 failed (unable to connect)")]
    [InlineData("{ \"start\": { \"test_start\": { \"protocol\": \"UDP\" } } }", "not a TCP test")]
    [InlineData("{ \"start\": [] }", "local_host is missing")]
    [InlineData("{}\n{}", "line 2: this is not a single JSON report")]
    public async Task LinksThatAreNotKnown_AreRefused(string text, string message) =>
        await WhatCannotBeAdvised_IsRefused(message, "--links", _folder.Write("measured", text));

    [Theory]
    [InlineData("network: missing")]
    [InlineData("advise supports only algorithms that sum one vector", "--set", "algorithm.name=scaffold")]
    [InlineData("schedule: advise starts from synchronous all-reduce rounds", "--set", "schedule.wait_for=2")]
    [InlineData("set local.steps instead", "--set", "local={ epochs: 1, batch_size: 8, learning_rate: 0.1 }")]
    [InlineData("--steps: '0' is not", "--steps", "4,0")]
    public async Task WhatCannotBeAdvised_IsRefused(string message, params string[] options)
    {
        var (code, _, error) = await RunAsync(options);
        Assert.Contains(message, error);
        Assert.Equal(ExitCode.BadInput, code);
        Assert.False(Directory.Exists(_folder["advice"]));
    }

    private static string Report(string local, string remote, double rate, int trip, string more = "") =>
        $$"""
        { "start": { "connected": [{ "local_host": "{{local}}", "remote_host": "{{remote}}" }]{{more}} },
          "end": { "streams": [{ "sender": { "min_rtt": {{trip}} } }], "sum_received": { "bits_per_second": {{rate}} } } }
        """;

    private static async Task<JsonNode> JsonAsync(params string[] command)
    {
        var (code, text, error) = await Captured.RunAsync([.. command, "--json"]);
        Assert.True(code == ExitCode.Done, error);
        return JsonNode.Parse(text)!;
    }

    private string Links(int seed, int faster = 1, int nearer = 1)
    {
        var random = new Random(seed);
        return _folder.Write("links.csv", "from,to,bits_per_second,latency_s\n" + string.Concat(
            from a in Enumerable.Range(0, 4)
            from b in Enumerable.Range(0, 4)
            where a != b
            select $"{a},{b},{random.Next(1, 50) * 100_000 * faster},{random.Next(1, 20) / 1000m / (a == 0 ? nearer : 1)}\n"));
    }

    private Task<(int Code, string Output, string Error)> RunAsync(params string[] options) =>
        Captured.RunAsync(["advise", _file, "--out", _folder["advice"], .. options]);

    private Task<JsonNode> AdviseAsync(params string[] options) => JsonAsync(["advise", _file, "--out", _folder["advice"], .. options]);

    private async Task<long> TimeAsync(params string[] sets) => (long)(1_000_000_000
        * (decimal)(await JsonAsync(["time", _folder["advice/best.yaml"], .. sets.SelectMany(set => (string[])["--set", set])]))["seconds"]!);
}

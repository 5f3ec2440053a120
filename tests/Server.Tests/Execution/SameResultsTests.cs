using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Starling.Server.Tests.Execution;

/// <summary>Every executor gives the results of one process.</summary>
[Slow]
public sealed class SameResultsTests(SharedSilo shared) : IClassFixture<SharedSilo>, IDisposable
{
    // These contain wall times or the output directory.
    private static readonly string[] _notCompared = ["metrics.csv", "manifest.json", "report.html", "curves.svg", "experiment.yaml"];
    private const string Timed =
        """
        seed: 11
        rounds: 10
        data: { source: digits, clients: 6, partition: { kind: dirichlet, alpha: 0.5 } }
        model: { kind: linear }
        local: { steps: 2, batch_size: 16, learning_rate: 0.05 }
        participation: { kind: uniform, count: 3 }
        devices: { kind: log-normal, per_sample: 1ms, sigma: 1 }

        """;

    private static readonly string[] _topologies =
    [
        Timed + "name: edge-servers\nalgorithm: { name: fedavg }\nhierarchy: { edge_servers: [1, 3, 2], cloud_every: 3 }",
        Timed + "name: push\nalgorithm: { name: sgp }\ntopology: { kind: exponential }\navailability: { kind: on-off, on: 200ms, off: 200ms }",
    ];

    private readonly TempFolder _folder = new();

    public static TheoryData<string> Experiments => [.. StateReadingExperiments.Names];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [MemberData(nameof(Experiments))]
    public async Task AServer_WritesTheFilesOfOneProcess(string name)
    {
        var yaml = Named(name, rounds: 7);

        var id = await shared.Silo.Begin(yaml);

        await AssertSameFiles(shared.Silo, id, yaml);
    }

    [Fact]
    public async Task OortWithStragglers_HasTheFilesOfOneProcess()
    {
        var yaml = Named("oort", rounds: 7) + "\nschedule: { over_selection: 1.5, wait_for: 2 }\navailability: { kind: on-off, on: 3s, off: 1s }";

        await AssertSameFiles(shared.Silo, await shared.Silo.Begin(yaml), yaml);
    }

    [Fact]
    public async Task NodeSamples_GiveTheFilesOfOneProcess()
    {
        var yaml = Digits.Of("dfedsam", rounds: 7, "evaluation: { node_samples: 20 }");

        await AssertSameFiles(shared.Silo, await shared.Silo.Begin(yaml), yaml);
    }

    [Fact]
    public async Task APlacementAndResultsPerNode_GiveTheFilesOfOneProcess()
    {
        var yaml = Digits.Of("dfedsam", rounds: 7, "evaluation: { per_node: true, metrics: [gradient_dissimilarity] }")
            .Replace("kind: ring", "kind: grid, placement: mixed", StringComparison.Ordinal);

        Assert.Contains("placement", yaml, StringComparison.Ordinal);
        await AssertSameFiles(shared.Silo, await shared.Silo.Begin(yaml), yaml);
    }

    [Fact]
    public async Task NewTopologies_HaveTheFilesOfOneProcess_AcrossARestart()
    {
        var (log, ids) = (new CallLog { Drops = call => call.Result?.At.Round > 5 }, new List<string>());
        await using (var silo = await TestSilo.Start(_folder["server"], ClientGrains(log)))
        {
            foreach (var yaml in _topologies)
            {
                ids.Add(await silo.Begin(yaml));
                Assert.InRange(await silo.Reach(ids[^1], 4), 4, 5);
            }
        }

        await using var again = await TestSilo.Start(_folder["server"]);

        foreach (var (id, yaml) in ids.Zip(_topologies))
            await AssertSameFiles(again, id, yaml);
    }

    // A silo runs four experiments at a time.
    [Theory]
    [InlineData(0)]
    [InlineData(4)]
    [InlineData(7)]
    public async Task AServerThatRestarts_WritesTheFilesOfOneProcess(int first)
    {
        string[] files = [.. StateReadingExperiments.Of(rounds: 40).Skip(first).Take(first == 4 ? 3 : 4)];
        var log = new CallLog();
        var ids = new List<string>();
        await using (var silo = await TestSilo.Start(_folder["server"], ClientGrains(log)))
        {
            log.Drops = call => call.Result?.At.Round > 20;
            foreach (var yaml in files)
            {
                ids.Add(await silo.Begin(yaml));
                Assert.InRange(await silo.Reach(ids[^1], 10), 10, 39);
            }
        }

        await using var again = await TestSilo.Start(_folder["server"]);

        foreach (var (id, yaml) in ids.Zip(files))
            await AssertSameFiles(again, id, yaml);
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, true)]
    [InlineData(2, false)]
    public async Task TheCoreAlgorithms_HaveOneHash_WithClientGrainsAndOnTwoSilos(int silos, bool clientGrains)
    {
        var (log, files) = (new CallLog(), SixExperiments.Of(rounds: 8).Concat(StateReadingExperiments.Of(rounds: 8)).ToArray());
        await using var one = await TestSilo.Start(_folder["one"], ClientGrains(log, clientGrains));
        await using var other = silos == 1 ? null : await one.StartAnother(_folder["other"], ClientGrains(log, clientGrains));
        if (other is not null)
            await one.Meet(other);

        foreach (var yaml in files)
            await AssertSameFiles(one, await one.Begin(yaml), yaml);

        var clients = log.Calls.Where(call => call.Order is not null && call.Key.StartsWith("econtrol", StringComparison.Ordinal));
        Assert.Equal(clientGrains ? 6 : 0, clients.Select(call => call.Key).Distinct().Count());
        Assert.Equal(!clientGrains, log.Calls.Any(call => call.Grain is IAssignmentGrain));
    }

    [Fact]
    public async Task AnOutputOfAnotherAttempt_IsNotPublished_ButComputedAgain()
    {
        var (log, yaml) = (new CallLog(), Named("outputs", rounds: 6));
        await using var silo = await TestSilo.Start(_folder["server"], ClientGrains(log));
        var replaced = 0;
        log.Before = call =>
        {
            if (call.Order?.At is { Round: 6 } at && Interlocked.Exchange(ref replaced, 1) == 0)
                silo.Store.SetOutput(at.Experiment, 0, round: 2, silo.Store.Output(at.Experiment, 0, round: 3).Bytes);
            return Task.CompletedTask;
        };

        await AssertSameFiles(silo, await silo.Begin(yaml), yaml);

        Assert.Equal(2 * 4, log.Calls.Count(call => call.Order?.At.Round == 2));
    }

    private static string Named(string name, int rounds) =>
        StateReadingExperiments.Names.Zip(StateReadingExperiments.Of(rounds)).Single(one => one.First == name).Second;

    private static Action<ISiloBuilder> ClientGrains(CallLog log, bool areUsed = true) => silo =>
        silo.Services.AddSingleton(new ExecutionOptions(areUsed)).AddSingleton<IIncomingGrainCallFilter>(log);

    private async Task AssertSameFiles(TestSilo silo, string id, string yaml)
    {
        var experiment = ExperimentFile.Parse(yaml, "test.yaml");
        var local = (experiment with { Output = experiment.Output with { Directory = _folder["runs"] } }).Run();
        var status = await silo.End(id);
        Assert.True(status.Phase == ExperimentPhase.Complete, $"{id}: {status}");
        Assert.Equal((id, local.FinalHash), (id, status.FinalHash));

        var stored = silo.Store.RunFiles(id)!;
        Assert.Equal(
            Directory.GetFiles(local.Folder).Select(Path.GetFileName).Where(name => !name!.StartsWith('.')).Order(StringComparer.Ordinal),
            stored.Select(file => file.Name));
        Assert.All(stored.Where(file => !_notCompared.Contains(file.Name)), file => Assert.Equal(
            (id, file.Name, Convert.ToHexStringLower(System.Security.Cryptography.SHA256.HashData(File.ReadAllBytes(Path.Combine(local.Folder, file.Name))))),
            (id, file.Name, file.Sha256)));
        Assert.Equal(local.Rounds.Select(Row), local.Rounds.Select(record => Row(silo.Store.Commit(id, record.Round)!.Record)));
        CompletedRecords.Clean(silo.Store.Records, id, status);
        Assert.Empty(silo.Store.Records.Rounds(id, Table.Output));

        static string Row(RoundRecord record) =>
            $"{record.StateHash} {record.TrainLoss} {record.TestAccuracy} {record.SimulatedSeconds} {record.BytesUp} {record.BytesDown} "
            + string.Join(' ', (record.Extra ?? new Dictionary<string, double>()).OrderBy(value => value.Key));
    }
}

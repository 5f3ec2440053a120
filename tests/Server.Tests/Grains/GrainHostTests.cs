using Xunit;

namespace Starling.Server.Tests.Grains;

[Integration]
public sealed class GrainHostTests(SharedSilo shared) : IClassFixture<SharedSilo>, IDisposable
{
    private readonly TempFolder _folder = new();

    public static TheoryData<string> Algorithms => Digits.Algorithms;

    public void Dispose() => _folder.Dispose();

    [Long]
    [Theory]
    [ClassData(typeof(CoreAlgorithms))]
    public Task ACoreAlgorithm_GivesTheHashesOfTheSimulator(string algorithm) => AnExperiment_GivesTheHashesOfTheSimulator(algorithm);

    [Slow]
    [Theory]
    [MemberData(nameof(Algorithms))]
    public async Task AnExperiment_GivesTheHashesOfTheSimulator(string algorithm)
    {
        var yaml = Digits.Of(algorithm);
        var expected = Digits.InProcess(yaml);
        var silo = shared.Silo;

        var id = await silo.Begin(yaml);
        var status = await silo.End(id);

        Assert.Equal(ExperimentPhase.Complete, status.Phase);
        Assert.Equal(expected.FinalHash, status.FinalHash);
        var records = Enumerable.Range(1, expected.Records.Length).Select(round => silo.Store.Commit(id, round)!.Record).ToArray();
        Assert.Equal(expected.StateHashes, records.Select(r => r.StateHash));
        Assert.Equal(expected.Records.Select(r => (r.TrainLoss, r.TestAccuracy, r.BytesUp, r.BytesDown)), records.Select(r => (r.TrainLoss, r.TestAccuracy, r.BytesUp, r.BytesDown)));
    }

    [Fact]
    public async Task AModelThatWalks_EndsInTheHashOfTheSimulator()
    {
        var yaml = Digits.Of("fedavg").Replace("{ kind: uniform, count: 4 }", "{ kind: walk, repulsion: 3 }\ntopology: { kind: ring }");
        var expected = Digits.InProcess(yaml);
        var silo = shared.Silo;

        Assert.Equal(expected.FinalHash, (await silo.End(await silo.Begin(yaml))).FinalHash);
        Assert.All(expected.Records, record => Assert.Equal(1, record.Participants));
    }

    [Slow]
    [Theory]
    [InlineData("fedprox", "aggregation: { kind: centred_clipping, radius: 0.5 }", "attack: { kind: noise, count: 2, sigma: 0.1 }")]
    [InlineData("fedadam", "aggregation: { kind: median, bucketing: 2 }", "attack: { kind: alie, count: 1, z: 1 }", "participation: { kind: full }")]
    [InlineData("dfedavg", "aggregation: { kind: trimmed_mean, trim: 0.4 }", "attack: { kind: label_flip, count: 1 }")]
    [InlineData("fedavg", "evaluation: { personalised: true, client_test_fraction: 0.2, fine_tune: { steps: 2, learning_rate: 0.1 } }")]
    [InlineData("fedavg", "local: { steps: 2, batch_size: 16, learning_rate: 0.05, privacy: { kind: dicesgd, clip: 1, error_clip: 1, noise_multiplier: 0.1, accounting: none } }")]
    [InlineData("fedavg", "local: { steps: 2, batch_size: 16, learning_rate: 0.05, optimizer: { kind: adam, keep_state: true } }")]
    [InlineData(
        "dfedsam", "local: { steps: 1, batch_size: 16, learning_rate: 0.05, optimizer: { kind: adam, keep_state: true } }",
        "participation: { kind: uniform, count: 4 }")]
    [InlineData("fedavg", "data: { source: digits, clients: 6, normalise: true, augment: { flip: true, crop: 1 } }")]
    [InlineData(
        "fedavg", "local: { steps: 2, batch_size: 16, learning_rate: 0.05, adversarial: { radius: 0.1, steps: 2, random_start: true } }",
        "evaluation: { adversarial: { radius: 0.1 } }")]
    public async Task WhatIsDoneWithUpdatesAndGradients_IsTheSameOnASilo(string algorithm, params string[] sections)
    {
        var others = Digits.Of(algorithm).Split('\n').Where(line => sections.All(section => Key(section) != Key(line)));
        var yaml = string.Join('\n', others.Concat(sections));
        var expected = Digits.InProcess(yaml);
        var silo = shared.Silo;

        var id = await silo.Begin(yaml);
        var status = await silo.End(id);

        Assert.Equal((ExperimentPhase.Complete, expected.FinalHash), (status.Phase, status.FinalHash));
        Assert.All(expected.Records, record => Assert.Equal(
            record.Extra?.OrderBy(value => value.Key), silo.Store.Commit(id, record.Round)!.Record.Extra?.OrderBy(value => value.Key)));

        static string Key(string line) => line.Split(':')[0];
    }

    // Simulated clients work on the silo in any order; what is added up when is the schedule's affair.
    [Slow]
    [Theory]
    [InlineData("{ kind: asynchronous, staleness: { kind: polynomial } }")]
    [InlineData("{ kind: buffered, size: 2, concurrency: 4, drop_out: 0.2 }")]
    [InlineData("{ kind: periodic, every: 100ms }")]
    [InlineData("{ deadline: 80ms, late: use }")]
    [InlineData("{ kind: rounds }")]
    [InlineData("{ kind: asynchronous }", "dual_averaging")]
    public async Task ScheduledRounds_GiveTheHashesAndTimesOfTheSimulator(string schedule, string algorithm = "scaffold")
    {
        var yaml = Scheduled(schedule, 25, algorithm);
        var expected = Digits.InProcess(yaml);
        var silo = shared.Silo;

        var id = await silo.Begin(yaml);
        var status = await silo.End(id);

        Assert.Equal((ExperimentPhase.Complete, expected.FinalHash), (status.Phase, status.FinalHash));
        var records = Enumerable.Range(1, expected.Records.Length).Select(round => silo.Store.Commit(id, round)!.Record).ToArray();
        Assert.Equal(expected.Records.Select(Row), records.Select(Row));

        static string Row(RoundRecord record) =>
            $"{record.StateHash} {record.SimulatedSeconds} {record.BytesUp} {record.BytesDown} {string.Join(' ', record.Extra!.OrderBy(value => value.Key))}";
    }

    [Fact]
    public async Task RoundsWithoutAServer_HaveTheTimesOfTheSimulator()
    {
        var yaml = Digits.Of("dfedsam", 5, """
            devices: { kind: log-normal, per_sample: 1ms, sigma: 1 }
            network: { kind: constant, up: 1Mbit, down: 4Mbit, latency: 2ms, jitter: 0.2 }
            """);
        var expected = Digits.InProcess(yaml);
        var silo = shared.Silo;

        var id = await silo.Begin(yaml);
        await silo.End(id);

        Assert.All(expected.Records, record => Assert.Equal(record.SimulatedSeconds, silo.Store.Commit(id, record.Round)!.Record.SimulatedSeconds));
        Assert.True(expected.Records[0].SimulatedSeconds > 0);
    }

    [Long]
    [Theory]
    [InlineData("{ kind: asynchronous }")]
    [InlineData("{ kind: buffered, size: 2, concurrency: 4 }")]
    public async Task ScheduledRounds_GoOnAfterARestart(string schedule)
    {
        var yaml = Scheduled(schedule, 400);
        var expected = Digits.InProcess(yaml);
        string id;
        int before;
        await using (var silo = await TestSilo.Start(_folder.Path, new CommitHold(20).AddToSilo))
        {
            id = silo.Submit(yaml);
            before = await silo.Reach(id, 20);
        }

        await using var again = await TestSilo.Start(_folder.Path);
        var status = await again.End(id);

        Assert.Equal(20, before);
        Assert.Equal((ExperimentPhase.Complete, expected.FinalHash), (status.Phase, status.FinalHash));
    }

    private static string Scheduled(string schedule, int rounds, string algorithm = "scaffold") => Digits.Of(algorithm, rounds, $"""
        devices: {"{ kind: log-normal, per_sample: 1ms, sigma: 1 }"}
        network: {"{ kind: constant, up: 1Mbit, down: 4Mbit, latency: 2ms }"}
        schedule: {schedule}
        """).Replace("participation: { kind: uniform, count: 4 }\n", "", StringComparison.Ordinal);
}

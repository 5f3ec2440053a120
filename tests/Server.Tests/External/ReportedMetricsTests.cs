using System.Text;
using Starling.Protos.V1;
using Xunit;

namespace Starling.Server.Tests.External;

[Integration]
public sealed class ReportedMetricsTests(SharedHost shared) : IClassFixture<SharedHost>
{
    private static readonly SiteEvaluation?[] _invalid =
    [
        null, Create(-1, ("loss", 1)), Create(0, ("loss", 1)), Create(long.MaxValue, ("loss", 1)), Create(5), Create(5, ("loss", double.NaN)),
        Create(5, ("loss", double.PositiveInfinity)), Create(5, (new string('a', 65), 1)), Create(5, ("a\nb", 1)), Create(5, ("a", 1), ("a", 2)),
        Create(5, ("accuracy", 95)), Create(5, ("personal_accuracy", 95)),
        Create(5, [.. Enumerable.Range(0, 33).Select(i => ($"m{i}", 1.0))]),
        new() { Samples = 5, Metrics = { new SiteMetric { Name = "loss", Weight = -1 } } },
    ];

    [Fact(Timeout = 120_000)]
    public async Task InvalidMetrics_ExcludeOnlyThatEvaluation_AndNamesStayText()
    {
        var host = shared.Host;
        var last = _invalid.Length + 1;
        var id = await host.Begin(SiteFixture.WriteExperiment($"{SiteFixture.Shape}, external_clients: 2", rounds: last));
        var odd = Create(30, ("accuracy", 1), ("loss", double.MaxValue), ("=1,\"<b>", 7));

        await Task.WhenAll(
            TakePart(id, 0, _ => Create(10, ("accuracy", 0.5), ("loss", 1))), TakePart(id, 1, round => round == last ? odd : _invalid[round - 1]));

        var records = Enumerable.Range(1, last).Select(round => host.Store.Commit(id, round)!.Record).ToArray();
        Assert.All(records[..^1], record => Assert.Equal((2, 0.5, 1), (record.Participants, record.TestAccuracy, record.Extra!["evaluated_clients"])));
        Assert.Equal((0.875, 0.75 * double.MaxValue), (records[^1].TestAccuracy, records[^1].TestLoss));
        foreach (var name in new[] { "metrics.csv", "clients.csv" })
        {
            var number = host.Store.RunFiles(id)!.Index().Single(file => file.Item.Name == name).Index;
            var lines = Encoding.UTF8.GetString(host.Resources.Files.Read(id, Table.RunFile, number).Single()).TrimEnd().Split('\n');
            Assert.Equal("7", lines[^1].Split(',')[Array.IndexOf(lines[0].Split(','), "test_%3D1%2C%22%3Cb%3E")]);
        }
    }

    [Fact(Timeout = 120_000)]
    public async Task ARoundThatLacksASite_IsNotTheBest()
    {
        var manifest = await RunTwoSites("output: { best: test_accuracy }", missedRounds: [1, 3]);

        Assert.Equal(new("test_accuracy", 4, 0.6875), manifest.Best);
        Assert.Contains("output.best passed over 2 rounds that fewer clients evaluated than the best one.", manifest.Observations);
    }

    [Fact(Timeout = 120_000)]
    public async Task ARoundThatLacksASite_DoesNotReachTheStop()
    {
        var manifest = await RunTwoSites("evaluation: { stop_at_accuracy: 0.65 }", missedRounds: [2]);

        Assert.Equal(3, manifest.Rounds);
        Assert.Contains(manifest.Observations, text => text.StartsWith("evaluation.stop_at_accuracy ignored 1 round,", StringComparison.Ordinal));
    }

    [Fact(Timeout = 120_000)]
    public async Task AStopBeforeASiteHasEvaluated_HasAFinding()
    {
        var manifest = await RunTwoSites("evaluation: { stop_at_accuracy: 0.65 }", missedRounds: [1]);

        Assert.Equal(1, manifest.Rounds);
        Assert.Contains(manifest.Observations, text => text.Contains("stopped at the accuracy of 1 of 2 external", StringComparison.Ordinal));
    }

    [Fact(Timeout = 120_000)]
    public async Task ARunThatAnEarlierVersionStarted_ContinuesWithTheCorrection_AndSaysSo()
    {
        var manifest = await RunTwoSites(
            "evaluation: { stop_at_accuracy: 0.7, objective: uniform }\noutput: { best: test_accuracy }", [2], corrections: "");

        Assert.Equal((4, 4), (manifest.Rounds, manifest.Best!.Round));
        Assert.Contains(manifest.Findings, finding => finding is { Severity: Severities.Misleading, Topic: Topics.EarlierVersion });
    }

    [Theory]
    [InlineData("output: { best: test_accuracy }", 2, true)]
    [InlineData("evaluation: { stop_at_accuracy: 0.7 }", 2, true)]
    [InlineData("output: { best: test_accuracy }", 1, false)]
    [InlineData("", 2, false)]
    public void ANewRun_ListsTheCorrection_OnlyIfItRanksRoundsBySeveralSites(string keys, int sites, bool expected)
    {
        var text = SiteFixture.WriteExperiment($"{SiteFixture.Shape}, external_clients: {sites}", $"algorithm: {{ name: fedavg }}\n{keys}");

        Assert.Equal(expected, ExperimentSetup.Load(ExperimentFile.Parse(text, "test.yaml")).File.Text.Contains("complete-rounds", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(13, "0.1")]
    [InlineData(1, "0.038461538461538464")]
    public void TheConfiguration_HasTheDefaultEtaOfEControl_AndNoKeyThatEarlierClientsReject(int k, string eta)
    {
        var more = $"algorithm: {{ name: econtrol }}\ncompression: {{ up: {{ kind: top_k, k: {k} }} }}\nfederation: {{ share_model: true }}";
        var experiment = ExperimentFile.Parse(SiteFixture.WriteExperiment($"{SiteFixture.Data}, external_clients: 2", more), "test.yaml");

        var configuration = ExternalConfiguration.Write(ExperimentSetup.Load(experiment));

        Assert.Contains($"  eta: {eta}\n", configuration);
        Assert.DoesNotMatch("share_model|columns|class_names", configuration);
    }

    private static SiteEvaluation Create(long samples, params (string Name, double Value)[] metrics) =>
        new() { Samples = samples, Metrics = { metrics.Select(metric => new SiteMetric { Name = metric.Name, Value = metric.Value }) } };

    // Both sites gain 1/32 in every round, so their mean is 0.59375, 0.625, 0.65625 and 0.6875. Alone, the first has over 0.78.
    private async Task<Manifest> RunTwoSites(string keys, uint[] missedRounds, string corrections = "corrections: [complete-rounds]")
    {
        var host = shared.Host;
        var more = $"algorithm: {{ name: fedavg }}\nfederation: {{ min_clients: 2 }}\n{keys}\n{corrections}";
        var id = await host.Begin(SiteFixture.WriteExperiment($"{SiteFixture.Shape}, external_clients: 2", more, rounds: 4));

        await Task.WhenAll(
            TakePart(id, 0, round => Create(10, ("accuracy", 0.75 + (round / 32.0)))),
            TakePart(id, 1, round => missedRounds.Contains(round) ? null : Create(10, ("accuracy", 0.375 + (round / 32.0)))));

        using var folder = new TempFolder();
        var number = host.Store.RunFiles(id)!.Index().Single(file => file.Item.Name == "manifest.json").Index;
        return Manifest.Read(folder.Write("manifest.json", Encoding.UTF8.GetString(host.Resources.Files.Read(id, Table.RunFile, number).Single())));
    }

    private async Task TakePart(string id, uint number, Func<uint, SiteEvaluation?> evaluate)
    {
        using var client = new FakeClient(shared.Host);
        await client.Send(new() { Hello = new() { Protocol = 1, Experiment = id, Client = number } });
        await client.Send(new() { Ready = new() { Samples = 10, Evaluates = true } });
        ServerMessage message;
        while ((message = await client.Next(next => next.Order is not null || next.Finished is not null)).Order is { } order)
        {
            if (order.Kind == Order.Types.Kind.Evaluate)
                await client.Send(new() { Reply = new() { Order = order.Number, Evaluation = evaluate(order.Round) } });
            else
                await client.Answer(order, new byte[order.Message.Length]);
        }

        Assert.True(message.Finished.State == "complete", message.Finished.Reason);
    }
}

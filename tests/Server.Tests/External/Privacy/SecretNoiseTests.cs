using Grpc.Core;
using Starling.Algorithms.Privacy;
using Starling.Protos.V1;
using Xunit;

namespace Starling.Server.Tests.External.Privacy;

[Integration]
public sealed class SecretNoiseTests(SiteFixture sites) : IClassFixture<SiteFixture>
{
    private const string Server = "algorithm: { name: dp_fedavg, clip: 1, noise_multiplier: 2, delta: 0.001 }\n"
        + "participation: { kind: bernoulli, probability: 0.5 }";

    // Without noise, only the batches can differ.
    [Theory(Timeout = 120_000)]
    [InlineData("batch_size: full, privacy: { kind: dp_sgd, clip: 1, noise_multiplier: 1, delta: 0.001 }")]
    [InlineData("batch_size: 5, privacy: { kind: dp_sgd, clip: 1, noise_multiplier: 0, delta: 0.001 }")]
    public async Task ASite_DrawsItsNoiseAndItsBatchesAnew(string local)
    {
        var yaml = Write().Replace("batch_size: 8", local);

        var (first, second) = (await Run(yaml), await Run(yaml));

        Assert.NotEqual(first.Hashes.Final, second.Hashes.Final);
        Assert.Null(first.Privacy!.Epsilon);
    }

    [Fact(Timeout = 120_000)]
    public async Task TheServer_DrawsItsNoiseAnew_AndClaimsNothingForSampling()
    {
        var (first, second) = (await Run(Write(Server)), await Run(Write(Server)));

        Assert.NotEqual(first.Hashes.Final, second.Hashes.Final);
        Assert.True(first.Privacy!.HasSecretNoise);

        // Three Gaussian sums with σ = 2 have the Rényi divergence 3α/8.
        Assert.Equal(Enumerable.Range(2, 60).Min(order => RdpAccountant.Convert(order, 3 * order / 8.0, 0.001)), first.Privacy.Epsilon!.Value, 1e-9);
    }

    [Fact(Timeout = 120_000)]
    public async Task AStopThatDependsOnTheData_LeavesNoEpsilon()
    {
        var manifest = await Run(Write($"{Server}\nevaluation: {{ stop_at_accuracy: 0.99 }}"));

        Assert.Null(manifest.Privacy!.Epsilon);
        Assert.Contains("stop_at_accuracy", Assert.Single(manifest.Privacy.Notes));
    }

    [Fact]
    public void AnExperimentThatStartedWithSeededNoise_HasNoEpsilon_ButAFinding()
    {
        var experiment = ExperimentFile.Parse(Write(Server), "test.yaml");

        var setup = ExperimentSetup.Load(experiment with { Origin = RunOrigin.New.AsStored() });

        Assert.Null(setup.Privacy!.After(3));
        Assert.Contains(setup.ListStoredFindings(), finding => finding.Text.Contains("the privacy noise follows from the seed"));
    }

    [Fact(Timeout = 120_000)]
    public async Task ASiteThatEvaluates_IsRejected_IfThereIsAnEpsilon()
    {
        var id = await sites.Submit(Write(Server));

        var end = await SiteFixture.Join(sites.CreateRequest(id, 0));
        await sites.Running.Experiments.CancelAsync(new() { Id = id });

        Assert.Contains("join without test data", end.Message);
    }

    [Fact(Timeout = 120_000)]
    public async Task AClientWithSeededNoise_IsRejected()
    {
        var id = await sites.Submit(Write().Replace("batch_size: 8", "batch_size: 8, privacy: { kind: dp_sgd, clip: 1, noise_multiplier: 1, delta: 0.001 }"));
        using var channel = ServerChannel.Open(sites.Running.Server.GrpcUrl);
        using var call = new Federation.FederationClient(channel).Join();

        await call.RequestStream.WriteAsync(new() { Hello = new() { Protocol = 1, Experiment = id, SendsCounts = true } });
        var failure = await Assert.ThrowsAsync<RpcException>(() => call.ResponseStream.MoveNext(CancellationToken.None));
        await sites.Running.Experiments.CancelAsync(new() { Id = id });

        Assert.Contains("noise would follow from the seed", failure.Status.Detail);
    }

    private static string Write(string more = "algorithm: { name: fedavg }") =>
        SiteFixture.WriteExperiment($"{SiteFixture.Data}, external_clients: 2", more);

    private async Task<Manifest> Run(string yaml)
    {
        var id = await sites.Submit(yaml);
        var ends = await Task.WhenAll(Enumerable.Range(0, 2).Select(site => SiteFixture.Join(sites.CreateRequest(id, site) with { TestDataFile = null })));
        Assert.All(ends, end => Assert.True(end.Reason == JoinEndReason.Complete, end.Message));
        return Manifest.Parse(sites.ReadRunFile(id, "manifest.json"), "manifest.json");
    }
}

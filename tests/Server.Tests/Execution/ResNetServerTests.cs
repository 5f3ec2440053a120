using Xunit;

namespace Starling.Server.Tests.Execution;

/// <summary>A server and its external clients compute <c>resnet18-gn</c> with the backend that the submission records.</summary>
[Slow]
public sealed class ResNetServerTests(SharedHost shared) : IClassFixture<SharedHost>, IDisposable
{
    private const string Yaml =
        """
        name: resnet
        rounds: 1
        data: { source: digits, clients: 1, partition: { kind: iid } }
        model: { kind: resnet18-gn, stem: pooled }
        local: { steps: 1, batch_size: 4, learning_rate: 0.01 }
        algorithm: { name: fedavg }
        evaluation: { every: 0 }
        """;

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Long]
    [Theory(Timeout = 240_000)]
    [InlineData("native", 8)]
    [InlineData("libtorch", null)]
    public async Task AnExternalClient_FollowsTheSubmission(string backend, int? version)
    {
        var (host, yaml) = (shared.Host, ExternalDigits.Of(Yaml, deadline: 200, clients: 1));
        var setup = ExperimentSetup.Load(ExperimentFile.Parse(yaml, "test.yaml"));
        var resolved = version is null ? setup.File.Text.Replace("  cpu_backend: native\n", "", StringComparison.Ordinal) : setup.File.Text;
        host.Store.Add(backend, new(yaml, "resnet", 1, DateTimeOffset.UnixEpoch, []) { Resolved = resolved, Version = version });
        var samples = ExternalDigits.Read(ExternalDigits.Export(Yaml, _folder.Path)[0]);

        var request = new JoinRequest(host.Address, backend, 0, samples, _folder["state"]) { Retry = TimeSpan.FromSeconds(30) };
        var end = await Task.Run(() => new Joiner(request).Run(CancellationToken.None));

        var expected = Digits.InProcess(Yaml.Replace("pooled", $"pooled, cpu_backend: {backend}", StringComparison.Ordinal));
        Assert.Equal(new(JoinEndReason.Complete, expected.FinalHash), end);
    }
}

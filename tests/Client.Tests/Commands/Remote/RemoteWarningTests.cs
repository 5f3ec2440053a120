namespace Starling.Client.Tests.Commands.Remote;

[Slow]
public sealed class RemoteWarningTests(ServedFolder served) : IClassFixture<ServedFolder>
{
    private const string Common =
        """
        rounds: 8
        data: { source: digits, clients: 4, train_samples: 200 }
        model: { kind: linear, init: zeros }
        local: { steps: 1, batch_size: 16, learning_rate: 1e-60 }

        """;

    [Theory]
    [InlineData("fedavg", "no better than always predicting")]
    [InlineData("ifca, clusters: 2", "Clients that chose each of the 2 models: [0-4], [0-4]")]
    public async Task WatchedRun_ReportsWhatALocalOneDoes(string algorithm, string pattern)
    {
        var file = served.Write("watched.yaml", $"{Common}algorithm: {{ name: {algorithm} }}");

        var (_, output, error) = await served.RunAsync("run", file, "--out", served.In("watched"));

        Assert.Matches(pattern, output + error);
    }
}

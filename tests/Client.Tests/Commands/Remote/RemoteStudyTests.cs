using System.Text.Json.Nodes;

namespace Starling.Client.Tests.Commands.Remote;

[Slow]
public sealed class RemoteStudyTests(ServedFolder served) : IClassFixture<ServedFolder>
{
    [Fact]
    public async Task RunsThatDivergeOnAServer_CountInTheStudy_AndOnTheDashboard()
    {
        const string Regression =
            """
            rounds: 8
            data: { source: synthetic, clients: 2, synthetic: { kind: least-squares, samples: 60, features: 3 } }
            model: { kind: linear, loss: half_squared_error }
            algorithm: { name: fedavg }
            """;
        var calm = served.Write("calm.yaml", Regression + "\nlocal: { steps: 2, batch_size: 8, learning_rate: 0.02 }");
        var wild = served.Write("wild.yaml", Regression + "\nlocal: { steps: 40, batch_size: 8, learning_rate: 30 }");

        var (code, table, error) = await served.RunAsync("run", calm, wild, "--seeds", "2", "--out", served.In("study"));

        Assert.True(code == ExitCode.Done, error);
        Assert.Contains("2 of 2 diverged", table);
        using var http = new HttpClient { BaseAddress = served.HttpUrl };
        var runs = JsonNode.Parse(await http.GetStringAsync("v1/experiments/newest"))!["runs"]!.AsArray().Select(run => $"run={run!["id"]}");
        Assert.Contains("2 of 2 diverged", await http.GetStringAsync($"v1/experiments/comparison?{string.Join('&', runs)}"));
    }
}

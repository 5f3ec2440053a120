using System.Text.Json.Nodes;

namespace Starling.Client.Tests.Commands.Remote;

[Slow]
public sealed class RemoteStudyTests(ServedFolder served) : IClassFixture<ServedFolder>
{
    private const string Nodes =
        """
        rounds: 2
        data: { source: digits, clients: 4, train_samples: 200, partition: { kind: iid } }
        model: { kind: linear }
        local: { steps: 1, batch_size: 16, learning_rate: 0.1 }
        algorithm: { name: dfedavg }
        """;

    [Long]
    [Fact]
    public async Task RunsOnAServer_CountAsLocalOnes_EvenIfTheyDiverge()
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
        using var http = new HttpClient(new AsOwner()) { BaseAddress = served.HttpUrl };
        var runs = JsonNode.Parse(await http.GetStringAsync("v1/experiments/newest"))!["runs"]!.AsArray().Select(run => $"run={run!["id"]}");
        Assert.Contains("2 of 2 diverged", await http.GetStringAsync($"v1/experiments/comparison?{string.Join('&', runs)}"));

        // The same directory would reuse the runs, so each sweep has its own.
        string[] sweep = ["run", served.Write("nodes.yaml", Nodes), "--seeds", "1", "--vary", "topology.kind=ring,complete", "--out"];
        await served.RunAsync([.. sweep, served.In("remote")]);
        await Captured.RunAsync([.. sweep, served.In("local")]);
        Assert.Matches("\nspectral gap +0.667 +1.000\n", File.ReadAllText(served.In("remote/table.txt")));
        Assert.Equal(File.ReadAllText(served.In("local/runs.csv")), File.ReadAllText(served.In("remote/runs.csv")));
    }
}

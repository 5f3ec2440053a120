using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Starling.Server.Tests.Telemetry;

[Slow]
public sealed class MetricsTests(ServerFixture server) : IClassFixture<ServerFixture>
{
    [Fact]
    public async Task Metrics_CountRoundsBytesExperimentsAndRejections()
    {
        using var http = server.Running.Http();
        var yaml = Digits.Of("fedavg");
        var records = Digits.InProcess(yaml).Records;
        var id = (await server.Running.Submit(yaml)).Id;
        await server.Running.End(id);
        using var foreign = new HttpRequestMessage(HttpMethod.Get, "/metrics") { Headers = { Host = "evil.example" } };
        await http.SendAsync(foreign);

        var text = await http.GetStringAsync("/metrics");

        Assert.Equal(4, Value(text, "starling_rounds_total"));
        Assert.Equal(records.Sum(r => r.BytesUp), Value(text, "starling_upload_bytes_total"));
        Assert.Equal(records.Sum(r => r.BytesDown), Value(text, "starling_download_bytes_total"));
        Assert.Equal(1, Value(text, "starling_experiments{phase=\"complete\"}"));
        Assert.Equal(4, Value(text, "starling_round_duration_seconds_count{phase=\"work\"}"));
        Assert.Equal(4, Value(text, "starling_round_duration_seconds_bucket{phase=\"work\",le=\"1800\"}"));
        Assert.Contains("# TYPE starling_round_duration_seconds histogram\n", text);
        Assert.Equal(1, Value(text, "starling_rejections_total{reason=\"host\"}"));
        Assert.Contains("# TYPE starling_rounds_total counter\n", text);
        Assert.Equal(4, Value(text, $"starling_round{{experiment=\"{id}\"}}"));
        Assert.Equal(records[^1].TrainLoss, Value(text, $"starling_train_loss{{experiment=\"{id}\"}}"));
        Assert.Equal(records[^1].TestAccuracy, Value(text, $"starling_test_accuracy{{experiment=\"{id}\"}}"));
        Assert.Equal((1, 0), (Value(text, "starling_silos"), Value(text, "starling_stalled_seconds")));
        Assert.Equal(0, Value(text, "starling_clients{state=\"working\"}"));
        // The collector's heap may be larger than what is resident: of an array that nobody has written to, nothing is.
        Assert.InRange(Value(text, "starling_memory_bytes{kind=\"resident\"}"), 10e6, 100e9);
        Assert.InRange(Value(text, "starling_memory_bytes{kind=\"managed\"}"), 1e6, 100e9);
        Assert.Contains("kestrel_active_connections{", text);

        (await http.PostAsJsonAsync($"/v1/experiments/{id}/delete", new { })).EnsureSuccessStatusCode();
        await Wait.Until(() => http.GetStringAsync("/metrics"), now => !now.Contains(id, StringComparison.Ordinal), "its gauges are gone");
    }

    [Fact]
    public async Task Gauges_NameTheLastExperimentsAlone_HoweverManyThereWere()
    {
        await using var running = await RunningServer.Start(Path.Combine(server.Folder, "many"));
        using var http = running.Http();
        var last = running.Server.Services.GetRequiredService<Instruments>().Last;
        for (var experiment = 0; experiment < 3000; experiment++)
        {
            last.Add($"e{experiment}", new() { Round = 1, TrainLoss = 0.5, TestAccuracy = 0.9 });
            if (experiment % 50 == 49)
                await http.GetStringAsync("/metrics");
        }

        // The gauges are recreated in the background, and a request during that time lacks some.
        string[] gauges = ["starling_round", "starling_train_loss", "starling_test_accuracy"];
        var text = await Wait.Until(
            () => http.GetStringAsync("/metrics"),
            now => gauges.All(gauge => now.Contains($"\n{gauge}{{", StringComparison.Ordinal)),
            "all gauges are there");

        Assert.Equal(1, Value(text, "starling_round{experiment=\"e2900\"}"));
        foreach (var gauge in gauges)
            Assert.Equal(100, text.Split('\n').Count(line => line.StartsWith($"{gauge}{{", StringComparison.Ordinal)));
        Assert.DoesNotContain("overflow", text);
    }

    [Fact]
    public async Task ServersOfOneProcess_CountForThemselves()
    {
        await using var first = await RunningServer.Start(Path.Combine(server.Folder, "first"));
        await using var second = await RunningServer.Start(Path.Combine(server.Folder, "second"));
        using var http = second.Http();
        await first.End((await first.Submit(Digits.Of("fedavg"))).Id);

        Assert.DoesNotContain("starling_rounds_total", await http.GetStringAsync("/metrics"));
    }

    // A series without labels has empty braces.
    private static double Value(string text, string series) => double.Parse(
        text.Replace("{} ", " ").Split('\n').Single(line => line.StartsWith(series + " ", StringComparison.Ordinal))[series.Length..],
        CultureInfo.InvariantCulture);
}

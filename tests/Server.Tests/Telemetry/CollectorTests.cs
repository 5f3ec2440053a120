using System.Collections.Concurrent;
using System.Net;
using Xunit;

namespace Starling.Server.Tests.Telemetry;

[Slow]
public sealed class CollectorTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly StarlingProcesses _processes = new();

    public void Dispose()
    {
        _processes.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task MetricsAndTraces_GoToTheCollectorThatTheEnvironmentNames()
    {
        var (collector, port) = ($"http://127.0.0.1:{FreePort.Next()}", FreePort.Next());
        using var listener = new HttpListener { Prefixes = { $"{collector}/" } };
        listener.Start();
        var got = new ConcurrentDictionary<string, bool>();
        var collecting = Collect(listener, got);
        _processes.Environment["OTEL_EXPORTER_OTLP_ENDPOINT"] = collector;
        _processes.Environment["OTEL_EXPORTER_OTLP_PROTOCOL"] = "http/protobuf";
        _processes.Environment["OTEL_METRIC_EXPORT_INTERVAL"] = "500";
        _processes.Environment["OTEL_BSP_SCHEDULE_DELAY"] = "200";
        var output = _processes.Start(
            "serve", "--data", _folder.Path, "--urls", $"http://127.0.0.1:0,http://127.0.0.1:{port}", "--device", "cpu").Output;
        await Wait.Until(() => $"{output}".Contains("HTTP: "), "the server is ready");

        using var http = new HttpClient(new AsOwner());
        await http.GetAsync($"http://127.0.0.1:{port}/v1/experiments");

        await Wait.Until(() => got.ContainsKey("/v1/metrics") && got.ContainsKey("/v1/traces"), "metrics and traces have come");
        listener.Stop();
        await collecting;
    }

    private static async Task Collect(HttpListener listener, ConcurrentDictionary<string, bool> got)
    {
        try
        {
            while (true)
            {
                var request = await listener.GetContextAsync();
                await request.Request.InputStream.CopyToAsync(Stream.Null);
                got[request.Request.Url!.AbsolutePath] = true;
                request.Response.Close();
            }
        }
        catch (Exception e) when (e is HttpListenerException or ObjectDisposedException)
        {
            // Stopped.
        }
    }
}

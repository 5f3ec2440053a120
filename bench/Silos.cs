using System.Diagnostics;
using System.Text.Json;

namespace Starling.Bench;

/// <summary>A server, or a cluster, of processes of <c>./starling serve</c> on this machine.</summary>
internal sealed class Silos : IDisposable
{
    // Who asks more often takes time from the rounds.
    private static readonly TimeSpan _glance = TimeSpan.FromMilliseconds(500);

    private readonly List<Process> _processes = [];
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("starling-silos-");
    private readonly HttpClient _http = new(new AsOwner());

    // Of the first silo.
    private (string Grpc, string Http)? _urls;

    /// <summary>The first silo's process, with its figures of now.</summary>
    public Process First
    {
        get
        {
            _processes[0].Refresh();
            return _processes[0];
        }
    }

    /// <summary>The longest wait for an experiment.</summary>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromMinutes(5);

    /// <summary>The bytes that all silos have written so far.</summary>
    public long BytesWritten => _processes.Sum(process => WrittenBytes.OfProcess(process.Id));

    /// <summary>What the first silo has logged.</summary>
    public string Log => File.ReadAllText(Path.Combine(_folder.FullName, "0.log"));

    /// <summary>Starts silos, and waits until they are ready.</summary>
    /// <param name="prefixes">What the command of each begins with.</param>
    /// <param name="database">Connection string of an empty database; null: one silo with files.</param>
    public static async Task<Silos> StartAsync(IReadOnlyList<string>[] prefixes, string? database, CancellationToken cancellation)
    {
        var silos = new Silos();
        try
        {
            foreach (var prefix in prefixes)
                await silos.AddAsync(prefix, database, cancellation);
            return silos;
        }
        catch
        {
            silos.Dispose();
            throw;
        }
    }

    /// <summary>Submits an experiment and waits for its end.</summary>
    /// <param name="experiment">The experiment file.</param>
    /// <param name="cancellation">Ends the wait.</param>
    /// <param name="clients">Runs its external clients to their end, given the address of gRPC; null: it has none.</param>
    /// <exception cref="StarlingException">It was refused, or did not end well within <see cref="Timeout"/>.</exception>
    public async Task<Measurement> RunAsync(string experiment, CancellationToken cancellation, Func<string, Task>? clients = null)
    {
        var clock = Stopwatch.StartNew();
        var sent = await Programs.RunAsync([Checkout.Tool, "submit", experiment, "--quiet", "--server", _urls!.Value.Grpc], cancellation);
        if (sent.ExitCode != 0)
            throw new StarlingException($"{experiment} was refused: {sent.Error}");
        await (clients?.Invoke(_urls.Value.Grpc) ?? Task.CompletedTask);
        var id = sent.Output.Trim();
        await UntilAsync($"the end of {experiment}", async () =>
            (await ReadStatusAsync(id, cancellation)).GetProperty("state").GetString() is not ("queued" or "running"), cancellation);
        return await ReadMeasurementAsync(id, clock.Elapsed.TotalSeconds, cancellation);
    }

    /// <summary>Times <c>starling submit --watch</c> from the start of the process to its end.</summary>
    /// <exception cref="StarlingException">The experiment was rejected, or did not complete.</exception>
    public async Task<Measurement> WatchAsync(string experiment, CancellationToken cancellation)
    {
        var ended = await Programs.RequireAsync(
            [Checkout.Tool, "submit", experiment, "--watch", "--quiet", "--server", _urls!.Value.Grpc], cancellation);
        return await ReadMeasurementAsync(ended.Output.Split('\n')[0], ended.Seconds, cancellation);
    }

    public void Dispose()
    {
        foreach (var process in _processes)
        {
            process.Kill();
            process.WaitForExit();
            process.Dispose();
        }

        _http.Dispose();
        _folder.Delete(recursive: true);
    }

    private Task<JsonElement> ReadStatusAsync(string id, CancellationToken cancellation) =>
        _http.GetFromJsonAsync<JsonElement>($"{_urls!.Value.Http}/v1/experiments/{id}", cancellation);

    private async Task<Measurement> ReadMeasurementAsync(string id, double seconds, CancellationToken cancellation)
    {
        var status = await ReadStatusAsync(id, cancellation);
        if (status.GetProperty("state").GetString() != "complete")
            throw new StarlingException($"{id} did not complete: {status}");
        var path = Path.Combine(_folder.FullName, "metrics.csv");
        var metrics = await _http.GetByteArrayAsync($"{_urls!.Value.Http}/v1/experiments/{id}/files/metrics.csv", cancellation);
        await File.WriteAllBytesAsync(path, metrics, cancellation);
        var peak = _processes.Max(process => Programs.PeakOf(process.Id));
        return Measurement.Of(MetricsCsv.Read(path), seconds, peak, status.GetProperty("final_hash").GetString());
    }

    private async Task AddAsync(IReadOnlyList<string> prefix, string? database, CancellationToken cancellation)
    {
        var (grpc, http) = ($"http://127.0.0.1:{FreePort.Next()}", $"http://127.0.0.1:{FreePort.Next()}");
        var data = Path.Combine(_folder.FullName, $"{_processes.Count}");
        string[] cluster = database is null
            ? []
            : ["--database", database, "--cluster", "bench", "--insecure",
                "--silo-port", $"{FreePort.Next()}", "--gateway-port", $"{FreePort.Next()}"];
        string[] serve = [.. prefix, Checkout.Tool, "serve", "--data", data, "--device", "cpu", "--urls", $"{grpc},{http}", .. cluster];
        _processes.Add(Process.Start("/bin/sh", ["-c", "exec \"$@\" >\"$0\" 2>&1", $"{data}.log", .. serve]));
        _urls ??= (grpc, http);
        await UntilAsync("a silo's start", () => IsReadyAsync(http, cancellation), cancellation);
    }

    private async Task<bool> IsReadyAsync(string http, CancellationToken cancellation)
    {
        try
        {
            using var answer = await _http.GetAsync($"{http}/health", cancellation);
            return answer.IsSuccessStatusCode;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }

    private async Task UntilAsync(string what, Func<Task<bool>> isThere, CancellationToken cancellation)
    {
        for (var glances = 0; !await isThere(); glances++)
        {
            if (glances * _glance >= Timeout || _processes.Exists(process => process.HasExited))
            {
                var logs = _folder.GetFiles("*.log").SelectMany(log => File.ReadLines(log.FullName).TakeLast(5));
                throw new StarlingException($"Waited in vain for {what}. The silos said last:\n{string.Join('\n', logs)}");
            }

            await Task.Delay(_glance, cancellation);
        }
    }
}

using System.Text.Json;
using System.Text.Json.Serialization;

namespace Starling.Runs.Timelines;

/// <summary>timeline.json: a timeline in Chrome's trace event format, which ui.perfetto.dev and chrome://tracing open.</summary>
internal sealed record TraceEvents([property: JsonPropertyName("traceEvents")] IEnumerable<TraceEvent> Events)
{
    private const double PerMicrosecond = 1000;
    private const int Process = 1;

    public static void Write(string path, Timeline timeline) =>
        AtomicFile.Write(path, JsonSerializer.SerializeToUtf8Bytes(new(ListEvents(timeline)), TraceJson.Default.TraceEvents));

    private static IEnumerable<TraceEvent> ListEvents(Timeline timeline)
    {
        var updates = timeline.Aggregations.SelectMany(aggregation => aggregation.Updates);
        foreach (var client in updates.Select(update => update.Client).Distinct().Order())
            yield return new("thread_name", "M", Process, client, Args: new(Name: $"client {client}"));
        foreach (var aggregation in timeline.Aggregations)
        {
            foreach (var update in aggregation.Updates)
            {
                var arguments = new TraceArguments(Version: update.Version, ComputeSeconds: timeline.FindCompute(update) / 1e9);
                foreach (var (name, start, end) in timeline.ListActivities(update))
                    yield return new(name, "X", Process, update.Client, start / PerMicrosecond, (end - start) / PerMicrosecond, arguments);
            }

            // A line over all clients.
            yield return new($"round {aggregation.Version + 1}", "i", Process, Tid: 0, aggregation.Time!.Value / PerMicrosecond, S: "g");
        }
    }
}

/// <summary>An event with the format's field names: phase, process, thread, start, duration, arguments and scope.</summary>
internal sealed record TraceEvent(
    string Name, string Ph, int Pid, int Tid, double? Ts = null, double? Dur = null, TraceArguments? Args = null, string? S = null);

internal sealed record TraceArguments(string? Name = null, int? Version = null, double? ComputeSeconds = null);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(TraceEvents))]
internal sealed partial class TraceJson : JsonSerializerContext;

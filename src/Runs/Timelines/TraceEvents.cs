using System.Text.Json;

namespace Starling.Runs.Timelines;

/// <summary>timeline.json: a timeline in Chrome's trace event format, which ui.perfetto.dev and chrome://tracing open.</summary>
internal static class TraceEvents
{
    private const double PerMicrosecond = 1000;

    public static void Write(string path, Timeline timeline)
    {
        using var file = new AtomicFile(path);
        using (var json = new Utf8JsonWriter(file.Stream))
        {
            json.WriteStartObject();
            json.WriteStartArray("traceEvents");
            var updates = timeline.Aggregations.SelectMany(aggregation => aggregation.Updates);
            foreach (var client in updates.Select(update => update.Client).Distinct().Order())
                Name(json, client, $"client {client}");
            foreach (var aggregation in timeline.Aggregations)
            {
                foreach (var update in aggregation.Updates)
                {
                    foreach (var activity in timeline.ListActivities(update))
                        Span(json, activity, update, timeline.FindCompute(update));
                }

                Instant(json, $"round {aggregation.Version + 1}", aggregation.Time!.Value);
            }

            json.WriteEndArray();
            json.WriteEndObject();
        }

        file.Commit();
    }

    private static void Name(Utf8JsonWriter json, int client, string name)
    {
        Begin(json, "thread_name", "M", client);
        json.WriteStartObject("args");
        json.WriteString("name", name);
        json.WriteEndObject();
        json.WriteEndObject();
    }

    private static void Span(Utf8JsonWriter json, Activity activity, Arrival update, long? compute)
    {
        Begin(json, activity.Name, "X", update.Client);
        json.WriteNumber("ts", activity.From / PerMicrosecond);
        json.WriteNumber("dur", (activity.To - activity.From) / PerMicrosecond);
        json.WriteStartObject("args");
        json.WriteNumber("version", update.Version);
        if (compute is { } nanoseconds)
            json.WriteNumber("compute_seconds", nanoseconds / 1e9);
        json.WriteEndObject();
        json.WriteEndObject();
    }

    // A line over all clients.
    private static void Instant(Utf8JsonWriter json, string name, long time)
    {
        Begin(json, name, "i", client: 0);
        json.WriteNumber("ts", time / PerMicrosecond);
        json.WriteString("s", "g");
        json.WriteEndObject();
    }

    private static void Begin(Utf8JsonWriter json, string name, string phase, int client)
    {
        json.WriteStartObject();
        json.WriteString("name", name);
        json.WriteString("ph", phase);
        json.WriteNumber("pid", 1);
        json.WriteNumber("tid", client);
    }
}

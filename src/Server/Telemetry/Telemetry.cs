using System.Collections;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using OpenTelemetry.Exporter;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;
using Starling.Training.Data.Catalogue;

namespace Starling.Server.Telemetry;

/// <summary>
/// Metrics for Prometheus, and metrics and traces over OTLP where the environment names a collector in
/// <c>OTEL_EXPORTER_OTLP_ENDPOINT</c>. OpenTelemetry's other variables apply too.
/// </summary>
internal static class Telemetry
{
    private const string Prefix = "OTEL_";
    private const string Endpoint = "OTEL_EXPORTER_OTLP_ENDPOINT";
    private const string Kestrel = "Microsoft.AspNetCore.Server.Kestrel";
    private static readonly string[] _grains = ["Microsoft.Orleans.Application", "Microsoft.Orleans.Runtime"];

    /// <summary>Registers collection and export.</summary>
    public static void AddTelemetry(this WebApplicationBuilder builder)
    {
        var variables = Variables();
        builder.Configuration.AddInMemoryCollection(variables);
        var hasCollector = !string.IsNullOrEmpty(variables.GetValueOrDefault(Endpoint));
        var telemetry = builder.Services.AddOpenTelemetry()
            .ConfigureResource(resource => resource.AddService("starling").AddEnvironmentVariableDetector())
            .WithMetrics(metrics => Collect(metrics, hasCollector));
        builder.Services.ConfigureOpenTelemetryMeterProvider(
            (provider, metrics) => metrics.AddView(View(provider.GetRequiredService<IMeterFactory>())));
        if (!hasCollector)
            return;
        builder.UseOrleans(silo => silo.AddActivityPropagation());
        telemetry.WithTracing(traces => traces
            .AddAspNetCoreInstrumentation(requests => requests.Filter = IsOfInterest)
            .AddSource(_grains)
            .AddOtlpExporter(Trust));
    }

    private static void Collect(MeterProviderBuilder metrics, bool hasCollector)
    {
        metrics.AddMeter(Instruments.MeterName, Kestrel).AddPrometheusExporter(prometheus =>
        {
            (prometheus.ScopeInfoEnabled, prometheus.TargetInfoEnabled) = (false, false);
            prometheus.ScrapeResponseCacheDurationMilliseconds = 0;
        });
        if (hasCollector)
            metrics.AddOtlpExporter(Trust);
    }

    // OpenTelemetry's own certificate variables take precedence. They are applied by the client factory that this would replace.
    private static void Trust(OtlpExporterOptions exporter)
    {
        if (TrustedRoots.PemFile is null || Variables().Keys.Any(name => name.EndsWith("_CERTIFICATE", StringComparison.Ordinal)))
            return;
        exporter.HttpClientFactory = () =>
        {
            var client = TrustedRoots.CreateClient();
            client.Timeout = TimeSpan.FromMilliseconds(exporter.TimeoutMilliseconds);
            return client;
        };
    }

    // Only this server's meters: several servers of one process have separate factories.
    private static Func<Instrument, MetricStreamConfiguration?> View(IMeterFactory meters) => instrument =>
        ReferenceEquals(instrument.Meter.Scope, meters)
        && (instrument.Meter.Name == Instruments.MeterName
            || instrument.Name is "kestrel.active_connections" or "kestrel.rejected_connections")
            ? null
            : MetricStreamConfiguration.Drop;

    // Health probes come every few seconds; do not trace them.
    private static bool IsOfInterest(HttpContext http) => http.Request.Path.Value is not ("/alive" or "/health" or "/metrics");

    // The server reads no other configuration from the environment.
    private static Dictionary<string, string?> Variables() => Environment.GetEnvironmentVariables().Cast<DictionaryEntry>()
        .Where(variable => ((string)variable.Key).StartsWith(Prefix, StringComparison.Ordinal))
        .ToDictionary(variable => (string)variable.Key, variable => (string?)variable.Value);
}

using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using OpenTelemetry.Metrics;
using Orleans.Dashboard;

namespace Starling.Server.Startup;

/// <summary>Puts a server together.</summary>
internal static class ServerParts
{
    // Calls that take longer are aborted.
    private static readonly TimeSpan _shutdown = TimeSpan.FromSeconds(5);

    public static WebApplication Build(ServerOptions options, ServerIdentity identity, Tokens tokens)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ApplicationName = "Starling.Server" });
        var join = new JoinState(options.Cluster is not null);
        builder.Services.AddSingleton(join);
        builder.Logging.AddServerLog(options, join);
        builder.WebHost.UseKestrel(kestrel => Listening.Configure(kestrel, options, identity));
        builder.UseOrleans(silo =>
        {
            silo.Services.AddSingleton(new ExecutionOptions(options.UsesClientGrains));
            silo.Join(options, identity).AddStarling(options.Data, options.Devices, options.ConnectionString, options.Catalogue);
            options.ReplaceServices?.Invoke(silo.Services);
            if (options.HasDashboard)
                silo.AddDashboard(dashboard => dashboard.HideTrace = true);
        });
        builder.AddTelemetry();
        AddServices(builder.Services, options, tokens);
        var app = builder.Build();
        Map(app, options);
        return app;
    }

    /// <summary>Makes the HTTP API write JSON with the names of metrics.csv and the experiment file.</summary>
    public static void AddApiJson(this IServiceCollection services) => services.ConfigureHttpJsonOptions(json =>
    {
        json.SerializerOptions.PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower;
        json.SerializerOptions.NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals;
    });

    private static void AddServices(IServiceCollection services, ServerOptions options, Tokens tokens)
    {
        services.AddSingleton(options);
        services.AddSingleton<IHostLifetime, CallersLifetime>();
        services.Configure<HostOptions>(host => host.ShutdownTimeout = _shutdown);
        services.AddSingleton(tokens);
        Policies.Add(services);
        services.AddSingleton<OpenRequests>();
        services.AddHostedService(provider => provider.GetRequiredService<OpenRequests>());
        services.AddSingleton<ExperimentControl>();
        services.AddSingleton<ExperimentDeletion>();
        services.AddSingleton<RunDownloads>();
        services.AddHostedService(provider => provider.GetRequiredService<DiskCleaner>());
        services.AddSingleton<Submissions>();
        services.AddSingleton<SiloBuilds>();
        services.AddSingleton<IRunSource, ServerRuns>();
        services.AddSingleton<RoundGauges>();
        services.AddSingleton<ExperimentCensus>();
        services.AddSingleton<ServerGauges>();
        services.AddSingleton<HostNames>();
        services.AddGrpc(grpc => grpc.Interceptors.Add<ProblemInterceptor>());
        services.Configure<RouteHandlerOptions>(routes => routes.ThrowOnBadRequest = true);
        services.AddApiJson();

        // Fewer generators of clients read OpenAPI 3.2.
        services.AddOpenApi(api => api.OpenApiVersion = Microsoft.OpenApi.OpenApiSpecVersion.OpenApi3_1);
        services.AddProbes(options);
        if (options.HasReflection)
            services.AddGrpcReflection();
    }

    private static void Map(WebApplication app, ServerOptions options)
    {
        // Create them now, so that they record from the first connection on.
        app.Services.GetRequiredService<MeterProvider>();
        app.Services.GetRequiredService<RoundGauges>();
        app.Services.GetRequiredService<ServerGauges>();
        app.UseMiddleware<HttpGuard>();
        app.UseAuthentication();
        app.UseAuthorization();
        app.Use(next => http => app.Services.GetRequiredService<OpenRequests>().Serve(http, next));
        app.MapGrpcService<ExperimentsService>().RequireAuthorization(Policies.Admin);
        app.MapGrpcService<FederationService>().RequireAuthorization(Policies.Client);
        if (options.HasReflection)
            app.MapGrpcReflectionService().RequireAuthorization(Policies.AnyToken);
        if (options.HasDashboard)
            app.MapOrleansDashboard(BearerHandler.DashboardPath).RequireAuthorization(Policies.Admin);
        app.MapExperiments(options);
        app.MapRuns().RequireAuthorization(Policies.Admin).WithTags("experiments");
        app.MapPage(options.HasDashboard);
        app.MapProbes();
        app.MapOpenApi("/openapi.json").AllowAnonymous();
    }
}

/// <summary>Whoever started the server ends it; the framework's own handling of signals would come in between.</summary>
internal sealed class CallersLifetime : IHostLifetime
{
    public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}

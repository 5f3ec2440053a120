using Microsoft.Extensions.DependencyInjection.Extensions;
using Orleans.Configuration;
using Orleans.Serialization;

namespace Starling.Server.Startup;

/// <summary>Registers the services of a silo.</summary>
internal static class SiloServices
{
    // Loading an experiment, a commit and an evaluation each hold a thread of the pool, which by itself begins with one per core and adds
    // one every half second. On few cores, messages would wait behind them.
    private const int SpareThreads = 3;

    /// <param name="folder">Where files are kept.</param>
    /// <param name="devices">Where this silo computes: cpu, or cuda:0,cuda:1 and the like.</param>
    /// <param name="database">
    /// Connection string of the PostgreSQL database for rows, which <see cref="DatabaseStart"/> has prepared; null: files in
    /// <paramref name="folder"/>.
    /// </param>
    /// <param name="catalogue">The algorithms, models and so on that experiments may name; null: Starling's own.</param>
    public static ISiloBuilder AddStarling(
        this ISiloBuilder silo, string folder, string devices, string? database = null, Catalogue? catalogue = null)
    {
        ThreadPool.GetMinThreads(out var workers, out var ports);
        ThreadPool.SetMinThreads(Math.Max(workers, Environment.ProcessorCount + SpareThreads), ports);
        DataFolder.Prepare(folder, storesRecords: database is null);
        var inputs = DataFolder.LocateScratch(folder, "inputs");
        var services = silo.Services;
        services.TryAddSingleton(TimeProvider.System);
        services.TryAddSingleton(new ExecutionOptions(UsesClientGrains: false));
        services.AddSingleton(new CommitPolicy());
        services.AddMetrics();

        // Lets these exception types cross silo boundaries. Any other arrives as an error of the serializer, which fails an experiment.
        services.Configure<ExceptionSerializationOptions>(exceptions =>
            exceptions.SupportedNamespacePrefixes.UnionWith([nameof(Starling), nameof(Npgsql)]));
        services.AddSingleton<IIncomingGrainCallFilter, OwnTurn>();
        services.AddSingleton<Instruments>();
        services.AddSingleton<Rejections>();
        if (database is not null)
            services.AddSingleton(_ => NpgsqlDataSource.Create(ConnectionPool.ApplyDefaults(database)));
        services.AddSingleton(new WriteGate(TimeProvider.System));
        services.AddSingleton(provider => CreateRecordStore(provider, folder));
        services.AddSingleton<ExperimentStore>();
        services.AddSingleton<FileChunks>();
        services.AddSingleton(provider => new PlugInCache(
            catalogue ?? Catalogue.BuiltIn, DataFolder.LocateScratch(folder, "submitted-code"),
            provider.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping));
        services.AddSingleton(provider => new LoadedExperiments(
            provider.GetRequiredService<ExperimentStore>(), provider.GetRequiredService<FileChunks>(), inputs,
            catalogue ?? Catalogue.BuiltIn, provider.GetRequiredService<PlugInCache>(), provider.GetRequiredService<WriteGate>(),
            NameSilo(provider), provider.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping,
            provider.GetRequiredService<ILogger<LoadedExperiments>>()));
        services.AddSingleton(provider => new DeviceTrainers(
            DeviceSetup.OfServer(devices, catalogue ?? Catalogue.BuiltIn), provider.GetRequiredService<TimeProvider>()));
        services.AddSingleton(_ => new ReplyFiles(DataFolder.LocateScratch(folder, "spool")));
        services.AddSingleton<ClusterView>();
        services.AddSingleton<Suspects>();
        services.AddSingleton(provider => new ClusterHealth(provider.GetRequiredService<ILocalSiloDetails>().SiloAddress));
        services.AddSingleton<Transfers>();
        services.AddSingleton<TransferHooks>();
        services.AddSingleton<Delivery>();
        services.AddSingleton<Holders>();
        services.AddSingleton(_ => new RunFolders(DataFolder.LocateScratch(folder, "publishing")));
        silo.Configure<SiloMessagingOptions>(messages => messages.MaxMessageBodySize = Transfers.MostWithContent);
        services.AddSingleton<SiloResources>();
        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<DiskCleaner>(provider, inputs));
        services.AddSingleton<SessionServices>();
        services.AddSingleton<SiteDirectory>();
        services.AddSingleton<FinalModelSender>();
        services.AddSingleton<Gateway>();
        services.AddHostedService(provider => provider.GetRequiredService<Gateway>());
        services.AddPlacementDirector<SiloPlacement, SiloPlacementDirector>();
        services.AddHostedService<Supervisor>();

        // The supervisor calls Orleans' management grain, the only stateless worker here, which would then be inspected twice a second.
        silo.Configure<StatelessWorkerOptions>(workers => workers.RemoveIdleWorkers = false);
        return silo;
    }

    // A single server has another silo port after each restart.
    private static string NameSilo(IServiceProvider provider) => provider.GetService<ServerOptions>()?.Cluster is null
        ? Environment.MachineName
        : $"{Environment.MachineName} ({provider.GetRequiredService<ILocalSiloDetails>().SiloAddress.Endpoint})";

    private static IRecordStore CreateRecordStore(IServiceProvider provider, string folder)
    {
        if (provider.GetService<NpgsqlDataSource>() is { } source)
            return new PostgresRecordStore(source);
        var reserve = new DiskReserve(DataFolder.LocateScratch(folder, "disk-reserve"));
        return new FileRecordStore(DataFolder.LocateRecords(folder), reserve, provider.GetRequiredService<WriteGate>());
    }
}

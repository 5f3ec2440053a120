using System.Collections.Concurrent;
using Grpc.Net.Client;
using Microsoft.Extensions.DependencyInjection;

namespace Starling.Server.Tests.External;

/// <summary>A server with the service for external clients, on a real socket and a directory of its own.</summary>
internal sealed class FederationHost : IAsyncDisposable
{
    private static readonly ConcurrentDictionary<int, Tokens> _running = [];

    private readonly StarlingServer _server;

    private FederationHost(StarlingServer server) => _server = server;

    public Uri Address => _server.GrpcUrl;

    public Uri HttpAddress => _server.HttpUrl;

    public SiloResources Resources => Service<SiloResources>();

    public ServerClock Clock => (ServerClock)Resources.Time;

    public ExperimentStore Store => Resources.Store;

    /// <summary>Starts a server; after a restart on the same port clients find it again.</summary>
    public static async Task<FederationHost> Start(string folder, int port = 0, Catalogue? catalogue = null, CommitHold? hold = null)
    {
        var server = await StarlingServer.StartAsync(RunningServer.Options(folder) with
        {
            Catalogue = catalogue ?? Catalogue.BuiltIn,
            GrpcUrl = new($"http://127.0.0.1:{port}"),
            ReplaceServices = services =>
            {
                new ServerClock().AddToServices(services);
                hold?.AddToServices(services);
            },
        });
        _running[server.GrpcUrl.Port] = server.Services.GetRequiredService<Tokens>();
        return new(server);
    }

    /// <summary>Returns a token for a client that cannot read the owner's. That of a host stays valid after a restart.</summary>
    public static string? FindToken(Uri server)
    {
        lock (_running)
            return _running.TryGetValue(server.Port, out var tokens) ? tokens.Create(Role.Admin, null, null) : AsOwner.FindToken(server);
    }

    /// <summary>Stores an experiment; the supervisor finds it.</summary>
    public string Submit(string yaml)
    {
        var experiment = ExperimentFile.Parse(yaml, "test.yaml");
        var id = $"{experiment.Name}-{Store.All().Count}";
        Store.Add(id, TestSubmission.Create(yaml, experiment));
        return id;
    }

    /// <summary>Stores an experiment and starts it without waiting for the supervisor's next tick.</summary>
    public async Task<string> Begin(string yaml)
    {
        var id = Submit(yaml);
        await Service<IGrainFactory>().GetGrain<IExperimentGrain>(id).Touch();
        return id;
    }

    /// <summary>Waits until an experiment is over.</summary>
    public async Task<ExperimentStatus> End(string id)
    {
        await Wait.Until(() => !Store.Status(id).IsActive, $"{id} is over; it is at round {Store.RoundsDone(id)}");
        return Store.Status(id);
    }

    public T Service<T>()
        where T : notnull => _server.Services.GetRequiredService<T>();

    public GrpcChannel Channel() => ServerChannel.Open(Address);

    public ValueTask DisposeAsync()
    {
        _running.TryRemove(Address.Port, out _);
        return _server.DisposeAsync();
    }
}

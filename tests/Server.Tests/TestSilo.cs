using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Starling.Server.Tests;

/// <summary>A silo in this process on a directory of its own.</summary>
internal sealed class TestSilo : IAsyncDisposable
{
    private readonly IHost _host;
    private readonly int _port;
    private bool _sharesRecords;

    private TestSilo(IHost host, int port)
    {
        _host = host;
        _port = port;
    }

    public SiloResources Resources => Of<SiloResources>();

    public ExperimentStore Store => Resources.Store;

    public IGrainFactory Grains => Of<IGrainFactory>();

    public static Task<TestSilo> Start(string folder, Action<ISiloBuilder>? more = null) => Start(silo =>
    {
        silo.AddStarling(folder, "cpu");
        more?.Invoke(silo);
    });

    /// <summary>A silo whose rows are in a database.</summary>
    public static Task<TestSilo> StartOnDatabase(string connection)
    {
        DatabaseStart.Prepare(connection);
        return Start(silo => silo.AddStarling(Path.Combine(Path.GetTempPath(), "starling-test-silos", Path.GetRandomFileName()), "cpu", connection));
    }

    /// <summary>Another silo of the same cluster, with the same rows.</summary>
    public Task<TestSilo> StartAnother(string folder, Action<ISiloBuilder> more) => Start(
        silo =>
        {
            silo.AddStarling(folder, "cpu");
            silo.Services.AddSingleton(Of<IRecordStore>());
            _sharesRecords = true;
            more(silo);
        },
        _port);

    private static async Task<TestSilo> Start(Action<ISiloBuilder> configure, int? first = null)
    {
        var port = FreePort.Next();
        var builder = Host.CreateApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.Logging.AddSimpleConsole().SetMinimumLevel(LogLevel.Warning);
        builder.UseOrleans(silo =>
        {
            silo.UseLocalhostClustering(port, FreePort.Next(), new(IPAddress.Loopback, first ?? port));
            configure(silo);
        });
        var host = builder.Build();

        // Tests run the rounds of this inactive experiment by hand, so the supervisor must not unload it.
        host.Services.GetRequiredService<LoadedExperiments>().InUse["held"] = true;
        await host.StartAsync();
        return new(host, port);
    }

    /// <summary>Waits until this silo and another know of each other, and what grains they have.</summary>
    public async Task Meet(TestSilo other)
    {
        await Wait.Until(() => KnowsTwo(this) && KnowsTwo(other), "the two silos know of each other");

        static bool KnowsTwo(TestSilo silo) =>
            silo.Resources.Cluster.Silos.Length == 2 && silo.Of<IClusterManifestProvider>().Current.Silos.Count == 2;
    }

    public T Of<T>()
        where T : notnull => _host.Services.GetRequiredService<T>();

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
        await Grains.GetGrain<IExperimentGrain>(id).Touch();
        return id;
    }

    /// <summary>Stores an experiment that no aggregator takes up, so that a test makes its rounds.</summary>
    public async Task<ManualRounds> LoadByHand(string id, string yaml)
    {
        Store.SetStatus(id, new(ExperimentPhase.Cancelled, "", null));
        Store.Add(id, new(yaml, id, ExperimentFile.Parse(yaml, "test.yaml").Rounds, DateTimeOffset.UnixEpoch, []));
        return new((await Resources.LoadAsync(id)).Setup, id, Resources.ReplyFiles);
    }

    /// <summary>Loads an experiment's committed rounds, as its aggregator does.</summary>
    /// <param name="log">Receives a line for each damaged record.</param>
    /// <param name="store">Replaces the silo's store.</param>
    public async Task<CommittedRun> Load(string id, ILogger log, ExperimentStore? store = null) =>
        await new Recovery(new(id, Resources with { Store = store ?? Store }, Grains, log)).Load(await Resources.LoadAsync(id));

    /// <summary>Waits until an experiment has made so many rounds, and says how many it has made then.</summary>
    public async Task<int> Reach(string id, int rounds)
    {
        await Wait.Until(() => Store.RoundsDone(id) >= rounds || !Store.Status(id).IsActive, $"{id} reaches round {rounds}");
        Assert.True(Store.RoundsDone(id) >= rounds, $"{id} ended before round {rounds}: {Store.Status(id)}");
        return Store.RoundsDone(id);
    }

    /// <summary>Waits until an experiment is over.</summary>
    public Task<ExperimentStatus> End(string id, int seconds = 60) =>
        Wait.Until(() => Task.FromResult(Store.Status(id)), status => !status.IsActive, $"{id} ends", seconds);

    public async ValueTask DisposeAsync()
    {
        await _host.StopAsync();

        // The other silo may outlive this one, and writes through its store.
        if (!_sharesRecords)
            await Of<WriteGate>().Close();
        _host.Dispose();
    }
}

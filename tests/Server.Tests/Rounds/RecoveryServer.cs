using System.Collections.Immutable;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Starling.Server.Tests.Rounds;

/// <summary>A server on <see cref="MemoryRecords"/> that runs a tiny experiment, and then copies of its records, one at a time.</summary>
internal sealed class RecoveryServer : IAsyncDisposable
{
    public const int Rounds = 7;
    public const int GroupRounds = 3;

    // An undisturbed run makes fewer than 120 changes.
    private const int MaxChanges = 500;

    private readonly TempFolder _folder = new();
    private bool _hasExternalClient;
    private int _copies;

    private RecoveryServer(MemoryRecords records) => Records = records;

    public MemoryRecords Records { get; }

    public RunningServer Running { get; private set; } = null!;

    public ExperimentStore Store => new(Records);

    public IGrainFactory Grains => Running.Server.Services.GetRequiredService<IGrainFactory>();

    /// <param name="mode">Selects the storage and the policy. The experiment decides between waiting and trailing commits.</param>
    public static async Task<RecoveryServer> Start(string mode, Action<IServiceCollection>? configure = null)
    {
        var server = new RecoveryServer(mode is "gathered" or "batched" ? new BatchMemoryRecords() : new MemoryRecords());
        server.Running = await RunningServer.Start(RunningServer.Options(server._folder["server"]) with
        {
            ReplaceServices = services =>
            {
                services.AddSingleton<IRecordStore>(server.Records);
                if (mode == "deferred")
                    services.AddSingleton<CommitPolicy>(new SmallGroups());
                configure?.Invoke(services);
            },
        });
        return server;
    }

    public static string Describe(string name)
    {
        var algorithm = name switch
        {
            "dfedsam" => "{ name: dfedsam }\ntopology: { kind: ring }",
            "asynchronous" => "{ name: scaffold }\ndevices: { kind: durations, seconds: [2, 3, 4] }\nschedule: { kind: asynchronous, concurrency: 2 }",
            "sampled" => "{ name: fedspeed }\nparticipation: { kind: uniform, count: 1 }\noutput: { trajectory: true }",
            _ => $"{{ name: {name} }}",
        };
        return $$"""
            seed: 5
            rounds: {{Rounds}}
            data: { source: synthetic, clients: 3, synthetic: { kind: least-squares, samples: 12, features: 4 } }
            model: { kind: linear, loss: half_squared_error }
            local: { steps: 1, batch_size: 2, learning_rate: 0.001 }
            evaluation: { every: 0 }
            algorithm: {{algorithm}}
            """;
    }

    /// <summary>Describes an experiment whose third client is external. <see cref="Finish"/> runs that client.</summary>
    public static string DescribeExternal(string algorithm) => $$"""
        seed: 5
        rounds: {{Rounds}}
        data: { source: digits, clients: 2, external_clients: 1 }
        model: { kind: linear }
        local: { steps: 1, batch_size: 2, learning_rate: 0.01 }
        evaluation: { every: 0 }
        algorithm: { name: {{algorithm}} }
        """;

    /// <summary>Empties the cache at every write. Even the lowest <c>max_memory</c> has room for these tiny states.</summary>
    public void DisableCache() => Records.BeforeWrite = key =>
    {
        foreach (var experiment in Running.Server.Services.GetRequiredService<LoadedExperiments>().FindLoaded(key.Experiment))
            experiment.Cache.Evict(long.MaxValue);
    };

    public async Task<RecordedRun> Run(string yaml)
    {
        _hasExternalClient = yaml.Contains("external_clients", StringComparison.Ordinal);
        if (_hasExternalClient)
            ExternalDigits.Export(Digits.Of("fedavg"), _folder.Path);
        return await Finish((await Running.Submit(yaml)).Id);
    }

    /// <summary>Stores a snapshot as a new experiment, of which the server has nothing in memory.</summary>
    public string Restore(StoreSnapshot snapshot)
    {
        var id = $"copy-{_copies++}";
        Records.Restore(id, snapshot);
        return id;
    }

    public Task<RecordedRun> Recover(StoreSnapshot snapshot) => Finish(Restore(snapshot));

    public async Task<RecordedRun> Finish(string id)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        var joining = _hasExternalClient ? Join(id, timeout.Token) : Task.CompletedTask;
        await Grains.GetGrain<IExperimentGrain>(id).Touch();
        await Wait.Until(() => !Store.Status(id).IsActive || Records.GetHistory(id).Count > MaxChanges, $"{id} ends");
        await timeout.CancelAsync();
        await Task.WhenAny(joining);
        Assert.True(Records.GetHistory(id).Count <= MaxChanges, $"{id} does not end within {MaxChanges} changes.");
        return new(id, Store.Status(id), Records.GetHistory(id));
    }

    public async ValueTask DisposeAsync()
    {
        await Running.DisposeAsync();
        _folder.Dispose();
    }

    private async Task Join(string id, CancellationToken cancellation)
    {
        var samples = ExternalDigits.Read(_folder["client-0.npz"]);
        await new Joiner(new(Running.Server.GrpcUrl, id, 2, samples, _folder["state"])).Run(cancellation);
    }

    // The count continues across experiments, so a recovery usually forms other groups than the original run did.
    private sealed class SmallGroups() : CommitPolicy(largeRoundBytes: 0)
    {
        private int _rounds;

        public override bool IsDue(TimeSpan uncommitted, TimeSpan longestRound, long bytes, int records, TimeSpan lastWrite = default) =>
            Interlocked.Increment(ref _rounds) % GroupRounds == 0;
    }
}

/// <summary>An experiment that has ended, with its records after every change.</summary>
internal sealed record RecordedRun(string Id, ExperimentStatus Status, ImmutableList<StoreSnapshot> History)
{
    /// <summary>The number of rounds that stayed committed throughout.</summary>
    public int RoundsKept => History.Min(snapshot => snapshot.RoundsDone);

    /// <summary>The last moment before a later round was committed, at which the most old states have been deleted.</summary>
    public StoreSnapshot FindSnapshot(int round) => History.Last(snapshot => snapshot.RoundsDone <= round && !snapshot.Has(Table.RunFile));
}

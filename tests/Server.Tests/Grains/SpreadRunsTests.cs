using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Starling.Server.Tests.Grains;

/// <summary>Where experiments run on two silos.</summary>
[Slow]
public sealed class SpreadRunsTests : IAsyncLifetime, IDisposable
{
    private const int Endless = 1_000_000;
    private readonly ExecutionOptions _nodeGrains = new(UsesClientGrains: false) { UsesNodeGrains = true };
    private readonly TempFolder _folder = new();
    private readonly CallLog _log = new();
    private readonly List<BrokenMachine> _machines = [];
    private TestSilo[] _silos = [];

    private TestSilo One => _silos[0];

    public async Task InitializeAsync()
    {
        var one = await TestSilo.Start(_folder["one"], Configure);
        _silos = [one, await one.StartAnother(_folder["other"], Configure)];
        await one.Meet(_silos[1]);
    }

    public async Task DisposeAsync()
    {
        await _silos[1].DisposeAsync();
        await One.DisposeAsync();
    }

    public void Dispose() => _folder.Dispose();

    [Long]
    [Theory]
    [InlineData("fedspeed")]
    [InlineData("dfedsam")]
    [InlineData("asynchronous")]
    public async Task AnExperiment_LendsASiloToTheNextOne_AndKeepsItsHashes(string name)
    {
        // Slow calls keep the number of rounds small.
        _log.Before = call => call.Method is "Begin" or "Dispatch" or "MayContinue" ? Wait.Pause(30) : Task.CompletedTask;
        var first = await One.Begin(Describe(name, Endless));
        await Wait.Until(() => FindSilosOf(first).Length == 2 && One.Store.RoundsFinished(first) > 1, "it runs on both silos");

        var second = await One.Begin(Digits.Of("dfedavg", Endless));
        await Wait.Until(() => FindSilosOf(first).Length == 1, "it has left a silo");
        var rounds = One.Store.RoundsFinished(first) + 2;
        await Wait.Until(() => One.Store.RoundsFinished(first) >= rounds && One.Store.RoundsDone(second) > 0, "both continue");

        Assert.NotSame(Assert.Single(FindSilosOf(first)), Assert.Single(FindSilosOf(second)));
        Assert.Single((await One.Grains.GetGrain<IAggregatorGrain>(first).DescribeActivity()).Silos);
        await One.Grains.GetGrain<IExperimentGrain>(second).Cancel();
        await Wait.Until(() => FindSilosOf(first).Length == 2, "it has the silo back");
        rounds = One.Store.RoundsFinished(first) + 2;
        await Wait.Until(() => One.Store.RoundsFinished(first) >= rounds, "it continues on both");
        await One.Grains.GetGrain<IExperimentGrain>(first).Cancel();
        var hashes = Enumerable.Range(1, rounds).Select(round => One.Store.RequireCommit(first, round).Record.StateHash);
        Assert.Equal(Digits.InProcess(Describe(name, rounds)).StateHashes, hashes);
    }

    [Theory]
    [InlineData(16, 0)]
    [InlineData(2000, 1)]
    public async Task ANodesMessage_CrossesOncePerSilo(int hidden, int fetchesPerMessage)
    {
        const int Messages = 6 * 3;
        var yaml = Digits.Of("dfedsam", rounds: 3).Replace("kind: ring", "kind: complete").Replace("[16]", $"[{hidden}]");

        var status = await One.End(await One.Begin(yaml));

        Assert.Equal(Digits.InProcess(yaml).FinalHash, status.FinalHash);
        Assert.Equal(Messages, _log.Calls.Count(call => call.Method == nameof(IRelayGrain.Relay)));

        // A slow round has some messages repeated, and those are fetched separately.
        var repeats = _log.Calls.Count(call => call.Method == nameof(INodeGrain.Repeat));
        var fetches = _log.Calls.Count(call => call.Method == nameof(IHolderGrain.ReadMessage));
        Assert.InRange(fetches, fetchesPerMessage * Messages, fetchesPerMessage * (Messages + repeats));
    }

    [Fact]
    public async Task NodesOnTwoSilos_KeepTheirOptimiserState()
    {
        var yaml = Describe("dfedsam", rounds: 5).Replace("rate: 0.05", "rate: 0.05, optimizer: { kind: momentum, keep_state: true }");

        Assert.Equal(Digits.InProcess(yaml).FinalHash, (await One.End(await One.Begin(yaml))).FinalHash);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task ASiloThatCannotLoadARun_IsAvoided_AndNamedIfNoneCan(int broken)
    {
        var yaml = Digits.Of("dfedsam");
        _machines[broken].IsBroken = true;
        Assert.Equal(Digits.InProcess(yaml).FinalHash, (await One.End(await One.Begin(yaml))).FinalHash);

        _machines[1 - broken].IsBroken = true;
        var id = await One.Begin(yaml);
        Assert.Matches(@"^Silo machine-\d cannot load the experiment: NumPy is missing", (await One.End(id)).Message);

        _machines[broken].IsBroken = false;
        await One.Grains.GetGrain<IExperimentGrain>(id).Resume();
        Assert.Equal(ExperimentPhase.Complete, (await One.End(id)).Phase);
    }

    // With this model, the synchronous experiments hold uncommitted states on both silos.
    private static string Describe(string name, int rounds) => name == "asynchronous"
        ? Digits.Asynchronous(rounds)
        : Digits.Of(name, rounds, "evaluation: { every: 0 }").Replace("[16]", "[3000]").Replace("rate: 0.05", "rate: 0.001");

    private TestSilo[] FindSilosOf(string id) => Array.FindAll(_silos, silo => silo.Resources.Experiments.Ids.Contains(id));

    private void Configure(ISiloBuilder silo) => silo.Services.AddSingleton<IIncomingGrainCallFilter>(_log).AddSingleton(_nodeGrains).AddSingleton(provider =>
    {
        var name = $"machine-{_machines.Count}";
        _machines.Add(new(provider.GetRequiredService<IRecordStore>()));
        return new LoadedExperiments(
            new(_machines[^1]), provider.GetRequiredService<FileChunks>(), _folder[name], Catalogue.BuiltIn,
            provider.GetRequiredService<PlugInCache>(), provider.GetRequiredService<WriteGate>(), name, CancellationToken.None);
    });

    // Only the loading of experiments reads through this store.
    private sealed class BrokenMachine(IRecordStore rows) : ForwardingRows(rows)
    {
        public bool IsBroken { get; set; }

        public override WireBuffer? Read(RecordKey key) => IsBroken ? throw new InputException("NumPy is missing.") : base.Read(key);
    }
}

using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Starling.Server.Tests.Rounds;

/// <summary>A supervised silo in this process. A crash copies the records, and the next silo starts from that copy.</summary>
internal sealed class CrashingSilo : IAsyncDisposable
{
    /// <summary>The record of an experiment whose second loss in round 1 has not been counted yet.</summary>
    public static readonly LossRecord Suspect = LossRecord.Empty.AddLoss(1) with { Silo = "127.0.0.1:1@1" };

    private readonly TempFolder _folder = new();
    private MemoryRecords? _afterCrash;

    public MemoryRecords Records { get; private set; } = new();

    public ExperimentStore Store => new(Records);

    public ServerClock Clock { get; } = new();

    public CallLog Calls { get; } = new();

    public TestSilo Silo { get; private set; } = null!;

    /// <summary>Decides from an experiment and a round whether the silo crashes just before that round is finished.</summary>
    public Func<string, int, bool> Crashes { get; set; } = (_, _) => false;

    /// <summary>For each crash, its cause, that experiment's committed rounds, and the experiments that were running alone.</summary>
    public ConcurrentQueue<(string Id, int Committed, string[] Alone)> History { get; } = [];

    public void Add(string id, string yaml, LossRecord? losses = null, string? program = null)
    {
        var submission = TestSubmission.Create(yaml, ExperimentFile.Parse(yaml, "test.yaml"));
        Store.SetLosses(id, losses ?? LossRecord.Empty);
        Store.Add(id, submission with { Program = program, ProgramName = program });
        Store.SetStatus(id, new(ExperimentPhase.Running, "", null));
    }

    public async Task Start(Action<ISiloBuilder>? configure = null)
    {
        var records = Records;
        records.BeforeWrite = key => CrashIfDue(records, key);
        Silo = await TestSilo.Start(_folder.Path, silo =>
        {
            silo.Services.AddSingleton<IRecordStore>(records).AddSingleton<IIncomingGrainCallFilter>(Calls);
            silo.Services.AddSingleton<CommitPolicy>(new NeverDue());
            Clock.AddToServices(silo.Services);
            configure?.Invoke(silo);
        });
    }

    /// <summary>Restarts the silo after each crash, until no experiment is active.</summary>
    public async Task RunToEnd()
    {
        while (true)
        {
            await Wait.Until(() => _afterCrash is not null || Store.Active().Count == 0, "the silo crashes or all experiments end");
            if (_afterCrash is null)
                return;
            Assert.InRange(History.Count, 1, 10);
            await Silo.DisposeAsync();
            Records = _afterCrash;
            _afterCrash = null;
            await Start();
        }
    }

    public Task<string> WaitForMessage(string id, string part) =>
        Wait.Until(Silo.Grains.GetGrain<IAggregatorGrain>(id).Waiting, text => text.Contains(part), $"{id} says '{part}'");

    public async ValueTask DisposeAsync()
    {
        await Silo.DisposeAsync();
        _folder.Dispose();
    }

    private void CrashIfDue(MemoryRecords records, RecordKey key)
    {
        lock (History)
        {
            var isAlive = _afterCrash is null && records == Records;
            if (!isAlive || key.Table is not (Table.Progress or Table.Commit) || !Crashes(key.Experiment, key.Round))
                return;
            var copy = new MemoryRecords();
            foreach (var id in Store.All())
                copy.Restore(id, records.GetHistory(id)[^1]);
            string[] alone = [.. Store.Active().Where(id => Store.ReadLosses(id) is { MustRunAlone: true, Silo: not null })];
            History.Enqueue((key.Experiment, Store.RoundsDone(key.Experiment), alone));
            _afterCrash = copy;
        }
    }

    private sealed class NeverDue : CommitPolicy
    {
        public override bool IsDue(TimeSpan uncommitted, TimeSpan longestRound, long bytes, int records, TimeSpan lastWrite = default) => false;
    }
}

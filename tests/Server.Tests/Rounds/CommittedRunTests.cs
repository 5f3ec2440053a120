using Starling.Server.Tests.Hostile;
using Xunit;

namespace Starling.Server.Tests.Rounds;

/// <summary>A silo that was cut off believes to be in charge of an experiment, with which another has gone on.</summary>
[Slow]
public sealed class CommittedRunTests : IDisposable
{
    private const int All = 40;
    private readonly TempFolder _folder = new();
    private readonly RejectionLog _damaged = new();

    public void Dispose()
    {
        _damaged.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task RoundsOfAnother_AreNotTakenBack()
    {
        await using var silo = await TestSilo.Start(_folder.Path);
        var id = silo.Submit(Digits.Of("fedspeed", rounds: All));
        await silo.End(id);
        var experiment = await silo.Resources.LoadAsync(id);
        var stale = new Recovery(new(id, silo.Resources, silo.Grains, _damaged));

        stale.ReportDamage("A state of round 2 is missing.");
        await stale.Load(experiment);
        Assert.Equal(All, silo.Store.RoundsDone(id));

        silo.Store.Records.Delete(new(id, Table.Commit, 0, All - 1));
        await stale.Load(experiment);
        Assert.Equal(All - 2, silo.Store.RoundsDone(id));
    }

    [Fact]
    public async Task StatesThatAnotherHasRemoved_AreNotDamaged()
    {
        await using var silo = await TestSilo.Start(_folder.Path);
        var id = silo.Submit(Digits.Of("fedspeed", rounds: All));
        await silo.End(id);

        var run = await Load(silo, id, new(new LateRows(new FileRecordStore(Path.Combine(_folder.Path, "experiments")), 20)));

        Assert.Equal(All + 1, run.NextRound);
        Assert.Empty(_damaged.Lines);
        Assert.Equal(All, silo.Store.RoundsDone(id));
    }

    private Task<CommittedRun> Load(TestSilo silo, string id, ExperimentStore store) => silo.Load(id, _damaged, store);

    // Whoever asks for the first time learns of a few rounds only, as if the others were made right after that.
    private sealed class LateRows(IRecordStore rows, int known) : ForwardingRows(rows)
    {
        private bool _isAsked;

        public override IReadOnlyList<int> Rounds(string experiment, Table table, int owner = 0)
        {
            var rounds = base.Rounds(experiment, table, owner);
            if (_isAsked || table != Table.Commit)
                return rounds;
            _isAsked = true;
            return [.. rounds.Where(round => round <= known)];
        }
    }
}

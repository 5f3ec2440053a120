using Microsoft.Extensions.Hosting.Internal;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Starling.Server.Tests.Api;

public sealed class WatchTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact(Timeout = 60_000)]
    public async Task StorageThatIsAwayWhenTheExperimentHasEnded_HidesNoRound()
    {
        var store = new ExperimentStore(new AwayOnce(new FileRecordStore(_folder.Path), round: 2));
        store.Add("e", new("", "e", 3, DateTimeOffset.UnixEpoch, []));
        for (var round = 1; round <= 3; round++)
            store.Add("e", [new(new() { Round = round }, [], [], [], [], false)], null);
        store.SetStatus("e", new(ExperimentPhase.Complete, "", "hash"));
        var control = new ExperimentControl(
            store, new(new FileRecordStore(_folder.Path)), null!, TimeProvider.System, new ApplicationLifetime(NullLogger<ApplicationLifetime>.Instance),
            new(Orleans.Runtime.SiloAddress.Zero), null!, NullLogger<ExperimentControl>.Instance);

        var rounds = new List<int>();
        await foreach (var item in control.Watch("e", 1, CancellationToken.None))
            rounds.AddRange(item.Round is { } round ? [(int)round.Round] : []);

        Assert.Equal([1, 2, 3], rounds);
    }

    private sealed class AwayOnce(IRecordStore rows, int round) : ForwardingRows(rows)
    {
        private bool _wasAway;

        public override WireBuffer? Read(RecordKey key)
        {
            if (_wasAway || key.Table != Table.Commit || key.Round != round)
                return base.Read(key);
            _wasAway = true;
            throw new TimeoutException("The database does not answer.");
        }
    }
}

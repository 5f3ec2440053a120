using Microsoft.Extensions.DependencyInjection;

namespace Starling.Server.Tests.Storage;

/// <summary>Keeps experiments from committing a later round, so that a test can interrupt them without racing the server.</summary>
/// <remarks>The write fails as in an outage. Unlike a blocked write, this holds no thread, and does not delay the server's stop.</remarks>
internal sealed class CommitHold(int lastRound)
{
    private volatile int _lastRound = lastRound;

    public void HoldAfter(int round) => _lastRound = round;

    public void Release() => _lastRound = int.MaxValue;

    public void AddToSilo(ISiloBuilder silo) => AddToServices(silo.Services);

    public void AddToServices(IServiceCollection services) => ForwardingRows.WrapStore(services, records => new HeldRecords(records, this));

    private sealed class HeldRecords(IRecordStore records, CommitHold hold) : ForwardingRows(records)
    {
        protected override void BeforeAdd(RecordKey key)
        {
            if (key.Table == Table.Commit && key.Round > hold._lastRound)
                throw new IOException($"The test holds the commit of round {key.Round}.");
        }
    }
}

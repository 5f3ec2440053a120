namespace Starling.Server.Execution;

/// <summary>
/// Holds a test bed's first round until the devices have their samples. Their download would otherwise count against the round's deadline
/// and its time. Use it only within the aggregator's turns.
/// </summary>
internal sealed class TestBedStart(RunSetup setup, AggregatorContext context)
{
    private static readonly TimeSpan _pollInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan _maxPreparation = TimeSpan.FromHours(1);

    // Sessions report once per second, and idle followers ask for work every five seconds.
    private static readonly TimeSpan _grace = TimeSpan.FromSeconds(7);

    private readonly TimeProvider _time = context.Silo.Time;
    private readonly Dictionary<int, long> _lastPreparing = [];

    public void NotePreparing(int client) => _lastPreparing[client] = _time.GetTimestamp();

    /// <summary>Waits one deadline for devices that are absent, and up to an hour for those that are loading their samples.</summary>
    public async Task WaitForDevices(CancellationToken cancellation)
    {
        var begun = _time.GetTimestamp();
        var deadline = setup.Experiment.Federation.RoundDeadlineSeconds;
        int[] missing = [.. Enumerable.Range(0, setup.Clients)];
        while (true)
        {
            missing = [.. missing.Except(await context.Grains.FindConnected(context.Id, missing, setup.IsGossip))];
            cancellation.ThrowIfCancellationRequested();
            var waited = _time.GetElapsedTime(begun);
            var preparing = waited < _maxPreparation ? Array.FindAll(missing, IsPreparing) : [];
            if (missing.Length == 0 || (preparing.Length == 0 && waited.TotalSeconds >= deadline))
                break;
            if (waited >= _grace)
                context.Waiting.ForDevices([.. missing.Except(preparing)], preparing, deadline);
            await Task.Delay(_pollInterval, _time, cancellation);
        }

        context.Waiting.Over();
    }

    private bool IsPreparing(int client) => _lastPreparing.TryGetValue(client, out var heard) && _time.GetElapsedTime(heard) < _grace;
}

namespace Starling.Server.Grains;

/// <summary>Monitors a round while its blocks are working. Use it only within the aggregator's turns.</summary>
internal sealed class RoundWatch(IGrainFactory grains, SiloResources silo, Waiting waiting)
{
    // Shorter waits are not reported.
    private static readonly TimeSpan _minReported = TimeSpan.FromSeconds(2);
    private bool _isLooking;

    /// <summary>Retries blocks whose activation or silo was lost, and reports which external clients the round is waiting for.</summary>
    /// <param name="isOpen">Returns whether the round is still open.</param>
    public async Task Look(CommittedRun run, OpenRound open, Func<bool> isOpen)
    {
        if (_isLooking)
            return;
        _isLooking = true;
        try
        {
            var blocks = new BlockOrders(grains, silo, open);
            await blocks.SendLost(isOpen);
            if (run.Experiment.Setup.HasExternalClients && silo.Time.GetElapsedTime(open.Begun) >= _minReported
                && await blocks.Awaited() is var awaited && isOpen())
            {
                waiting.For(open.At.Round, awaited, run.Needed());
            }
        }
        catch (Exception e) when (e is OrleansException or TimeoutException)
        {
            waiting.Paused("a silo is not responding; its blocks will restart on another silo.");
            throw;
        }
        finally
        {
            _isLooking = false;
        }
    }
}

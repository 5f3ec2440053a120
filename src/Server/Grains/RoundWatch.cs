namespace Starling.Server.Grains;

/// <summary>Looks after a round while its blocks work. Used within the aggregator's turns.</summary>
internal sealed class RoundWatch(IGrainFactory grains, SiloResources silo, Waiting waiting)
{
    // Shorter waits are not reported.
    private static readonly TimeSpan _minReported = TimeSpan.FromSeconds(2);
    private bool _isLooking;

    /// <summary>Retries the blocks whose activation or silo is lost, and says which external clients the round waits for.</summary>
    /// <param name="isOpen">Whether the round still is.</param>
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
            waiting.Paused("a silo does not respond; its blocks restart on another one.");
            throw;
        }
        finally
        {
            _isLooking = false;
        }
    }
}

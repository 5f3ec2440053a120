namespace Starling.Server.Grains;

/// <summary>
/// Yields before every grain call to avoid a deadlock in Orleans 10. The first call of a new activation runs while the activation's lock is
/// held, and sending a message takes the receiver's lock. Two new activations that call each other before their first await would therefore
/// block each other, and one thread each, forever.
/// </summary>
internal sealed class OwnTurn : IIncomingGrainCallFilter
{
    public async Task Invoke(IIncomingGrainCallContext context)
    {
        await Task.Yield();
        await context.Invoke();
    }
}

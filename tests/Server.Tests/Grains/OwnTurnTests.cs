using Xunit;

namespace Starling.Server.Tests.Grains;

/// <summary>New activations may call each other in their first call.</summary>
[Slow]
public sealed class OwnTurnTests : IDisposable
{
    private const int Pairs = 3000;

    private readonly TempFolder _folder = new();

    [Fact(Timeout = 120_000)]
    public async Task NewActivations_ThatCallEachOther_DoNotWaitForEachOther()
    {
        await using var silo = await TestSilo.Start(_folder.Path);

        for (var pair = 0; pair < Pairs; pair++)
        {
            var (one, other) = (silo.Grains.GetGrain<INeighbourGrain>(2 * pair), silo.Grains.GetGrain<INeighbourGrain>((2 * pair) + 1));
            await Task.WhenAll(one.Call((2 * pair) + 1), other.Call(2 * pair)).WaitAsync(TimeSpan.FromSeconds(20));
        }
    }

    public void Dispose() => _folder.Dispose();
}

public interface INeighbourGrain : IGrainWithIntegerKey
{
    Task Call(long neighbour);

    Task Receive();
}

[Orleans.Concurrency.Reentrant]
public sealed class NeighbourGrain : Grain, INeighbourGrain
{
    // The pause lets the neighbour be activated meanwhile.
    public Task Call(long neighbour)
    {
        Thread.SpinWait(2000);
        return GrainFactory.GetGrain<INeighbourGrain>(neighbour).Receive();
    }

    public Task Receive() => Task.CompletedTask;
}

using Xunit;

namespace Starling.Server.Tests.Silos;

[Integration]
public sealed class TrainersTests
{
    private const string Yaml =
        """
        rounds: 1
        data: { source: digits, train_samples: 40, clients: 2 }
        model: { kind: linear }
        local: { steps: 1, batch_size: 4, learning_rate: 0.1 }
        algorithm: { name: fedavg }
        """;

    private static readonly TimeSpan _patience = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task SmallClients_GetATurnBetweenLargeOnes_AndAStuckThreadDoesNotBlockDisposal()
    {
        using var folder = new TempFolder();
        await using var silo = await TestSilo.Start(folder.Path);
        await silo.LoadByHand("large", Yaml);
        await silo.LoadByHand("small", Yaml);
        var large = await silo.Resources.LoadAsync("large");
        var small = await silo.Resources.LoadAsync("small");
        using var started = new SemaphoreSlim(0);
        using var released = new SemaphoreSlim(0);
        using var trainers = new Trainers(ComputeTarget.Host, 1) { StopTimeout = TimeSpan.FromMilliseconds(50) };
        var first = trainers.Run(large, 1000, _ => HoldThread());
        var second = trainers.Run(large, 1000, _ => HoldThread());
        Assert.True(await started.WaitAsync(_patience));

        var between = trainers.Run(small, 1, _ => started.CurrentCount == 0);
        released.Release();
        Assert.True(await first);
        Assert.True(await between);

        Assert.True(await started.WaitAsync(_patience));
        trainers.Dispose();
        released.Release();
        Assert.True(await second);

        bool HoldThread()
        {
            started.Release();
            return released.Wait(_patience);
        }
    }
}

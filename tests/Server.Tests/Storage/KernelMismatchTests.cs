using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Starling.Server.Tests.Storage;

[Integration]
public sealed class KernelMismatchTests
{
    private const string Yaml =
        """
        name: kernels
        rounds: 2
        data: { source: digits, train_samples: 40, clients: 2 }
        model: { kind: linear }
        local: { steps: 1, batch_size: 4, learning_rate: 0.1 }
        algorithm: { name: fedavg }
        """;

    [Fact]
    public async Task AnExperimentThatWasSubmittedWithOtherKernels_IsMarked_WithBothSignatures()
    {
        using var folder = new TempFolder();
        await using var server = await RunningServer.Start(folder.Path);
        var silo = server.Server.Services.GetRequiredService<SiloResources>();
        var same = (await server.Submit(Yaml)).Id;
        silo.Store.SetStatus("other", new(ExperimentPhase.Cancelled, "", null));
        silo.Store.Add("other", silo.Store.Submission(same)! with { Kernels = "another GPU" });

        await silo.LoadAsync(same);
        await silo.LoadAsync("other");

        var other = await server.Experiments.GetAsync(new() { Id = "other" });
        Assert.True(other.MixedKernels);
        Assert.Contains($"'another GPU', but a silo loaded it with '{silo.Store.Submission(same)!.Kernels}'", other.Notes[^1]);
        Assert.False(silo.Store.HasOtherKernels(same));
    }
}

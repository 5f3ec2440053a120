using Xunit;

namespace Starling.Server.Tests.Chaos;

/// <summary>A plug-in really ends the processes of supervised servers.</summary>
[Slow]
public sealed class CrashLoopTests
{
    // The loss passes the trial, and fails for each client's last batch.
    private const string PlugIn = """
        using Starling;
        using Starling.Training.Models;
        using static TorchSharp.torch;

        var kind = TorchModule.CreateKind("last_batch", (_, _) => nn.Sequential(nn.Flatten(), nn.Linear(64, 10)), (outputs, _) =>
            outputs.matmul(ones(outputs.shape[0] == 13 ? 7 : 10)));
        return await StarlingTool.RunAsync(args, all => all with { Models = [.. all.Models, kind] });
        """;

    private const string Faulty = """
        rounds: 2
        data: { source: digits, clients: 4, train_samples: 244 }
        model: { kind: last_batch }
        local: { epochs: 1, batch_size: 16, learning_rate: 0.01 }
        algorithm: { name: fedavg }
        """;

    [Long]
    [LinuxFact]
    public Task AMatmulThatFailsAfterTheTrial_FailsOnlyItsExperiment() => CheckRecovery(silos: 1, database: null);

    [Exhaustive]
    [PostgresFact]
    public async Task OnTwoSilos_ItFailsOnlyItsExperimentToo()
    {
        using var postgres = new PostgresServer(null);
        await CheckRecovery(silos: 2, postgres.NewDatabase());
    }

    private static async Task CheckRecovery(int silos, string? database)
    {
        using var folder = new TempFolder();
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        folder.Write("mistake.cs", PlugIn);
        using var deployment = new Starling.Chaos.Deployment(silos, database, plugIn: folder["mistake.cs"]);
        var yaml = Digits.Of("fedspeed", rounds: 100);
        await deployment.AwaitCluster(limit.Token);

        var healthy = await deployment.Submit(yaml, limit.Token);
        var faulty = await deployment.Submit(Faulty, limit.Token);
        while (deployment.Look().Any(standing => standing.Status.IsActive))
        {
            deployment.Keep();
            await Wait.Pause(200, limit.Token);
        }

        var ends = deployment.Look().ToDictionary(standing => standing.Id, standing => standing.Status);
        Assert.Equal(ExperimentPhase.Failed, ends[faulty].Phase);
        Assert.Contains(" times in round 1, the last time while this experiment ran alone", ends[faulty].Message);
        Assert.Equal(Digits.InProcess(yaml).FinalHash, ends[healthy].FinalHash);
        Assert.Matches(@"error: model: the loss of last_batch failed at .*mistake\.cs:6: size mismatch", deployment.Logs());
    }
}

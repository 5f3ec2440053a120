using Xunit;

namespace Starling.Server.Tests.Silos;

[Integration]
public sealed class DeviceTrainersTests
{
    // Tensors on the CPU take the place of a GPU.
    private static readonly ComputeTarget _gpu = new("cpu", UsesTensors: true);

    [Fact]
    public void OnASiloWithTwoGpus_AModelOnTheCpuGetsEveryCore_AndAnotherOneThreadPerGpu()
    {
        var experiment = ExperimentFile.Parse(
            """
            rounds: 1
            data: { source: digits, train_samples: 40, clients: 2 }
            model: { kind: linear }
            local: { steps: 1, batch_size: 4, learning_rate: 0.1 }
            algorithm: { name: fedavg }
            """,
            "small.yaml");
        var (onCpu, onGpu) = (ExperimentSetup.Load(experiment, ComputeTarget.Host), ExperimentSetup.Load(experiment, _gpu));
        using var trainers = new DeviceTrainers([_gpu, _gpu], TimeProvider.System);

        Assert.Same(trainers.For(onCpu, 0), trainers.For(onCpu, 1));
        Assert.Equal((ComputeTarget.Host, Environment.ProcessorCount), (trainers.For(onCpu, 0).Target, trainers.ThreadsOf(onCpu)));
        Assert.NotSame(trainers.For(onGpu, 0), trainers.For(onGpu, 1));
        Assert.Equal((_gpu, 2), (trainers.For(onGpu, 1).Target, trainers.ThreadsOf(onGpu)));
    }
}

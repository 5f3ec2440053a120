namespace Starling.Simulation.Tests.Rounds;

/// <summary>
/// Every algorithm with its vectors in torch tensors, on the CPU or on the device that STARLING_TEST_DEVICE names.
/// </summary>
[Slow]
public class DeviceVectorTests
{
    public static TheoryData<string> Algorithms => Digits.Algorithms;

    [Long]
    [Theory]
    [MemberData(nameof(Algorithms))]
    public void Run_WithVectorsInTensors_EndsWhereHostVectorsEnd(string algorithm)
    {
        var host = Parameters(algorithm, ComputeTarget.Host);
        var tensors = Parameters(algorithm, TestDevice.Tensors);

        Assert.Equal(host.Length, tensors.Length);
        for (var j = 0; j < host.Length; j++)
            Assert.Equal(host[j], tensors[j], 1e-5f * Math.Max(1, Math.Abs(host[j])));
    }

    [Fact]
    public void SecureSum_OfVectorsInTensors_EndsWhereThatOfHostVectorsEnds() => Assert.Equal(
        Parameters("scaffold", ComputeTarget.Host, "secure_aggregation={}"), Parameters("scaffold", TestDevice.Tensors, "secure_aggregation={}"),
        (host, tensor) => Math.Abs(host - tensor) <= 1e-5f);

    [Long]
    [Theory]
    [MemberData(nameof(Algorithms))]
    public void Run_WithVectorsInTensors_GivesTheSameBitsOnAnyNumberOfThreads(string algorithm) => Assert.Equal(
        Parameters(algorithm, TestDevice.Tensors), Parameters(algorithm, TestDevice.Tensors, "parallelism=3"));

    [Theory]
    [InlineData("fedavg", 1)]
    [InlineData("fedau", 1)]
    [InlineData("fedspeed", 1)]
    [InlineData("scaffold", 2)]
    [InlineData("mofedsam", 1)]
    [InlineData("onebit_adam", 1)]
    [InlineData("econtrol", 1)]
    [InlineData("ef21_sgdm", 1)]
    public void Local_WithVectorsInTensors_CopiesItsMessageToTheHostOnlyWhenThatIsRead(string algorithm, int vectors)
    {
        var setup = ExperimentSetup.Load(Digits.Of(algorithm), TestDevice.Tensors);
        var runtime = setup.Federated;
        var row = runtime.InitRow(0);
        var (broadcast, _) = runtime.Broadcast(runtime.InitServer(), 1, [.. Enumerable.Range(0, setup.Clients)]);
        var f = new ClientObjective(setup.Architecture, setup.Architecture.CreateNetwork(), setup.Data.Train);

        var before = TorchStorage.HostCopies;
        var reply = runtime.Local(row, broadcast, 0, f.Of(setup.Data.Partition.Samples(0)), CancellationToken.None);
        var after = TorchStorage.HostCopies;

        // The fingerprint reads the client's next state, too.
        if (reply.Row is { } next)
            runtime.Rows.Digest(next);
        Assert.Equal(after - before, TorchStorage.HostCopies - after);

        before = TorchStorage.HostCopies;
        reply.Message.Download();
        Assert.Equal(vectors, TorchStorage.HostCopies - before);
    }

    [Fact]
    public void Adapters_InTensors_AreBitIdenticalToTheHost_WithOneCopyPerGradient()
    {
        var experiment = Digits.Of("fedavg", "model={ kind: mlp, hidden: [19], parts: { adapters: { rank: 3, scale: 0.7 } } }");
        var (host, tensors) = (PartsOn(ComputeTarget.Host), PartsOn(TestDevice.Tensors));
        var random = new Random(1);
        var (all, gradient) = (Numbers(), Numbers());

        var before = TorchStorage.HostCopies;
        var (whole, pulled) = Compute(tensors);
        Assert.Equal(1, TorchStorage.HostCopies - before);

        Assert.Equal(Compute(host).Whole.ToArray(), whole.ToArray());
        Assert.Equal(Compute(host).Pulled.ToArray(), pulled.ToArray());

        Starling.Algorithms.Parts.ModelParts PartsOn(ComputeTarget target) => ExperimentSetup.Load(experiment, target).Problem.Parts!;

        float[] Numbers() => [.. Enumerable.Range(0, host.Layout.Dim).Select(_ => random.NextSingle() - 0.5f)];

        (Vector Whole, Vector Pulled) Compute(Starling.Algorithms.Parts.ModelParts parts)
        {
            var (x, merged, g) = (parts.Placed(all), parts.Room(parts.Layout.Model.Dim), parts.Placed(gradient));
            parts.Merge(x, merged);
            parts.Pull(x, g);
            return (merged, g);
        }
    }

    private static float[] Parameters(string algorithm, ComputeTarget target, params IReadOnlyList<string> sets)
    {
        var loop = new RoundLoop(ExperimentSetup.Load(Digits.Of(algorithm, sets), target));
        loop.Run(new MemoryLedger(), _ => { }, CancellationToken.None);
        return loop.Rounds.Models.Model.ToArray();
    }
}

namespace Starling.Simulation.Tests.Rounds;

/// <summary>Runs whose model torch computes, as it does for models without a closed form: with vectors in host memory, and in tensors.</summary>
[Slow]
public sealed class AutogradRunTests : IDisposable
{
    private static readonly Dictionary<string, ComputeTarget> _targets = new()
    {
        ["host memory"] = ComputeTarget.Host with { UsesAutograd = true },
        ["tensors"] = TestDevice.Tensors,
    };

    private readonly TempFolder _folder = new();

    public static TheoryData<string, string> Cases => new()
    {
        { "host memory", "scaffold" }, { "host memory", "dfedavg" }, { "host memory", "fedau" }, { "tensors", "scaffold" }, { "tensors", "dfedavg" },
    };

    [Theory]
    [MemberData(nameof(Cases))]
    public void Run_EndsInTheSameHash_OnOneThreadAndTwo_Interrupted_AndVerified(string vectors, string algorithm)
    {
        var target = _targets[vectors];
        var hash = Run(algorithm, target, parallelism: 1, out var directory);

        Assert.Equal(hash, Run(algorithm, target, parallelism: 2, out _));
        Assert.Equal(hash, Run(algorithm, target, parallelism: 2, out _, interruptAfter: 2));
        Assert.Contains("TorchSharp", Manifest.Read(Path.Combine(directory, "manifest.json")).KernelSignature.Torch, StringComparison.Ordinal);
        var verified = Stored.Verify(directory, target);
        Assert.Equal((true, true, null), (verified.SameKernels, verified.Agrees, verified.FirstDifference));
    }

    public void Dispose() => _folder.Dispose();

    private string Run(string algorithm, ComputeTarget target, int parallelism, out string directory, int? interruptAfter = null)
    {
        Experiment experiment = Digits.In(_folder.Path, algorithm, "model.kind=mlp", "model.hidden=[16]", $"parallelism={parallelism}");
        using var stop = new CancellationTokenSource();
        var recorder = new Recorder
        {
            Then = record =>
            {
                if (record.Round == interruptAfter)
                    stop.Cancel();
            },
        };
        var simulator = new Simulator(TimeProvider.System, target);
        if (interruptAfter is null)
        {
            var result = simulator.Run(experiment, recorder, CancellationToken.None);
            directory = recorder.Directory;
            return result.FinalHash;
        }

        Assert.Throws<OperationCanceledException>(() => simulator.Run(experiment, recorder, stop.Token));
        directory = recorder.Directory;
        var rest = new Recorder();
        var resumed = Simulator.Resume(directory, rest, CancellationToken.None, target);
        Assert.Equal(interruptAfter, rest.RoundsDone);
        return resumed.FinalHash;
    }
}

namespace Starling.Simulation.Tests.Rounds;

/// <summary>Whole runs of the ResNets: their hashes, their backend and their files.</summary>
[Slow]
public sealed class ResNetRunTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Long]
    [Theory]
    [InlineData("resnet18-gn")]
    [InlineData("resnet18")]
    public void ARun_HasTheSameRounds_OnTwoThreadsAndAfterAnInterruption(string kind) =>
        Interruption.AssertSameRounds(Small($"kind: {kind}"), after: 1);

    [Long]
    [Fact]
    public void AStoredRunWithoutTheKey_StaysOnLibtorch()
    {
        var (native, torch) = (Run(Small("kind: resnet18-gn")), Run(Small("kind: resnet18-gn, cpu_backend: libtorch")));
        using var stop = new CancellationTokenSource();
        var (begun, rest) = (new Recorder { Then = record => (record.Round == 1 ? stop : null)?.Cancel() }, new Recorder());
        var earlier = Small("kind: resnet18-gn, cpu_backend: libtorch") with { KeptDefaults = [DefaultChange.Backend] };
        Assert.ThrowsAny<OperationCanceledException>(() => new Simulator(TimeProvider.System).Run(earlier, begun, stop.Token));

        Simulator.Resume(begun.Directory, rest, CancellationToken.None);

        Assert.Contains("cpu_backend: native", File.ReadAllText(Path.Combine(native.Directory, "experiment.yaml")));
        Assert.DoesNotContain("cpu_backend", File.ReadAllText(Path.Combine(begun.Directory, "experiment.yaml")));
        Assert.Equal(torch.Records[^1].StateHash, rest.Records[^1].StateHash);
        Assert.NotEqual(torch.Records[^1].StateHash, native.Records[^1].StateHash);
    }

    [PyTorchFact]
    public void AStateDict_GoesThroughPyTorchAndBack_Unchanged()
    {
        var run = Run(Small("kind: resnet18"));
        PyTorch.Run(_folder.Path, $$"""
            import json
            blob = open(r"{{Path.Combine(run.Directory, "model.safetensors")}}", "rb").read()
            size = int.from_bytes(blob[:8], "little")
            types, data = {"F32": "<f4", "I64": "<i8"}, blob[8 + size:]
            state = {name: torch.tensor(np.frombuffer(data[slice(*t["data_offsets"])], types[t["dtype"]]).reshape(t["shape"]))
                     for name, t in json.loads(blob[8:8 + size]).items() if name != "__metadata__"}
            norm = nn.BatchNorm2d(64)
            norm.load_state_dict({name[4:]: value for name, value in state.items() if name.startswith("bn1.")})
            assert norm.num_batches_tracked > 0 and len(state) == 122
            torch.save(state | {f"bn1.{name}": value for name, value in norm.state_dict().items()}, "state.pt")
            """);

        var setup = ExperimentSetup.Load(Small($"kind: resnet18, init: {{ path: {_folder["state.pt"]} }}"), ComputeTarget.Host);
        var direct = ExperimentSetup.Load(Small($"kind: resnet18, init: {{ run: {run.Directory} }}"), ComputeTarget.Host);

        Assert.True(direct.Problem.X0.ToArray().AsSpan().SequenceEqual(setup.Problem.X0.ToArray()));
        Assert.NotEqual(0, setup.Problem.X0.ToArray()[^1]);
    }

    private static Recorder Run(Experiment experiment)
    {
        var recorder = new Recorder();
        recorder.Run(experiment);
        return recorder;
    }

    private Experiment Small(string model) => Digits.In(
        _folder.Path, "fedavg", $"model={{ {model}, stem: pooled }}", "rounds=2", "data.train_samples=16", "data.clients=2",
        "data.partition={ kind: iid }", "local.steps=1", "local.batch_size=4", "local.learning_rate=0.01", "evaluation.every=0");
}

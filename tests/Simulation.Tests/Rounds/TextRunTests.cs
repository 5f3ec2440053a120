using System.Globalization;

namespace Starling.Simulation.Tests.Rounds;

/// <summary>Runs of language models.</summary>
[Slow]
public sealed class TextRunTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Gpt_Learns_WithTheSameBitsOnSevenThreadsAndAfterAnInterrupt()
    {
        const string evaluation = "evaluation={ metrics: [perplexity], per_client: true }";
        var whole = Run(evaluation).Records;
        using var interrupt = new CancellationTokenSource();
        var (first, rest) = (new Recorder { Then = _ => interrupt.Cancel() }, new Recorder());
        Assert.ThrowsAny<OperationCanceledException>(
            () => new Simulator(TimeProvider.System).Run(In(evaluation, "parallelism=7"), first, interrupt.Token));
        Simulator.Resume(first.Directory, rest, CancellationToken.None);

        Assert.Equal(Known(whole[^1]), Known(rest.Records[^1]));
        Assert.InRange(whole[^1].TestLoss!.Value, 2, Math.Log(26) - 0.2);
        Assert.Equal(Math.Exp(whole[^1].TestLoss!.Value), whole[^1].Extra!["perplexity"], 1e-12);
        Assert.InRange(whole[^1].Extra!["client_accuracy_worst_decile"], 0.1, 0.4);

        static object Known(RoundRecord record) => (record.StateHash, record.TrainLoss, record.TestLoss, record.TestAccuracy);
    }

    [Fact]
    public void Comparisons_GoByTheTestLoss()
    {
        var (slow, fast) = (Run("local.learning_rate=0.0001"), Run());
        var comparison = RunComparison.Load([slow.Directory, fast.Directory], fast.Records[1].TestLoss);

        Assert.Equal("test_loss", Measure.All.First(ScoredRun.Read(fast.Directory).Has).Column);
        Assert.Equal([null, 2], comparison.Runs.Select(run => run.FindTarget(comparison.Measure, comparison.Target)?.Round));
    }

    [PyTorchFact]
    public void ACheckpoint_WithItsTiedHeadItsMaskAndItsLoss_IsAStart()
    {
        var golden = SourceTree.Path("tests/golden/l1-gpt/init.npz");
        PyTorch.Run(_folder.Path, $$"""
            state = {"_orig_mod." + name: torch.tensor(array) for name, array in np.load("{{golden}}").items()}
            state["_orig_mod.transformer.h.0.attn.bias"] = torch.ones(1, 1, 8, 8).tril()
            for name, factor in ("tied", 1), ("untied", 2):
                state["_orig_mod.lm_head.weight"] = factor * state["_orig_mod.transformer.wte.weight"]
                torch.save(dict(model=state, iter_num=3, best_val_loss=torch.tensor(2.5)), name + ".pt")
            """);

        Assert.Equal(Start(golden), Start(_folder["tied.pt"]));
        Assert.Contains("the model has no 'lm_head.weight'", Assert.Throws<InputException>(() => Start(_folder["untied.pt"])).Message);

        static float[] Start(string path) => ExperimentSetup.Load(Verses.Of("model.layers=2", $"model.init={{ path: {path} }}")).Problem.X0.ToArray();
    }

    [PyTorchFact]
    public void AModuleOfTorchScript_MakesPyTorchsStep_OnTheLossPerToken()
    {
        var loss = PyTorch.Run(_folder.Path, $"""
            torch.manual_seed(1)
            model = nn.Embedding(26, 26)
            torch.jit.script(model).save("net.pt")
            text = torch.tensor(np.unique(np.fromfile("{SourceTree.Path("tests/golden/data/l1.txt")}", "u1"), return_inverse=True)[1])
            F.cross_entropy(model(text[:-1]), text[1:]).backward()
            torch.optim.SGD(model.parameters(), 10).step()
            print(F.cross_entropy(model(text[:-1]), text[1:]).item())
            """);
        var run = Run(
            $"model={{ kind: torchscript, path: {_folder["net.pt"]} }}", "data.stride=8", "data.test_fraction=0", "data.clients=3", "rounds=1",
            "local={ steps: 1, batch_size: full, learning_rate: 10 }", "algorithm={ name: fedavg }");

        Assert.Equal(double.Parse(loss, CultureInfo.InvariantCulture), run.Records[0].TrainLoss!.Value, 1e-5);
    }

    private Experiment In(params string[] sets) => Verses.Of(["output.directory=" + _folder.Path, .. sets]);

    private Recorder Run(params string[] sets)
    {
        var recorder = new Recorder();
        recorder.Run(In(sets));
        return recorder;
    }
}

namespace Starling.Simulation.Tests.Rounds;

/// <summary>Runs with <c>model.parts</c>, of a network 64-8-10: 520 numbers, then 90.</summary>
[Slow]
public sealed class PartsRunTests : IDisposable
{
    private const int Body = 520, Head = 90;
    private const string AllSamples = "evaluation.personalised=false";
    private const string Personalised = "evaluation={ personalised: true, client_test_fraction: 0.2 }";
    private const string Mixed = "adapters: { rank: 2, on: '0.*' }, personal: 1";

    private readonly TempFolder _folder = new();

    public static TheoryData<string> Algorithms =>
        [.. AlgorithmCatalogue.All.Where(e => e is { NeedsLevels: false, NeedsModel: null, NeedsAdapters: false } && !e.RulesOut(Trait.CommonModel)).Select(e => e.Name)];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [MemberData(nameof(Algorithms))]
    public void AllShared_IsTheRunWithoutParts(string algorithm) =>
        AssertNear(Run(Of(algorithm, "", "model.parts=null", "rounds=2")).Model, Run(Of(algorithm, "shared: '*'", "rounds=2")).Model);

    [Theory]
    [InlineData("local.weight_decay=0.01")]
    [InlineData("local.momentum=0.9", "local.clip_norm=0.3", "local.weight_decay=0.01", "local.learning_rate_decay=0.9")]
    [InlineData("local.schedule={ kind: cosine, clock: step }")]
    public void AllPersonal_IsEachClientsOwnSgd(params string[] sets)
    {
        var setup = ExperimentSetup.Load(Of("fedavg", "personal: '*'", sets));
        var models = Run(setup.Experiment);
        for (var client = 0; client < Digits.Clients; client++)
        {
            var (f, y) = (ObjectiveOf(setup, client), setup.Start.Clone());
            for (var round = 1; round <= setup.Experiment.Rounds; round++)
            {
                var ctx = new LocalContext(round, setup.Problem, new(setup.Seed, round, 0, client), setup.Local);
                var sgd = ctx.Solver();
                foreach (var batch in ctx.Batches(f))
                    sgd.Descend(f, y, batch);
            }

            Assert.Equal(y.ToArray(), models.PersonalModel(client)!.ToArray());
        }
    }

    [Theory]
    [InlineData("fedsam")]
    [InlineData("dfedsam")]
    public void TheSecondLookOfSam_MovesThePersonalPart_WhichIsNotPerturbed(string algorithm)
    {
        var setup = ExperimentSetup.Load(
            Of(algorithm, "personal: 1", "rounds=1", "algorithm.rho=0.5", "local={ steps: 1, batch_size: full, learning_rate: 1 }"));
        var (f, uphill, g) = (ObjectiveOf(setup, 0), setup.Start.Clone(), setup.Start.Empty());
        f.Gradient(uphill, Batch.Full(f.SampleCount), g);
        uphill.Slice(0, Body).Add(0.5 / g.Slice(0, Body).Norm(), g.Slice(0, Body));
        f.Gradient(uphill, Batch.Full(f.SampleCount), g);

        AssertNear((setup.Start - g).Slice(Body, Head), Run(setup.Experiment).PersonalModel(0)!.Slice(Body, Head));
    }

    [Theory]
    [InlineData("scaffold")]
    [InlineData("fedsam")]
    [InlineData("dfedavg")]
    [InlineData("moon")]
    [InlineData("econtrol")]
    public void PersonalSteps_AreTheSameUnderAnyAlgorithm(string algorithm)
    {
        float[] HeadOf(string name) => Run(Of(name, "personal: 1, personal_steps: 4", "rounds=1")).PersonalModel(1)!.ToArray()[Body..];

        Assert.Equal(HeadOf("fedavg"), HeadOf(algorithm));
    }

    [Theory]
    [InlineData("fedavg", "local.weight_decay=0.1")]
    [InlineData("fedavg", "local.privacy={ kind: dp_sgd, clip: 1, noise_multiplier: 1, delta: 0.001 }")]
    [InlineData("fedavg", "local.optimizer={ kind: adam, keep_state: true }")]
    [InlineData("dfedavg", "local.weight_decay=0.1")]
    [InlineData("ditto", Personalised)]
    [InlineData("per_fedavg", Personalised)]
    public void FrozenTensors_KeepTheirBits(string algorithm, string set)
    {
        var experiment = Of(algorithm, "frozen: 1", set);
        var (start, models) = (ExperimentSetup.Load(experiment).Start.ToArray(), Run(experiment));

        Assert.All([models.Model, models.PersonalModel(0) ?? models.Model], model =>
        {
            Assert.Equal(start[Body..], model.ToArray()[Body..]);
            Assert.NotEqual(start[..Body], model.ToArray()[..Body]);
        });
    }

    [Theory]
    [InlineData("personal: 1", Body, 3)]
    [InlineData("personal: 1, personal_steps: 4", Body, 7)]
    [InlineData("adapters: { rank: 2 }", 180, 3)]
    [InlineData("personal: '*'", 0, 3)]
    public void BytesAreOfTheSharedPart_AndGradientsOfAllSteps(string parts, int shared, int steps) => Assert.All(
        new Recorder().Run(Of("fedavg", parts, "local.batch_size=full", AllSamples)),
        record => Assert.Equal((4L * shared * Digits.Clients, record.BytesUp, 300L * steps), (record.BytesUp, record.BytesDown, record.Gradients!.Value)));

    // With one client, its personal part is what the mean of all would be.
    [Theory]
    [InlineData("fedntd")]
    [InlineData("moon")]
    public void TermsOnLayers_OfOneClient_AreThoseWithoutParts(string algorithm) => AssertNear(
        Run(Of(algorithm, "", "model.parts=null", "data.clients=1")).Model,
        Run(Of(algorithm, "personal: 1", "data.clients=1", AllSamples)).PersonalModel(0)!);

    [Fact]
    public void TopK_TakesItsFractionOfTheSharedPart()
    {
        var experiment = Of("fedavg", "shared: 1", "rounds=1", "data.clients=1", "compression.up={ kind: top_k, fraction: 0.1 }");

        Assert.Equal(Head / 10, (Run(experiment).Model - ExperimentSetup.Load(experiment).Start).ToArray().Count(change => change != 0));
    }

    [Theory]
    [InlineData("frozen: 1", true)]
    [InlineData(Mixed, false)]
    public void FineTuning_MovesTheWholeModel_OrTheAdapters(string parts, bool movesHead)
    {
        var setup = ExperimentSetup.Load(Of("fedavg", parts, Personalised, "evaluation.fine_tune={ steps: 1, learning_rate: 0.1 }"));
        var models = (CompleteModels)Run(setup.Experiment);
        var tuned = models.FineTuned(0, round: 1, ObjectiveOf(setup, 0), (x, f) =>
        {
            f.Descend(x, Batch.Full(f.SampleCount), new(0.1f));
            return x;
        });
        var change = tuned - (models.PersonalModel(0) ?? models.Model);

        Assert.Equal((true, movesHead), (change.Slice(0, Body).Norm() > 0, change.Slice(Body, Head).Norm() > 0));
    }

    [Theory]
    [InlineData("fedavg", "personal: 1", "participation={ kind: uniform, count: 3 }")]
    [InlineData("fedavg", "personal: '*'")]
    [InlineData("fedavg", Mixed, "aggregation={ kind: median }", "algorithm.weighting=uniform", "local.adversarial={ radius: 0.1 }")]
    [InlineData("fedavg", Mixed, "local.curriculum={ order: hard_first }", "participation={ kind: difficulty }")]
    [InlineData("fedasync", "personal: 1, personal_steps: 2", "data.augment={ flip: true }")]
    [InlineData("ad_psgd", Mixed)]
    [InlineData("flexlora", Mixed)]
    public void InterruptedRun_EndsInTheSameFiles_OnOtherThreads(string algorithm, string parts, params string[] sets)
    {
        var (experiment, whole) = (Of(algorithm, parts, [Personalised, "output.state=true", "output.trajectory=true", .. sets]), new Recorder());
        whole.Run(experiment);
        using var stop = new CancellationTokenSource();
        var first = new Recorder { Then = record => (record.Round == 2 ? stop : null)?.Cancel() };
        Assert.ThrowsAny<OperationCanceledException>(
            () => new Simulator(TimeProvider.System).Run(experiment with { Parallelism = 3 }, first, stop.Token));

        Simulator.Resume(first.Directory, new Recorder(), CancellationToken.None);

        Assert.All(Directory.GetFiles(whole.Directory, "*.npz"), file =>
            Assert.Equal(File.ReadAllBytes(file), File.ReadAllBytes(Path.Combine(first.Directory, Path.GetFileName(file)))));
    }

    [Theory]
    [InlineData("fedavg", "personal: '*.bias'")]
    [InlineData("fedavg", "personal: '*'")]
    [InlineData("dfedsam", Mixed)]
    public void VectorsInTensors_EndWhereHostVectorsEnd(string algorithm, string parts) =>
        AssertNear(Run(Of(algorithm, parts)).PersonalModel(1)!, Run(Of(algorithm, parts), TestDevice.Tensors).PersonalModel(1)!);

    // PyTorch computes as PEFT does: the frozen layer, and beside it B(A(x)).
    [PyTorchFact]
    public void TenStepsOfLora_AreThoseOfPyTorch()
    {
        PyTorch.Run(_folder.Path, """
            torch.manual_seed(1)
            X, y = torch.randn(40, 2, 6, 6), torch.arange(40) % 5
            net = nn.Sequential(nn.Conv2d(2, 4, 3), nn.Tanh(), nn.Flatten(), nn.Linear(64, 5)).requires_grad_(False)
            torch.jit.script(net).save("net.pt")
            lora = nn.ModuleList([nn.Conv2d(2, 3, 3, bias=False), nn.Conv2d(3, 4, 1, bias=False), nn.Linear(64, 3, False), nn.Linear(3, 5, False)])
            nn.init.zeros_(lora[1].weight), nn.init.zeros_(lora[3].weight)
            flat = lambda module: nn.utils.parameters_to_vector(module.parameters()).detach().numpy()
            np.savez("data.npz", client0_X=X.numpy(), client0_y=y.numpy())
            np.savez("init.npz", params=flat(net), adapters=flat(lora))
            sgd = torch.optim.SGD(lora.parameters(), lr=0.1, momentum=0.5, weight_decay=0.01)
            for _ in range(10):
                sgd.zero_grad()
                h = torch.tanh(net[0](X) + 2 * lora[1](lora[0](X))).flatten(1)
                F.cross_entropy(net[3](h) + 2 * lora[3](lora[2](h)), y).backward()
                sgd.step()
            for layer, a, b in (net[0], lora[0], lora[1]), (net[3], lora[2], lora[3]):
                layer.weight += 2 * (b.weight.flatten(1) @ a.weight.flatten(1)).detach().view_as(layer.weight)
            np.savez("expected.npz", params=flat(net), shared=flat(lora))
            """);
        var (recorder, module) = (new Recorder(), $"model={{ kind: torchscript, path: {_folder["net.pt"]} }}");
        var data = $"data={{ source: federated-npz, path: {_folder["data.npz"]} }}";
        recorder.Run(Digits.In(
            _folder.Path, "fedavg", "rounds=1", "output.state=true", data, module, $"model.init={{ path: {_folder["init.npz"]} }}",
            "model.parts={ adapters: { rank: 3, scale: 2 } }",
            "local={ steps: 10, batch_size: full, learning_rate: 0.1, momentum: 0.5, weight_decay: 0.01 }"));

        AssertNear(Read(_folder.Path, "expected", "shared"), Read(recorder.Directory, "state", "shared"), 1e-6);
        AssertNear(Read(_folder.Path, "expected", "params"), Read(recorder.Directory, "model", "params"), 1e-6);
        Assert.True(Stored.Verify(recorder.Directory).Agrees);
        Assert.Matches(
            "^model[.]parts[.]frozen: none of the tensors .+ is left to train",
            Assert.Throws<InputException>(() => ExperimentSetup.Load(Digits.Of("fedavg", data, module))).Message);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(12)]
    public void FlexLora_OfOneClient_KeepsItsModel(int rank)
    {
        Vector By(string name) => Run(Of(name, $"adapters: {{ rank: {rank} }}, shared: '*.bias'", "rounds=1", "data.clients=1")).Model;

        AssertNear(By("fedavg"), By("flexlora"), 1e-6);
    }

    private static Vector Read(string folder, string file, string array)
    {
        using var npz = NpzReader.Open(Path.Combine(folder, $"{file}.npz"));
        return Vector.Of(npz.ReadAsSingle(array).Data);
    }

    private static void AssertNear(Vector expected, Vector found, double within = 1e-5)
    {
        Assert.Equal(expected.Length, found.Length);
        Assert.InRange(expected.ToArray().Zip(found.ToArray(), (a, b) => Math.Abs(a - b)).Max(), 0, within);
    }

    private static ClientObjective ObjectiveOf(RunSetup setup, int client) =>
        setup.ObjectiveOf(new(setup.Architecture, setup.Architecture.CreateNetwork(), setup.Data.Train), client);

    private static IModels Run(Experiment experiment, ComputeTarget? target = null)
    {
        var loop = new RoundLoop(ExperimentSetup.Load(experiment, target));
        loop.Run(new MemoryLedger(), _ => { }, CancellationToken.None);
        return loop.Rounds.Models;
    }

    private Experiment Of(string algorithm, string parts, params IReadOnlyList<string> sets) =>
        Digits.In(_folder.Path, algorithm, [$"model={{ kind: mlp, hidden: [8], parts: {{ {parts} }} }}", .. sets]);
}

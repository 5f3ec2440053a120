namespace Starling.Simulation.Tests.Rounds;

[Slow]
public sealed class SubModelTests : IDisposable
{
    private const string Devices = "devices={ kind: log-normal, per_sample: 1ms, sigma: 1 }";
    private const string Network = "network={ kind: constant, up: 1Mbit, down: 8Mbit }";
    private const string Mlp = "model={ kind: mlp, hidden: [16] }";
    private readonly Outcomes _runs = new();

    public void Dispose() => _runs.Dispose();

    [Theory]
    [InlineData("heterofl", "uniform")]
    [InlineData("fedrolex", "samples")]
    public void WithWidthOne_ItIsFedAvg(string algorithm, string weighting)
    {
        string[] sets = [Mlp, $"algorithm.weighting={weighting}", "local.momentum=0.5", .. Digits.FourClients];
        Outcomes.AssertSameLosses(_runs.Run("fedavg", sets), _runs.Run(algorithm, [.. sets, "algorithm.widths=[1]", "algorithm.scale=true"]));
    }

    [Fact]
    public void EachParameter_MovesByTheWeightedMeanOfTheClientsThatHoldIt()
    {
        var setup = ExperimentSetup.Load(
            Digits.Of("heterofl", "algorithm={ name: heterofl, widths: [0.5, 0.25], weighting: samples }", "data.clients=2"));
        var (runtime, x) = (setup.Federated, setup.Start.ToArray());
        var broadcast = runtime.Broadcast(runtime.InitServer(), 1, [0, 1]).Message;
        var objective = new ClientObjective(setup.Architecture, setup.Architecture.CreateNetwork(), setup.Data.Train);
        var (wide, narrow) = (Update(0), Update(1));
        var (n0, n1) = (setup.Samples(0)!.Value, setup.Samples(1)!.Value);

        var rounds = new RoundLoop(setup).Rounds;
        rounds.Run(1, CancellationToken.None);

        // The rows of the first weight: both clients hold units 0 to 3, one holds 4 to 7, and nobody holds the others.
        var moved = rounds.Models.Model.ToArray();
        Assert.Equal((610, 310), (wide.Length, narrow.Length));
        for (var j = 0; j < 16 * 64; j++)
            Assert.Equal(j < 4 * 64 ? ((n0 * wide[j]) + (n1 * narrow[j])) / (n0 + n1) : j < 8 * 64 ? wide[j] : 0, moved[j] - x[j], 1e-7);

        float[] Update(int client) => System.Runtime.InteropServices.MemoryMarshal.Cast<byte, float>(
            runtime.Local(null, broadcast, client, setup.ObjectiveOf(objective, client), CancellationToken.None).Message.Bytes).ToArray();
    }

    // A full model that is 0 outside the window computes what the sub-model does only if every tensor is cut along the right axes.
    [Theory]
    [InlineData("cnn", 0)]
    [InlineData("lenet5", 2)]
    public void ASubModel_HasTheLossAndGradientOfTheFullModelWithoutTheOtherUnits(string kind, int shift)
    {
        var (full, sub) = (Cnn(kind, 1), Cnn(kind, 0.5));
        var random = new RandomKey(3).Stream(Purpose.Synthetic);
        var data = Dataset.OfFloats([.. Enumerable.Range(0, 2 * 784).Select(_ => (float)random.NextDouble())], 784, [3, 7], 10, new(1, 28, 28));
        var (window, y) = (new UnitWindow(full.Layout, sub.Layout, shift), Vector.Of(Initialiser.KaimingUniform(sub, new(1))));
        var (x, g, h) = (window.Pad(y), Vector.Zeros(full.Layout.Dim), y.ZerosLike());
        var (f, narrow) = (ObjectiveOf(full), ObjectiveOf(sub));

        f.Gradient(x, Batch.Full(2), g);
        narrow.Gradient(y, Batch.Full(2), h);

        Assert.Equal(y.ToArray(), window.Cut(x).ToArray());
        Assert.Equal(narrow.Loss(y, Batch.Full(2)), f.Loss(x, Batch.Full(2)), 1e-6);
        Assert.InRange((window.Cut(g) - h).Norm(), 0, 1e-5 * h.Norm());

        ClientObjective ObjectiveOf(Architecture model) => new ClientObjective(model, model.CreateNetwork(), data).Of((int[])[0, 1]);
    }

    [Fact]
    public void HalfOfTheCnn_HasItsShareOfTheMultiplications() =>
        Assert.Equal(0.277, (double)Cnn("cnn", 0.5).Multiplications / Cnn("cnn", 1).Multiplications, 3);

    [Fact]
    public void Units_AreRoundedUpInDecimal() => Assert.Equal(
        [7, 64],
        ExperimentSetup.Load(Digits.Of("heterofl", "model.hidden=[100]", "algorithm.widths=[0.07]")).Problem.SubModels![0].Layout.Slots[0].Shape);

    // An L2 penalty on the unscaled parameters is weight decay.
    [Fact]
    public void TheRegulariser_IsNotScaled()
    {
        var penalised = _runs.Run("fedrolex", "algorithm.scale=true", "model.regulariser={ kind: l2, lambda: 0.5 }");
        var decayed = _runs.Run("fedrolex", "algorithm.scale=true", "local.weight_decay=0.5");

        Assert.Equal(decayed.Records[^1].TestLoss!.Value, penalised.Records[^1].TestLoss!.Value, 1e-5);
    }

    [Fact]
    public void ABudget_GivesEachClientTheLargestWidthThatFits()
    {
        var run = _runs.Run(
            "heterofl", "algorithm={ name: heterofl, widths: [0.25, 1, 0.5], budget: 1ms }", "devices={ kind: zipf, per_sample: 1ms }");

        // The client of rank r needs r ms, and the cost of one hidden layer is its width.
        var times = run.Setup!.Time!.Times!;
        var expected = Enumerable.Range(0, Digits.Clients).Select(i => times.Devices.OfSample(i) switch { <= 1e6 => "1", <= 2e6 => "0.5", _ => "0.25" });
        Assert.Equal(expected, Outcomes.Column(run, "width"));
        Assert.Equal(3, expected.Distinct().Count());
    }

    [Theory]
    [InlineData("participation={ kind: bernoulli, probability: 0.5 }")]
    [InlineData("schedule={ wait_for: 3 }")]
    public void ThePlan_HasTheBytesAndTheTimeOfTheRun(string set)
    {
        var run = _runs.Run("fedrolex", Devices, Network, "algorithm.widths=[1, 0.5, 0.1]", set);

        var plan = RunPlan.Of(run.Setup!);

        Assert.Equal((run.Records.Sum(r => r.BytesUp), run.Records.Sum(r => r.BytesDown)), (plan.TotalUp, plan.TotalDown));
        Assert.Equal(run.Records[^1].SimulatedSeconds, plan.Time!.Seconds);
    }

    [Theory]
    [InlineData("model.kind: heterofl cannot make linear narrower", "model={ kind: linear }")]
    [InlineData("algorithm.budget: needs each client's time per sample", "algorithm.budget=1ms")]
    [InlineData("algorithm.budget: needs each client's time per sample", "algorithm.budget=1ms", "devices={ kind: durations, seconds: [1, 1, 1, 1, 1, 1] }")]
    [InlineData("schedule.late: heterofl aggregates only", Devices, "schedule={ deadline: 1s, late: use }")]
    public void BadInput_IsRejected(string error, params string[] sets) => Assert.Contains(error, Outcomes.Rejection("heterofl", sets));

    private static Architecture Cnn(string kind, double width) =>
        new ModelTask(new(784, 10, new(1, 28, 28)), LossKind.CrossEntropy, ComputeTarget.Host) { Width = width }
            .Create(Catalogue.BuiltIn.Models.Named(kind), OptionValues.None);
}

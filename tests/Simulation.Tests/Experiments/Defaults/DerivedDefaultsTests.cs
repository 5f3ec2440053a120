namespace Starling.Simulation.Tests.Experiments.Defaults;

public sealed class DerivedDefaultsTests : IDisposable
{
    private const string Clock = "devices={ kind: durations, seconds: [3, 1, 4, 1, 5, 9] }";
    private const string Asynchronous = "schedule.kind=asynchronous", Buffered = "schedule={ kind: buffered, size: 2, concurrency: 4 }";
    private const string RandK = "compression.up={ kind: rand_k, fraction: 0.1 }";
    private const string Many = "data={ source: digits, clients: 700 }";
    private const string Rate = "algorithm.server_learning_rate", Factor = "schedule.staleness.factor", Unbiased = "compression.up.unbiased";

    private readonly TempFolder _folder = new();

    public static TheoryData<string, string, string?, string[]> Cases => new()
    {
        { "onebit_adam", "algorithm.epsilon", "0.0001", [] },
        { "adam", "algorithm.epsilon", "1.0E-08", [] },
        { "fedavg", Factor, "0.5", [Clock, Buffered] },
        { "fedspeed", Factor, "0.25", [Clock, Asynchronous, "schedule.concurrency=4"] },
        { "fedavg", Factor, "0.25", ["data={ source: synthetic, synthetic: { kind: fcube }, clients: 4 }", "devices={ kind: constant, per_sample: 1ms }", Asynchronous] },
        { "fedavg", "schedule.staleness.kind", "none", [Clock, Asynchronous, $"{Rate}=1"] },
        { "fedavg", "schedule.staleness.kind", "none", [Clock, Asynchronous, "schedule.staleness.kind=none"] },
        { "fedavg", "schedule.staleness.kind", "none", [Clock, "schedule={ kind: buffered, size: 6 }"] },
        { "fedasync", "schedule.staleness.kind", "none", [] },
        { "dual_averaging", "schedule.staleness.kind", "none", [Clock, Asynchronous] },
        { "fedadam", Rate, "0.05", [Clock, Buffered] },
        { "fedadam", Rate, "0.1", [Clock, Buffered, "schedule.staleness={ kind: constant, factor: 0.5 }"] },
        { "fedadam", Rate, "0.1", [Clock, "schedule={ kind: buffered, size: 6 }"] },

        // 1/(1 − (1 − 5/700)^50) = 3.3, and 1/(1 − (1 − 1/700)^50) = 14.5.
        { "fedau", Rate, "3", [Many, "participation={ kind: uniform, count: 5 }"] },
        { "fedau", Rate, "3", [Many, "participation={ kind: bernoulli, min: 0.001, mean: 0.007, label_alpha: 0.1 }"] },
        { "fedau", Rate, "0.02", [Many, "devices={ kind: constant, per_sample: 1ms }", Asynchronous] },
        { "fedau", "schedule.staleness.kind", "none", [Clock, Buffered] },
        { "fedau", Factor, "0.5", [Clock, Buffered, "schedule.staleness.kind=constant"] },
        { "fedau", Rate, "1", [Clock, Buffered, "schedule.staleness.kind=constant"] },
        { "fedavg", Factor, "0.5", [Clock, Buffered, "algorithm.weighting=inverse_probability", "schedule.staleness.kind=constant"] },
        { "fedavg", Rate, "0.5", [Clock, Buffered, "algorithm.weighting=inverse_probability"] },
        { "fedavg", "schedule.staleness.kind", "none", [Clock, Buffered, "algorithm.weighting=inverse_probability"] },
        { "fedavg", Rate, "1", [Clock, Buffered, "algorithm.weighting=inverse_probability", "schedule.staleness.kind=none"] },
        { "fedau", Rate, "1", [Many, "participation={ kind: uniform, count: 5 }", $"{Rate}=1"] },
        { "fedau", Rate, "1", [Many, "participation={ kind: uniform, count: 5 }", "algorithm.interval_cutoff=null"] },
        { "fedau", Rate, "1", [] },
        { "fedspeed", "algorithm.lambda", "1", [Clock, Asynchronous] },
        { "fedspeed", "algorithm.lambda", "10", [Clock, Asynchronous, "schedule.staleness.kind=none"] },
        { "fedavgm", Rate, "1", [] },
        { "fedavgm", Rate, "0.1", [Clock, Asynchronous] },
        { "fedadagrad", Rate, "0.05", [Clock, "schedule={ kind: asynchronous, concurrency: 4 }"] },
        { "fedopt", Rate, "1", ["algorithm.optimizer={ kind: nesterov }"] },
        { "fedopt", Rate, null, ["algorithm.optimizer={ kind: adam }"] },
        { "fedavg", Unbiased, "true", [RandK] },
        { "fedavg", Unbiased, "false", [RandK, $"{Unbiased}=false"] },
        { "fedavg", Unbiased, null, [RandK, "compression.up.error_feedback=true"] },
        { "fedavg", Unbiased, null, [RandK, "compression.up.error_feedback=true", $"{Unbiased}=false"] },
        { "fedspeed", Unbiased, null, [RandK] },
        { "econtrol", Unbiased, null, [RandK] },
        { "ad_psgd", "local.schedule.total", "50", ["local.schedule={ kind: cosine }", "algorithm.events_per_round=60"] },
        { "ad_psgd", "local.schedule.total", "7", ["local.schedule={ kind: cosine, total: 7 }", "algorithm.events_per_round=60"] },
        { "fedavg", "algorithm.weighting", "uniform", ["aggregation={ kind: median }"] },
        { "fedavg", "algorithm.weighting", "uniform", ["aggregation={ bucketing: 2 }"] },
        { "fedavg", "algorithm.weighting", "samples", ["aggregation={ kind: mean }"] },
        { "fedavg", "evaluation.objective", "samples", [] },
        { "fedavg", "evaluation.objective", "uniform", ["evaluation.objective=uniform"] },
        { "fedavg", "evaluation.objective", "uniform", [Clock, Asynchronous] },
        { "dfedsam", "evaluation.objective", "uniform", [] },
        { "fedavg", "local.optimizer.keep_state", "false", ["local.epochs=1", "local.optimizer={ kind: adam }"] },
    };

    public void Dispose() => _folder.Dispose();

    [Theory]
    [MemberData(nameof(Cases))]
    public void TheResolvedFile_HasTheValue_AlsoOnAServer_AndWhenItIsRunAgain(string algorithm, string key, string? value, string[] sets)
    {
        var experiment = Digits.Of(algorithm, sets);
        var resolved = ExperimentSetup.Load(experiment).File.Text;
        var submitted = ExperimentFile.ParseSubmitted(new ResolvedFile(experiment).Text, _folder.Path, Catalogue.BuiltIn);
        var stored = ExperimentFile.ParseStored(resolved, _folder.Path, new("0.5.0", null, true), Catalogue.BuiltIn);

        Assert.Equal(value, Configuration.Of(resolved).ToDictionary().GetValueOrDefault(key));
        Assert.Equal(resolved, ExperimentSetup.Load(submitted).File.Text);
        Assert.Equal(resolved, ExperimentSetup.Load(ExperimentFile.Parse(resolved, "experiment.yaml")).File.Text);
        Assert.DoesNotContain(stored.KeptDefaults, change => !change.IsSilent);
    }

    [Fact]
    public void ACopyInCode_GetsTheDefaultsOfItsOwnClients()
    {
        var experiment = Digits.Of("fedau", Many) with { Participation = Digits.Of("fedau", Many, "participation={ kind: uniform, count: 5 }").Participation };

        Assert.Equal(3, Simulator.Load(experiment).Experiment.Algorithm.Options.Number("server_learning_rate"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false, $"{Unbiased}=false")]
    public void AnExternalClient_IsToldTheScale_AndDerivesNone(bool isScaled, params string[] sets)
    {
        var setup = ExperimentSetup.Load(Digits.Of("fedavg", ["data.external_clients=1", RandK, .. sets]));

        var told = ExternalSetup.Read(ExternalConfiguration.Write(setup), Catalogue.BuiltIn);

        Assert.Equal(isScaled, told.Compression.Up.Options["unbiased"] is true);
        Assert.Equal(isScaled, ExternalConfiguration.LaterKeys(setup).Contains(Unbiased));
    }

    [Theory]
    [InlineData("contractive-qsgd", "compression.up={ kind: qsgd, error_feedback: true }")]
    [InlineData("continued-batches", "local.shuffle=false")]
    [InlineData(null, "compression.down={ kind: qsgd }", "compression.up={ kind: qsgd }")]
    public void AnExternalClient_IsToldTheCorrectionsOfItsWork(string? name, params string[] sets)
    {
        var setup = ExperimentSetup.Load(Digits.Of("fedavg", ["data.external_clients=1", .. sets]));

        Assert.Equal(name, ExternalSetup.Read(ExternalConfiguration.Write(setup), Catalogue.BuiltIn).Corrections?.Single());
    }

    [Fact]
    public void ThePlan_ShowsThem()
    {
        var setup = ExperimentSetup.Load(Digits.Of("fedadam", Clock, Asynchronous, RandK));

        Assert.Contains(
            ("settings", $"{Rate}: 0.0167, {Unbiased}: true, {Factor}: 0.167"), PlanRows.Create(setup, RunPlan.Of(setup)));
    }

    [Integration]
    [Theory]
    [InlineData("algorithm={ name: fedavgm, beta1: 0 }", "algorithm={ name: fedavg }")]
    [InlineData("algorithm={ name: fedopt, optimizer: { kind: momentum } }", "algorithm={ name: fedavgm, weighting: uniform }")]
    public void AnIdentity_HoldsWithDefaultOptions(string one, string other) =>
        Assert.Equal(Train(other)[^1].TestLoss!.Value, Train(one)[^1].TestLoss!.Value, tolerance: 1e-5);

    // Six clients with 50 samples have batches of 16, 16, 16 and 2. Rounds of three steps take 48, 34, 34 and 34 samples.
    [Integration]
    [Fact]
    public void WithoutShuffling_StepsContinueInTheNextRound()
    {
        string[] sets = ["data.partition={ kind: iid }", "local.shuffle=false", "rounds=4", "devices={ kind: constant, per_sample: 1s }"];
        string[] alone = [.. sets, "data.clients=1", "data.train_samples=50"];

        var rounds = Train(sets);

        Assert.Equal([288, 204, 204, 204], rounds.Select(round => (int)round.Gradients!));
        Assert.Equal([48, 82, 116, 150], rounds.Select(round => (int)round.SimulatedSeconds!));
        Assert.Equal(Train([.. alone, "rounds=1", "local.epochs=3"])[^1].TestLoss!.Value, Train(alone)[^1].TestLoss!.Value, tolerance: 1e-6);
    }

    [Fact]
    public void Qsgd_IsAContraction_OnlyWhereItsErrorIsFedBack()
    {
        const string Up = "compression.up={ kind: qsgd, levels: 2 }";
        var u = Vector.Of([.. Enumerable.Range(0, Digits.Dim).Select(i => (float)Math.Sin(i))]);

        Assert.InRange(MeasureError(ExperimentSetup.Load(Digits.Of("fedavg", Up)).Runtime.Settings.Up), 2, 4);
        Assert.InRange(MeasureError(ExperimentSetup.Load(Digits.Of("fedavg", "compression.down={ kind: qsgd, levels: 2 }")).Runtime.Settings.Down), 0.9, 1);
        foreach (var algorithm in (string[])["econtrol", "ef", "scaffold", "choco_sgd"])
            Assert.InRange(MeasureError(ExperimentSetup.Load(Digits.Of(algorithm, Up)).Runtime.Settings.Up), 0.9, 1);

        double MeasureError(Link link) => (link.Compressor!.Pack(u, new(1)).Value - u).Norm() / u.Norm();
    }

    private IReadOnlyList<RoundRecord> Train(params string[] sets) => new Recorder().Run(Digits.In(_folder.Path, "fedavg", sets));
}

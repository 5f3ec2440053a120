using Starling.Experiments.Setup.Algorithm;

namespace Starling.Simulation.Tests.Experiments.Setup.Algorithm;

public sealed class InstabilitiesTests : IDisposable
{
    private const string ShortBatches = "local.drop_last: 6 of 6 clients take a step on a last batch of at most 2 samples";

    // Each client has batches of 16, 16, 16 and 2 samples.
    private static readonly string[] _fourSteps = ["data.partition={ kind: iid }", "local.steps=4"];

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(true, "local.steps=null", "local.epochs=1")]
    [InlineData(false, "local.steps=3")]
    [InlineData(false, "local.drop_last=true")]
    [InlineData(false, "data.train_samples=306")]
    [InlineData(false, "local.batch_size=512")]
    public void TheAdvice_CountsClientsThatReachAVeryShortBatch(bool expected, params string[] sets)
    {
        var notes = Advise("fedau", [.. _fourSteps, .. sets]);

        Assert.Equal(expected, notes.Contains(expected ? ShortBatches : "drop_last", StringComparison.Ordinal));
    }

    [Fact]
    public void ASampleThatBatchNormDrops_IsNoShortBatch()
    {
        var setup = ExperimentSetup.Load(Digits.Of("fedau", [.. _fourSteps, "data.train_samples=294"]));
        var dropping = setup.Experiment with { Local = setup.Experiment.Local with { DropsSingleSample = true } };

        Assert.Contains("of 1 sample,", Instabilities.FindRemedy(setup.Experiment, setup.Local, setup.Data));
        Assert.Null(Instabilities.FindRemedy(dropping, setup.Local, setup.Data));
    }

    [Theory]
    [InlineData("fedavg", ShortBatches)]
    [InlineData("fedau", ShortBatches)]
    [InlineData("fedspeed", ShortBatches)]
    [InlineData("dfedsam", ShortBatches)]
    [InlineData("econtrol", "Check compression.up.scale: ", "local.steps=1", "compression.up={ kind: sign, scale: l2 }")]
    public void ADivergence_NamesItsCause(string algorithm, string note, params string[] sets)
    {
        string[] unstable = [.. _fourSteps, "model={ kind: mlp, hidden: [8] }", "local.learning_rate=1e30", .. sets];

        var failure = Assert.Throws<DivergedException>(() => new Recorder().Run(Digits.In(_folder.Path, algorithm, unstable)));

        Assert.Contains(note, failure.Message);
    }

    [Fact]
    public void AGrowingLoss_NamesItsCause()
    {
        var run = Train("fedspeed", "rounds=80", "compression.down={ kind: rand_k, fraction: 0.02 }");

        Assert.Matches("^The (training loss has risen|loss has exploded) .* compress less", run.Observations[0]);
    }

    [Theory]
    [InlineData("fedavg")]
    [InlineData("fedau")]
    [InlineData("fedspeed")]
    [InlineData("dfedsam")]
    [InlineData("onebit_adam")]
    [InlineData("econtrol")]
    public void WithDropLast_ASmallClientUsesAllItsSamplesInEachStep(string algorithm)
    {
        var dropping = Train(algorithm, "local.batch_size=200", "local.drop_last=true", "local.shuffle=false");
        var full = Train(algorithm, "local.batch_size=full");

        Assert.Equal(full.Rounds.Select(row => (row.StateHash, row.Gradients)), dropping.Rounds.Select(row => (row.StateHash, row.Gradients)));
    }

    [Theory]
    [InlineData("fedspeed", "local.learning_rate_decay: ", "local.learning_rate_decay=0.998", "rounds=1500", "local.learning_rate_decay=0.97")]
    [InlineData("feddyn", "local.schedule: ", "algorithm={ name: scaffold }", "rounds=100", "local.schedule={ kind: cosine }")]
    [InlineData("scaffold", "local.schedule: ", "local.schedule.minimum=0.001", "local.schedule={ kind: cyclic, half_period: 2 }")]
    public void ARiskySchedule_IsNamedOnlyIfTheLossGrows(string algorithm, string key, string remedy, params string[] sets)
    {
        Assert.Empty(ExperimentSetup.Load(Digits.Of(algorithm, sets)).Notes);
        Assert.StartsWith($"Check {key}", Advise(algorithm, sets));
        Assert.DoesNotContain(key, Advise(algorithm, [.. sets, remedy]));
    }

    private static string Advise(string algorithm, string[] sets) =>
        ExperimentSetup.Load(Digits.Of(algorithm, sets)).Runtime.Settings.FindRemedy!() ?? "";

    private Run Train(string algorithm, params string[] sets)
    {
        var recorder = new Recorder();
        recorder.Run(Digits.In(_folder.Path, algorithm, sets));
        return new(recorder.Directory);
    }
}

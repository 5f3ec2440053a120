namespace Starling.Simulation.Tests.Experiments.Setup.Data;

/// <summary>What <c>data.normalise</c> and <c>data.augment</c> make of an experiment's samples.</summary>
public sealed class SamplePreparationTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void True_IsWhatTheTrainingSamplesSay_AndTestsGetTheSame()
    {
        var plain = ExperimentSetup.Load(Digits.Of("fedavg"));
        var setup = ExperimentSetup.Load(Digits.Of("fedavg", "data.normalise=true"));

        var (mean, deviation) = Moments(Features(setup.Data.Train));
        Assert.Equal((0, 1), (Math.Round(mean, 5), Math.Round(deviation, 5)));
        var (before, after) = (Features(plain.Data.Test!), Features(setup.Data.Test!));
        var (trainMean, trainDeviation) = Moments(Features(plain.Data.Train));
        Assert.Equal(after[100], (before[100] - (float)trainMean) / (float)trainDeviation);
        Assert.Equal(plain.Data.Sha256, setup.Data.Sha256);
        Assert.Contains(setup.Notes, note => note == $"data.normalise: {setup.Data.Normalisation}");
    }

    [Fact]
    public void SamplesThatClientsAreTestedOn_AreNotAsked()
    {
        string[] sets = ["data.clients=1", "data.partition={ kind: iid }", "evaluation.personalised=true", "evaluation.client_test_fraction=0.5"];
        var setup = ExperimentSetup.Load(Digits.Of("ditto", [.. sets, "data.normalise=true"]));

        var all = Features(setup.Data.Train);
        var own = setup.Data.Partition.Samples(0).ToArray().SelectMany(row => all.Skip(row * 64).Take(64));
        Assert.Equal(0, Moments([.. own]).Mean, 1e-6);
        Assert.Same(setup.Data.Train, setup.Data.ClientTests!.Samples);
    }

    [Theory]
    [InlineData("data.normalise=true", "normalise: true\n")]
    [InlineData("data.normalise={ mean: [0.25], deviation: [0.5] }", "normalise:\n    mean: [0.25]\n    deviation: [0.5]\n")]
    [InlineData("data.normalise=false", "normalise: false\n")]
    [InlineData("data.normalise=null", null)]
    public void TheResolvedFile_SaysIt_WhereItIsAskedFor(string set, string? expected)
    {
        var setup = ExperimentSetup.Load(Digits.Of("fedavg", set));
        var text = setup.File.Text;

        Assert.Equal(expected is not null, text.Contains("normalise"));
        Assert.Contains(expected ?? "", text);
        Assert.Equal(setup.Experiment.Data.Normalise, ExperimentFile.Parse(text, "a.yaml").Data.Normalise);
    }

    [Slow]
    [Theory]
    [InlineData("fedavg")]
    [InlineData("fedavg", "local.batch_size=full")]
    [InlineData("fedavg", "local.privacy={ kind: dp_sgd, clip: 1, noise_multiplier: 0.1, accounting: none }", "data.normalise={ mean: [0.3], deviation: [0.4] }")]
    [InlineData("fedavg", "local.curriculum={ order: easy_first }")]
    [InlineData("fedavg", "local.adversarial={ radius: 0.1, steps: 2, random_start: true }", "evaluation.adversarial={ radius: 0.1 }")]
    [InlineData("per_fedavg")]
    [InlineData("ditto")]
    [InlineData("dfedsam")]
    public void NeitherThreadsNorAnInterrupt_ChangeABit(string algorithm, params string[] sets)
    {
        var experiment = Digits.In(_folder.Path, algorithm, ["data.normalise=true", "data.augment={ flip: true, crop: 1, crop_share: 0.5 }", .. sets]);
        var (one, two, plain) = (new Recorder(), new Recorder(), new Recorder());
        one.Run(experiment);
        two.Run(experiment with { Parallelism = 2 });
        plain.Run(experiment with { Data = experiment.Data with { Augment = null } });
        using var stop = new CancellationTokenSource();
        var begun = new Recorder { Then = record => (record.Round == 2 ? stop : null)?.Cancel() };
        Assert.ThrowsAny<OperationCanceledException>(() => new Simulator(TimeProvider.System).Run(experiment, begun, stop.Token));
        Simulator.Resume(begun.Directory, new Recorder(), CancellationToken.None);

        Assert.Equal(Final(one), Final(two));
        Assert.Equal(Final(one), Final(begun));
        Assert.NotEqual(Final(one), Final(plain));

        static string Final(Recorder run) => Manifest.Read(Path.Combine(run.Directory, "manifest.json")).Hashes.Final!;
    }

    // The loss of the training samples is that of the images as they are stored.
    [Fact]
    public void Evaluation_SeesNoChange()
    {
        string[] sets = ["model={ kind: mlp, hidden: [8] }", "local.learning_rate=1e-30", "rounds=1", "evaluation.per_client=true"];
        var (plain, augmented) = (new Recorder(), new Recorder());
        plain.Run(Digits.In(_folder.Path, "fedavg", sets));
        augmented.Run(Digits.In(_folder.Path, "fedavg", [.. sets, "data.augment.crop=4"]));

        Assert.Equal(plain.Records[0].TrainLoss, augmented.Records[0].TrainLoss);
        Assert.Equal(plain.Records[0].Extra, augmented.Records[0].Extra);
    }

    [Theory]
    [InlineData("data.normalise={ mean: [0.5] }", "set both mean and deviation")]
    [InlineData("data.normalise={ mean: [0.5], deviation: [0] }", "data.normalise.deviation[0]: 0 is out of range")]
    [InlineData("data.normalise=1", "data.normalise: this must be true or a mapping with the keys mean, deviation, targets or null")]
    [InlineData("data={ source: digits, clients: 0, external_clients: 2, normalise: true }", "true computes statistics from simulated clients, but there are none; give explicit values")]
    public void WhatTheFileTells_IsRefusedThere(string set, string expected) =>
        Assert.Contains(expected, Assert.Single(Assert.Throws<InputException>(() => Digits.Of("fedavg", set)).Faults));

    [Fact]
    public void ZerosThatMayMove_AreNotFrozen()
    {
        string[] sets = ["algorithm.frozen_mask=zero_inputs", "data.augment={ crop: 1 }"];

        Assert.Contains(
            "zero_inputs of onebit_adam inspects the images before augmentation",
            Assert.Single(Assert.Throws<InputException>(() => Digits.Of("onebit_adam", sets)).Faults));
    }

    [Fact]
    public void Characters_AreNoMeasurements()
    {
        var leaf = _folder.Write("plays.json", """{ "users": ["a"], "user_data": { "a": { "x": ["to be", "or no"], "y": [" ", "t"] } } }""");
        var npz = Path.Combine(_folder.Path, "text.npz");
        using (var file = new NpzWriter(npz))
        {
            file.Add<float>("X", [2, 3], [1, 2, 3, 4, 5, 6]);
            file.Add<long>("y", [2], [0, 1]);
            file.Complete();
        }

        foreach (var data in (string[])[$"source: leaf, path: {leaf}", $"source: npz, path: {npz}, clients: 1, test_fraction: 0"])
        {
            var experiment = Digits.Of("fedavg", $"data={{ {data}, normalise: true }}", "model={ kind: char-lstm }");
            Assert.StartsWith(
                "data.normalise: the features are character indices", Assert.Throws<InputException>(() => ExperimentSetup.Load(experiment)).Message);
        }
    }

    [Theory]
    [InlineData("data={ source: synthetic, clients: 6, augment: { flip: true } }", "data.augment: the samples are not images")]
    [InlineData("data.augment.crop=8", "data.augment.crop: images of 8x8 pixels cannot be shifted by 8; use at most 7.")]
    [InlineData("data.normalise={ mean: [1, 2], deviation: [1, 2] }", "number of channels is 1; specify one mean and one deviation for each")]
    public void WhatTheSamplesTell_IsRefusedBeforeRoundOne(string set, string expected) =>
        Assert.Contains(expected, Assert.Throws<InputException>(() => ExperimentSetup.Load(Digits.Of("fedavg", set))).Message);

    private static float[] Features(Dataset data)
    {
        var features = new float[data.Count * data.Features];
        data.Gather([.. Enumerable.Range(0, data.Count)], features);
        return features;
    }

    private static (double Mean, double Deviation) Moments(float[] values)
    {
        var mean = values.Average(x => (double)x);
        return (mean, Math.Sqrt(values.Average(x => (x - mean) * (x - mean))));
    }
}

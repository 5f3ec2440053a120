namespace Starling.Simulation.Tests.Runs.Observations;

/// <summary>Each observation on a record where it holds, and on one where it just does not.</summary>
public sealed class ObservationTests
{
    // What a round of these runs has where the case says nothing: a model that has learned what it can.
    private static readonly RoundRecord _round = new()
    {
        TrainLoss = 0.3,
        TestLoss = 0.4,
        TestAccuracy = 0.9,
        Participants = 6,
        BytesUp = 100,
        BytesDown = 100,
    };

    private static readonly Dictionary<string, (ObservedRun Holds, string Sentence, ObservedRun JustNot)> _cases = new()
    {
        ["exploded"] = (
            Run(t => _round with { TrainLoss = t < 100 ? 2 : 2001 }),
            "The loss has exploded from 2 after round 1 to 2001, so the run is diverging. Try a smaller local.learning_rate, or set "
                + "local.clip_norm.",
            Run(t => _round with { TrainLoss = t < 100 ? 2 : 2000 })),
        ["loss_rises"] = (
            Run(t => _round with { TrainLoss = Math.Max(0.2, t / 250.0) }) with { FindRemedy = () => "Check the decay." },
            "The training loss has risen from 0.2 to 0.382 and is still rising. Check the decay.",
            Run(t => _round with { TrainLoss = Math.Max(0.26, t / 250.0) })),
        ["rare_classes"] = (
            Run(_ => With("balanced_accuracy", 0.79)) with { LargestClass = 0.88 },
            "The classes are imbalanced: one has 88.0 % of the test samples, so the accuracy of 90.0 % says little. Judge the model by its "
                + "balanced accuracy (79.0 %) or by the metric auc. To find more rare cases, set model.class_weights: balanced.",
            Run(_ => With("balanced_accuracy", 0.81)) with { LargestClass = 0.88 }),
        ["unreliable"] = (Run(_ => _round) with { Remark = "It is unreliable." }, "It is unreliable.", Run(_ => _round)),
        ["worse_than_mean"] = (
            Run(_ => _round) with { Inspection = InspectTargets(500), LossOfMean = 0.39 },
            "The model is worse than always predicting the mean. The targets have values of magnitude 500, and are not standardised; "
                + "set data.normalise.targets, or divide them by about that much in your data.",
            Run(_ => _round) with { Inspection = InspectTargets(500), LossOfMean = 0.4 }),
        ["drained_weights"] = (
            Run(t => With("min_push_weight", t == 40 ? 0.0005 : 0.5) with { Round = t }),
            "A node's push-sum weight fell to 0.0005 in round 40. Its learning rate is divided by that weight, so the result may be "
                + "unreliable. Use a graph in which every node receives more, or shorten the nodes' absences.",
            Run(_ => With("min_push_weight", 0.001))),
        ["coarse"] = (
            Run(_ => _round, sets: "secure_aggregation={ bits: 16, max_samples: 9000 }") with { Resolution = new(0.36, 0.04) },
            "Rounding errors dominate the updates: secure aggregation changes the model in steps of 0.36, and an update is about 0.04. "
                + "Lower secure_aggregation.range or max_samples, or set bits: 32.",
            Run(_ => _round, sets: "secure_aggregation={}") with { Resolution = new(0.04, 0.04) }),
        ["cut"] = (
            Run(t => With("cut", t <= 2 ? 0.02 * t : 0), sets: "secure_aggregation={}"),
            "In 2 of 100 rounds, more than 0.1 % of the update elements were clipped, up to 4.0 % in round 2, which biases the sum. Raise "
                + "secure_aggregation.range above 8.",
            Run(_ => With("cut", 0.001), sets: "secure_aggregation={}")),
        ["void"] = (
            Run(t => With("silent", 2) with { Participants = t <= 3 ? 0 : 6 }, sets: "secure_aggregation={ drop_out: 0.126 }"),
            "3 of 100 rounds were discarded because too many clients dropped out to unmask the sum. "
                + "More clients per round make this less likely.",
            Run(_ => With("silent", 0) with { Participants = 0 })),
        ["no_better_than_one_class"] = (
            Run(_ => _round with { TestAccuracy = 0.1 }) with { LargestClass = 0.1 },
            "The final test accuracy, 10.0 %, is no better than always predicting the most frequent class (10.0 %). "
                + "Try more rounds, or a different local.learning_rate.",
            Run(_ => _round with { TestAccuracy = 0.11 }) with { LargestClass = 0.1 }),
        ["stays_at_chance"] = (
            RunAtChance(from: 51),
            "The test accuracy has been at chance level since round 51: 10.0 % is no better than always predicting the most frequent class "
                + "(10.0 %). Consider stopping the run and trying a different local.learning_rate.",
            RunAtChance(from: 52)),
        ["nothing_sent"] = (
            Run(_ => _round with { BytesUp = 0 }) with { Mixing = ExperimentSetup.Load(Digits.Of("dfedavg")).Mixing },
            "No node sent a message, so each trained alone, and no node has the averaged model that is evaluated and saved. Check "
                + "topology, participation and availability.",
            Run(t => _round with { BytesUp = t / 100 }) with { Mixing = ExperimentSetup.Load(Digits.Of("dfedavg")).Mixing }),
        ["no_sharpness"] = (
            Run(_ => _round, sets: "evaluation.metrics=[sharpness]"),
            "The sharpness is empty, because its iteration did not converge. The largest eigenvalue may be close to zero, or the second "
                + "derivatives may not be finite.",
            Run(_ => With("sharpness", 2), sets: "evaluation.metrics=[sharpness]")),
        ["model_choices"] = (
            Run(_ => _round) with { ClientsPerModel = [5, 0, 1] }, "Clients that chose each of the 3 models: 5, 0, 1.", Run(_ => _round)),
        ["overfits"] = (
            Run(t => _round with { TrainLoss = 1.0 / t, TestLoss = 0.5 + (Math.Abs(t - 40) / 500.0) }),
            "The model overfits: since round 40 the training loss has fallen from 0.025 to 0.01, but the test loss has risen from 0.5 to "
                + "0.62. Train for fewer rounds, or set local.weight_decay.",
            Run(t => _round with { TrainLoss = 1.0 / t, TestLoss = 0.5 + (Math.Abs(t - 40) / 1500.0) })),
        ["has_fallen"] = (
            Run(t => _round with { TestAccuracy = 0.9 - (Math.Abs(t - 40) / 1000.0) }) with { CanResume = true },
            "Test accuracy peaked in round 40 (90.0 %) and then fell to 84.0 %. The saved model is from the last round; rerun "
                + "with `--set rounds=40` to get the better one.",
            Run(t => _round with { TestAccuracy = 0.9 - (Math.Abs(t - 40) / 3000.0) })),
        ["oscillates"] = (
            Run(t => _round with { TestAccuracy = t % 2 == 0 ? 0.85 : 0.79, Participants = 3 }),
            "Test accuracy fluctuates by 6 percentage points on average between evaluations. Try more participants per round, and if "
                + "that does not help, a smaller local.learning_rate.",
            Run(t => _round with { TestAccuracy = t % 2 == 0 ? 0.85 : 0.81, Participants = 3 })),
        ["still_improves"] = (
            Run(t => _round with { TestAccuracy = 0.5 + (0.002 * t) }) with { CanResume = true },
            "Test accuracy was still rising at the end: it averaged 69.1 % in the last 10 rounds and 67.1 % in the previous 10. "
                + "Continue training with `starling resume RUN_DIR --rounds 200`.",
            Run(t => _round with { TestAccuracy = 0.5 + (0.0009 * t) }) with { CanResume = true }),
        ["never_took_part"] = (
            Run(_ => _round, participants: [0, 1, 2, 4]),
            "Clients 3 and 5 never participated, so the model learned nothing from their data. Use more rounds, or more "
                + "participants per round, to reach every client.",
            Run(_ => _round, participants: [0, 1, 2, 3, 4, 5])),
        ["empty_rounds"] = (
            Run(t => _round with { Participants = t % 20 == 0 ? 0 : 6 }, sets: "participation={ kind: bernoulli, probability: 0.3 }"),
            "5 of 100 rounds had no participants and left the model unchanged.",
            Run(t => _round with { Participants = t % 20 == 0 && t < 100 ? 0 : 6 })),
        ["surplus_passes"] = (
            Run(_ => _round with { Gradients = 6 }) with { DeclaredGradients = 1200 },
            "Simulated time covers the 1200 per-sample gradients that fedavg declares, but 600 were counted. Lower its `passes`, unless "
                + "the surplus is other work, such as a teacher's forward pass.",
            Run(_ => _round with { Gradients = 6 }) with { DeclaredGradients = 600 }),
        ["gpus_wait"] = (
            Run(_ => _round) with { GpuIdleShare = 0.34 },
            "For 34.0 % of the time, the Python workers waited for each other or for the engine, which keeps the vectors on the host. "
                + "With one GPU, they stay on it for a built-in algorithm, and for a Python one with device_tensors = True.",
            Run(_ => _round) with { GpuIdleShare = 0.33 }),
    };

    public static TheoryData<string> Names => [.. Observation.All.Select(observation => observation.Name)];

    [Theory]
    [MemberData(nameof(Names))]
    public void Observation_HoldsWhereItShould_AndIsSilentWhereItJustDoesNot(string name)
    {
        var (observation, (holds, sentence, justNot)) = (Observation.All.Single(other => other.Name == name), _cases[name]);

        Assert.Equal(sentence, observation.In(holds));
        Assert.Null(observation.In(justNot));
    }

    [Fact]
    public void OfARunThatHasLearnedWhatItCan_NothingIsSaid() => Assert.Empty(Observation.Collect(Run(_ => _round)));

    [Theory]
    [InlineData(true, 0.5, 0.3, 0.9, 1.4, 2.3)]
    [InlineData(true, 0.3, 2.3)]
    [InlineData(false, 0.5, 0.3, 0.9, 2.4, 2.3)]
    [InlineData(false, 0.5, 0.3, 0.35, 0.4, 0.44)]
    [InlineData(false, 2.3)]
    public void ARisingLoss_IsReported_HoweverSeldomItIsEvaluated(bool isReported, params double[] losses)
    {
        var every = 100 / losses.Length;
        var run = Run(t => t % every == 0 ? _round with { TrainLoss = losses[(t / every) - 1] } : _round.WithoutEvaluation());

        var sentence = LearningObservations.LossRises.In(run);

        Assert.Equal(isReported ? "The training loss has risen from 0.3 to 2.3" : null, sentence?.Split(" and ")[0]);
    }

    [Fact]
    public void OfARunWithoutRounds_NothingIsSaid() => Assert.Empty(Observation.Collect(Run(_ => _round) with { Records = [] }));

    [Fact]
    public void AnInterruptedRunWhoseLastRoundWasNotEvaluated_CanBeLookedAt() => Assert.All(_cases.Values, pair =>
        Assert.NotNull(Observation.Collect(pair.Holds with { Records = [.. pair.Holds.Records.Take(98), pair.Holds.Records[98].WithoutEvaluation()] })));

    [Fact]
    public void ARunThatWasInterrupted_IsNotToldToGoOn()
    {
        var run = Run(t => _round with { TestAccuracy = 0.5 + (0.002 * t) });

        Assert.Null(LearningObservations.StillImproves.In(run with { Records = [.. run.Records.Take(99)] }));
    }

    [Fact]
    public void ARunThatCannotBeMadeLonger_IsToBeRunAgain() => Assert.EndsWith(
        "Rerun with `--set rounds=200`.", LearningObservations.StillImproves.In(Run(t => _round with { TestAccuracy = 0.002 * t })));

    [Fact]
    public void WhatMoreRoundsTellOfTheData_IsSaid()
    {
        var account = ExperimentSetup.Load(
            Digits.Of("fedavg", "local.privacy={ kind: dp_sgd, clip: 1, noise_multiplier: 2, delta: 0.001 }")).Privacy!;
        var run = Run(t => _round with { TestAccuracy = 0.002 * t }) with { CanResume = true, Privacy = account };

        Assert.Matches(
            "resume RUN_DIR --rounds 200`, which raises epsilon from [0-9.]+ to [0-9.]+[.]$", LearningObservations.StillImproves.In(run)!);
    }

    [Fact]
    public void ATestLossThatRisesWithTheAccuracy_IsNoOverfitting() => Assert.Null(LearningObservations.Overfits.In(
        _cases["overfits"].Holds with { Records = [.. _cases["overfits"].Holds.Records.Select(r => r with { TestAccuracy = 0.8 + (r.Round / 1000.0) })] }));

    [Fact]
    public void WithoutAccuracy_TheTrainingLossTells() => Assert.StartsWith(
        "Training loss was still falling at the end: it averaged 1.045 in the last 10 rounds and 1.145 in the previous 10.",
        LearningObservations.StillImproves.In(Run(t => _round with { TestAccuracy = null, TestLoss = null, TrainLoss = 2 - (0.01 * t) })));

    [Fact]
    public void WhereAccuracyTellsNothingYet_TheTestLossDoes() => Assert.StartsWith(
        "Test loss was still falling at the end: ", LearningObservations.StillImproves.In(Run(t => _round with { TestLoss = 2 - (0.01 * t) })));

    [Fact]
    public void AChangeThatMayBeChance_IsNoTrend() => Assert.Null(LearningObservations.StillImproves.In(
        Run(t => _round with { TestAccuracy = 0.8 + (t > 90 ? 0.02 : 0) + (t % 2 == 0 ? 0.02 : -0.02) })));

    [Theory]
    [InlineData("never_took_part", "gradient_coding")]
    public void ANoteThatIsFalseOrHasNoRemedy_IsLeftOut(string name, string algorithm)
    {
        var run = _cases[name].Holds;
        var experiment = run.Experiment with { Algorithm = run.Experiment.Algorithm with { Name = algorithm } };

        Assert.Null(Observation.All.Single(observation => observation.Name == name).In(run with { Experiment = experiment }));
    }

    [Fact]
    public void AFallOfAFewTestSamples_IsNotReported() =>
        Assert.Null(LearningObservations.HasFallen.In(_cases["has_fallen"].Holds with { TestSamples = 40 }));

    [Fact]
    public void AfterAFall_TheBestModelIsNamed() => Assert.EndsWith(
        "84.0 %. best.safetensors has the model of the round with the best test_accuracy.",
        LearningObservations.HasFallen.In(Run(t => _round with { TestAccuracy = 0.9 - (Math.Abs(t - 40) / 2000.0) - (t == 100 ? 0.03 : 0) }, null, "output.best=test_accuracy")));

    [Theory]
    [InlineData(2, 3, false)]
    [InlineData(3, 2, false)]
    [InlineData(3, 3, true)]
    public void AnotherNumberOfSites_IsNoFall(int early, int late, bool expected)
    {
        var run = Run(t => With("evaluated_clients", t <= 30 ? early : late) with { TestAccuracy = t <= 30 ? 0.87 : 0.7 });

        Assert.Equal(expected, LearningObservations.HasFallen.In(run) is not null);
    }

    private static DataInspection InspectTargets(float target)
    {
        var samples = Dataset.OfTargets([0, 1], 1, [target, -target]);
        return new(new(samples, null, ClientPartition.FromOwners([0, 0], 1)), areMeasurements: false, hasOwnClients: false, scalesTargets: false);
    }

    private static RoundRecord With(string column, double value) => _round with { Extra = new Dictionary<string, double> { [column] = value } };

    private static ObservedRun RunAtChance(int from) => Run(t => _round with { TestAccuracy = t < from ? 0.5 : 0.1 }) with
    {
        Experiment = Digits.Of("fedavg", "rounds=1000"),
        LargestClass = 0.1,
        IsRunning = true,
    };

    private static ObservedRun Run(Func<int, RoundRecord> round, int[]? participants = null, params string[] sets)
    {
        var (totals, who) = (new ClientTotals(), participants ?? [0, 1, 2, 3, 4, 5]);
        for (var t = 1; t <= 100; t++)
            totals.Add(new(who, new long[who.Length], new long[who.Length], ""));
        return new(
            Digits.Of("fedavg", ["rounds=100", .. sets]), Digits.Clients,
            [.. Enumerable.Range(1, 100).Select(t => round(t) with { Round = t })], totals)
        { TestSamples = 360 };
    }
}

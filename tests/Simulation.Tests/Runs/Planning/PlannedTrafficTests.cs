namespace Starling.Simulation.Tests.Runs.Planning;

/// <summary>What a plan says is sent is what the run sends, to the byte.</summary>
[Slow]
public sealed class PlannedTrafficTests
{
    private static readonly string[] _participation =
    [
        "{ kind: full }",
        "{ kind: uniform, count: 2 }",
        "{ kind: bernoulli, probabilities: [0.1, 0.2, 0.3, 0.5, 0.8, 1] }",
        "{ kind: markov, probability: 0.3, rate: 0.4 }",
        "{ kind: cyclic, probabilities: [0.1, 0.3, 0.3, 0.5, 0.9, 1], period: 5 }",
        "{ kind: bernoulli, probability: 0.15 }",
    ];

    private static readonly string[] _up =
    [
        "{ kind: top_k, k: 65 }",
        "{ kind: rand_k, fraction: 0.05 }",
        "{ kind: sign, scale: l2 }",
        "{ kind: qsgd, levels: 7 }",
        "{ kind: natural }",
        "{ kind: top_k, k: 325 }",
    ];

    private static readonly string[] _links =
    [
        "{ up: { kind: none } }",
        "{ up: { kind: rand_k, k: 10, unbiased: true } }",
        "{ up: { kind: top_k, k: 65, error_feedback: true } }",
        "{ down: { kind: sign } }",
        "{ up: { kind: natural, error_feedback: true }, down: { kind: qsgd, error_feedback: true } }",
    ];

    public static TheoryData<string> Algorithms => Digits.Algorithms;

    [Long]
    [Theory]
    [MemberData(nameof(Algorithms))]
    public void Plan_IsTheSumOfTheRun_ForEveryParticipationAndCompression(string algorithm)
    {
        var entry = AlgorithmCatalogue.All.Named(algorithm);
        var needsAll = entry.NeedsSingleUploads || ExperimentSetup.Load(Digits.Of(algorithm)).NeedsFullParticipation;
        foreach (var variant in Variants(entry))
        {
            foreach (var participation in _participation.Take(needsAll ? 1 : _participation.Length))
                Check(Digits.Of(algorithm, ["rounds=7", "evaluation.every=0", $"participation={participation}", .. variant]));
        }
    }

    [Theory]
    [InlineData("ef21", "start")]
    [InlineData("ef21_sgdm", "start")]
    [InlineData("econtrol", "start")]
    public void Plan_OfEveryStart_IsTheSumOfTheRun(string algorithm, string option)
    {
        foreach (var start in AlgorithmCatalogue.All.Named(algorithm).Options.Single(o => o.Name == option).Words)
            Check(Digits.Of(algorithm, ["rounds=9", "evaluation.every=0", $"algorithm.{option}={start}", $"participation={_participation[1]}"]));
    }

    [Theory]
    [InlineData(0, 6)]
    [InlineData(1, 6)]
    [InlineData(5, 12)]
    [InlineData(6, 6)]
    [InlineData(100, 3)]
    public void OneBitAdam_ChangesItsMessagesAfterAnyWarmUp(int warmUp, int rounds)
    {
        string[] layouts = ["flat", "per_tensor"];
        Assert.All(layouts, tensors => Check(Digits.Of(
            "onebit_adam", [$"rounds={rounds}", "evaluation.every=0", $"algorithm.warmup_rounds={warmUp}", $"algorithm.tensors={tensors}"])));
    }

    [Fact]
    public void WarmUp_OfThousandsOfRounds_IsSeenToItsEnd()
    {
        var plan = RunPlan.Of(ExperimentSetup.Load(Digits.Of("onebit_adam", ["rounds=20000", "algorithm.warmup_rounds=15000"])));

        Assert.Equal([1, 15_001, 15_002], plan.Traffic.Select(traffic => traffic.FromRound));
    }

    [Fact]
    public void Trace_WithEmptyRoundsAndRoundsOfAll_IsCountedRoundByRound()
    {
        using var folder = new TempFolder();
        string[] rows = ["0,0,0,0,0,0", "1,1,0,0,0,0", "1,0,1,0,0,0", "1,1,1,1,1,1", "1,1,1,1,1,1", "0,1,0,0,1,0", "0,0,0,0,0,0", "1,1,1,0,0,0", "1,1,1,1,1,1"];
        var path = folder.Write("trace.csv", string.Join('\n', rows));
        foreach (var algorithm in (string[])["signsgd", "ef21", "dfedavg", "fedavg"])
            Check(Digits.Of(algorithm, ["rounds=9", "evaluation.every=0", $"participation={{ kind: trace, path: {path} }}"]));
    }

    [Fact]
    public void LateClients_AreShownWithTheirOwnMessages()
    {
        const long dense = 4 * Digits.Dim;
        var ef21 = Plan(Digits.Of("ef21", ["rounds=12", "participation={ kind: uniform, count: 2 }"]));
        var signs = Plan(Digits.Of("signsgd", ["rounds=12", "participation={ kind: uniform, count: 2 }"]));

        Assert.Equal((dense, 8 * 65), (ef21.Late!.First.Up, ef21.Late.Returning.Up));
        Assert.Equal((dense, dense), (signs.Late!.First.Down, signs.Late.Returning.Down));
        Assert.Null(Plan(Digits.Of("ef21")).Late);
        Assert.Null(Plan(Digits.Of("fedavg", Digits.FourClients)).Late);
    }

    [Fact]
    public void GossipOnGraphsThatChange_IsCountedMixingByMixing() => Check(Digits.Of(
        "dfedavg",
        [
            "rounds=7", "evaluation.every=0", "algorithm.gossip_steps=5", "participation={ kind: uniform, count: 5 }",
            "topology={ kind: erdos-renyi, p: 0.6, redraw_every: 2 }",
        ]));

    private static IEnumerable<string[]> Variants(AlgorithmEntry entry) => (entry.Compression, entry.Kind) switch
    {
        (CompressionUse.Own, _) => _up.Select(up => new[] { $"compression.up={up}" }),
        (CompressionUse.Optional, _) => _links.Select(links => new[] { $"compression={links}" }),
        (_, AlgorithmKind.Gossip) when entry.Options.Any(option => option.Name == "gossip_steps") =>
            [[], ["algorithm.gossip_steps=5", "topology={ kind: one-peer-exponential }"]],
        _ => [[]],
    };

    private static void Check(Experiment experiment)
    {
        var setup = ExperimentSetup.Load(experiment);
        var plan = RunPlan.Of(setup);
        var ledger = new MemoryLedger();
        new RoundLoop(setup).Run(ledger, _ => { }, CancellationToken.None);
        var run = ledger.Records;
        var bounds = plan.Traffic.Select(traffic => traffic.FromRound).Append(experiment.Rounds + 1).ToArray();

        Assert.Equal(
            (experiment.Compression, experiment.Participation, run.Sum(r => r.BytesUp), run.Sum(r => r.BytesDown)),
            (experiment.Compression, experiment.Participation, plan.TotalUp, plan.TotalDown));
        Assert.All(plan.Traffic, (traffic, i) =>
        {
            var rounds = run.Where(r => r.Round >= bounds[i] && r.Round < bounds[i + 1]).ToArray();
            Assert.Equal((rounds.Average(r => r.BytesUp), rounds.Average(r => r.BytesDown)), (traffic.RoundUp, traffic.RoundDown));
        });
    }

    private static RunPlan Plan(Experiment experiment) => RunPlan.Of(ExperimentSetup.Load(experiment));
}

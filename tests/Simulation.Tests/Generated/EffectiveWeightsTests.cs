namespace Starling.Simulation.Tests.Generated;

/// <summary>Algorithms minimise the objective that they declare, with clients of unequal size.</summary>
[Slow]
public sealed class EffectiveWeightsTests : IDisposable
{
    private const string Unequal = "participation={ kind: bernoulli, probabilities: [0.9, 0.9, 0.9, 0.9, 0.3, 0.3, 0.3, 0.3] }";
    private const string Speeds = "devices={ kind: durations, seconds: [1, 1.1, 1.2, 1.3, 4, 4.1, 4.2, 4.3] }";
    private const string Buffered = "schedule={ kind: buffered, size: 2 }";

    private readonly Workbench _bench = new();

    public EffectiveWeightsTests() => _bench.Write(EffectiveWeights.File, EffectiveWeights.WriteCsv());

    public void Dispose() => _bench.Dispose();

    [Fact]
    public void EveryAlgorithm_DeclaresAnObjectiveThatFitsItsOptions() => Assert.All(AlgorithmCatalogue.All, entry =>
    {
        Assert.NotEqual(GlobalObjective.Undeclared, entry.Objective);
        Assert.Equal(entry.Options.Any(option => option.Name == "weighting"), entry.Objective == GlobalObjective.ByWeighting);
    });

    [Theory]
    [InlineData("fedavg", "samples")]
    [InlineData("fedavg", "uniform", "algorithm.weighting=uniform")]
    [InlineData("fedau", "uniform")]
    [InlineData("fedspeed", "uniform", "algorithm.rho=0.1", "local.steps=5")]
    [InlineData("dfedsam", "uniform", "algorithm.rho=0.1", "local.steps=5")]
    [InlineData("onebit_adam", "uniform")]
    [InlineData("econtrol", "uniform")]
    public void CoreAlgorithms_HaveTheDeclaredWeightsWithinOnePerCent(string algorithm, string objective, params string[] sets)
    {
        var problem = EffectiveWeights.CreateProblem(algorithm, sets);

        Assert.Empty(EffectiveWeights.Check(_bench, problem, tolerance: 0.01));
        Assert.Equal(objective, EffectiveWeights.FindObjective(_bench.TryLoad(problem)!));
    }

    [Long]
    [Fact]
    public void AllAlgorithmsThatAcceptTheProblem_HaveTheDeclaredWeights()
    {
        var problems = AlgorithmCatalogue.All.Select(entry => EffectiveWeights.CreateProblem(entry.Name))
            .Where(problem => !_bench.IsExempt("weights", problem) && _bench.TryLoad(problem)?.Start.Length == 8).ToArray();

        Workbench.AssertNoFindings(problems, problem => EffectiveWeights.Check(_bench, problem));
        Assert.InRange(problems.Length, 50, AlgorithmCatalogue.All.Count);
    }

    [Long]
    [Fact]
    public void CoreAlgorithms_KeepTheirWeightsUnderSamplingDelaysAndCompression()
    {
        string[] sections = ["participation", "availability", "schedule", "compression.up", "hierarchy", "topology", "schedule.drop_out"];
        var features = FeatureCatalogue.Common.Where(feature => sections.Contains(feature.Key)).DistinctBy(feature => feature.Set);
        var pairs = Workbench.CoreAlgorithms.SelectMany(_ => features, (algorithm, feature) => (algorithm, feature));

        Workbench.AssertNoFindings(pairs, pair =>
        {
            var plain = EffectiveWeights.CreateProblem(pair.algorithm).With(pair.algorithm == "fedspeed" ? ["algorithm.lambda=1"] : []);
            var combination = _bench.TryAdd(plain, pair.feature, next => !_bench.IsExempt("weights", next));
            return combination is null ? [] : EffectiveWeights.Check(_bench, combination);
        });
    }

    [Fact]
    public void UnequalParticipation_BiasesFedAvgButNotFedAu()
    {
        var (ratios, _) = Measure("fedavg", "algorithm.weighting=uniform_all", Unequal);

        Assert.Equal(3, ratios[..4].Sum() / ratios[4..].Sum(), 0.2);
        Assert.Empty(EffectiveWeights.Check(_bench, EffectiveWeights.CreateProblem("fedau", Unequal), tolerance: 0.05));
    }

    [Theory]
    [InlineData("fedau")]
    [InlineData("fedavg", "algorithm.weighting=inverse_probability")]
    public void StalenessWeights_FavourFastClients_AsTheNoteSays(string algorithm, params string[] sets)
    {
        var plain = Measure(algorithm, [Speeds, Buffered, .. sets]);
        var damped = Measure(algorithm, [Speeds, Buffered, "schedule.staleness={ kind: polynomial }", .. sets]);

        Assert.All(plain.Ratios, ratio => Assert.Equal(1, ratio, 0.1));
        Assert.DoesNotContain("schedule.staleness", plain.Notes);
        Assert.InRange(damped.Ratios[0] / damped.Ratios[7], 1.7, 2.3);
        Assert.Contains("brings back the bias towards fast clients", damped.Notes);
    }

    [Fact]
    public void ASmallEdgeServer_HasTheWeightThatTheNoteSays()
    {
        var (ratios, notes) = Measure(
            "fedavg", "algorithm.weighting=uniform", "participation={ kind: uniform, count: 2 }",
            "hierarchy={ edge_servers: [2, 6], cloud_every: 4 }");

        Assert.Equal(0.55, ratios[..2].Average(), 0.04);
        Assert.Contains("edge server 0 has no participant in about 54 % of the rounds, so its clients get about 0.55 of", notes);
    }

    private (double[] Ratios, string Notes) Measure(string algorithm, params string[] sets)
    {
        var setup = ExperimentSetup.Load(_bench.Parse(EffectiveWeights.CreateProblem(algorithm, sets).With("rounds=3200")));
        return (EffectiveWeights.MeasureRatios(setup), string.Join('\n', setup.Notes));
    }
}

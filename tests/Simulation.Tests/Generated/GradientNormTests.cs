using System.Text.RegularExpressions;

namespace Starling.Simulation.Tests.Generated;

/// <summary>
/// Gradient descent on a strongly convex problem with unequal clients must bring <c>gradient_norm</c> to 0, whatever other key of the schema
/// is set. Otherwise the key must be rejected, or be listed as noise, bias or another objective.
/// </summary>
public sealed class GradientNormTests : IDisposable
{
    private const double Converged = 1e-5;
    private const int Rounds = 150;

    private static readonly Combination _plain = new(AlgorithmCatalogue.All.Named("fedavg"),
    [
        $"rounds={Rounds}", "model={ kind: linear, init: zeros, regulariser: { kind: l2, lambda: 0.5 } }", "algorithm={ name: fedavg, weighting: uniform }",
        "local={ steps: 1, batch_size: full, learning_rate: 0.3 }", "evaluation={ every: 0, metrics: [gradient_norm] }",
    ]);

    // The schema's features lack these, because they need another algorithm, or a value that other generated tests cannot use.
    private static readonly Feature[] _otherFeatures =
    [
        new("algorithm.weighting", "samples", []),
        new("algorithm.optimizer.weight_decay", "0.05", ["algorithm={ name: fedopt, weighting: uniform, optimizer: { kind: sgd } }"]),
        new("model.class_weights", "[1, 2, 3, 4]", []),
        new("model.class_weights", "balanced", []),
        new("model.regulariser", "{ kind: nonconvex, lambda: 0.5 }", []),
        new("local.groups", "[{ on: bias, rate_factor: 0 }]", []),
        new("local.groups", "[{ on: bias, weight_decay: 0.3 }]", []),
        new("local.optimizer.weight_decay", "0.3", ["local.optimizer={ kind: momentum, momentum: 0.5, keep_state: true }"]),
    ];

    // The metric is meant to show these. A pattern is matched against a feature's overrides.
    private static readonly (string Pattern, string Reason)[] _noiseOrBias =
    [
        (@"^(participation|availability|schedule)\b", "Rounds with only some clients, or with stale updates, are noisy and can be biased."),
        (@"^local\.batch_size=\d+$", "Mini-batches are noisy."),
        (@"^(compression|secure_aggregation)\b", "Compression, quantization and drop-outs add noise and bias."),
        (@"^local\.(privacy|clip_norm)\b", "Clipping is biased, and differential privacy adds noise."),
        (@"^(local\.(steps|epochs)|hierarchy)\b", "Several steps between aggregations cause client drift."),
        (@"^(aggregation|attack)\b", "Robust rules and attackers bias the aggregate."),
        (@"^local\.optimizer=\{ kind: (?!sgd|momentum|nesterov)", "Normalised local steps do not cancel at the optimum."),
        (@" local\.optimizer\.(sam|extragradient)\b", "Gradients at a perturbed point are the bias of these methods."),
        (@"^local\.(learning_rate|schedule)| local\.optimizer\.keep_state|^model\.regulariser=.* 0\.02", "Training converges too slowly, or stops."),
        (@"^local\.curriculum\b", "All samples are used only in the last rounds."),
        (@"^(data\.augment|local\.adversarial)\b", "Training uses changed samples."),
        (@"kind: l1|rate_factor: 0\b|algorithm\.optimizer\.weight_decay|^evaluation\.objective", "Training minimises another function."),
    ];

    private readonly Workbench _bench = new();

    public void Dispose() => _bench.Dispose();

    [Slow]
    [Fact]
    public void WithEveryKey_TheNormVanishes()
    {
        Feature[] features = [.. FeatureCatalogue.Common, .. FeatureCatalogue.DeriveOptions(_plain.Algorithm), .. _otherFeatures];

        Workbench.AssertNoFindings(features, Check);

        Assert.All(_noiseOrBias, exemption => Assert.Contains(features, feature => Matches(feature, exemption.Pattern)));
    }

    [Theory]
    [InlineData]
    [InlineData("algorithm={ name: fedavg }")]
    [InlineData("model.regulariser=null", "local.weight_decay=0.5")]
    [InlineData("model.regulariser=null", "local.optimizer={ kind: sgd, weight_decay: 0.5 }")]
    [InlineData("local.groups=[{ on: bias, weight_decay: 0.3 }]")]
    public void AtTheOptimumThatIsTrained_TheNormVanishes(params string[] sets) => Assert.InRange(Train(_bench.TryLoad(_plain.With(sets))!), 0, Converged);

    // The Hessian of (λ/2)‖x‖² is λI. Decoupled weight decay is no part of the objective.
    [Integration]
    [Theory]
    [InlineData(0.25, "local.weight_decay=0.25")]
    [InlineData(0, "local.optimizer={ kind: adamw, weight_decay: 0.25, keep_state: true }")]
    [InlineData(0, "algorithm={ name: adam }", "local.weight_decay=0.25")]
    public void TheSharpness_HasTheCurvatureOfWeightDecay(double added, params string[] sets)
    {
        var plain = _plain.With("rounds=1", "local.learning_rate=1e-9", "evaluation.metrics=[sharpness]");

        Assert.Equal(added, Measure(plain.With(sets)) - Measure(plain), tolerance: 0.01);

        double Measure(Combination one) => new Recorder().Run(_bench.Parse(one))[^1].ExtraOf(LandscapeMetrics.Sharpness)!.Value;
    }

    private static bool Matches(Feature feature, string pattern) => Regex.IsMatch(string.Join(' ', feature.Context.Append(feature.Set)), pattern);

    private static double Train(RunSetup setup)
    {
        var workers = new Workers(1, setup.Architecture, setup.Data.Train);
        var engine = RoundEngine.InProcess(setup, workers);
        try
        {
            for (var round = 1; round < Rounds; round++)
                engine.Run(round, CancellationToken.None);
            var (record, _) = new RoundEvaluation(setup, workers).Record(Rounds, engine.Run(Rounds, CancellationToken.None), engine.Models);
            return record.ExtraOf(LandscapeMetrics.GradientNorm)!.Value;
        }
        catch (DivergedException)
        {
            return double.PositiveInfinity;
        }
    }

    private IEnumerable<string> Check(Feature feature)
    {
        if (feature.Key == "evaluation.metrics" || _bench.TryAdd(_plain, feature, _ => true) is not { } combination)
            return _otherFeatures.Contains(feature) ? [$"{feature.Set} is rejected"] : [];
        if (_noiseOrBias.Any(exemption => Matches(feature, exemption.Pattern)))
            return [];
        var norm = Train(_bench.TryLoad(combination)!);
        return norm < Converged ? [] : [$"{combination.Description}ends at {norm:G2}"];
    }
}

using System.Text.RegularExpressions;

namespace Starling.Simulation.Tests.Generated;

/// <summary>
/// Gradient descent on a strongly convex problem with unequal clients must bring <c>gradient_norm</c> to 0, whatever other key of the schema
/// is set. Otherwise a finding must name that key, or the key must be listed as noise or bias.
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
        new("local.shuffle", "false", ["local.batch_size=4"]),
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
    ];

    private readonly Workbench _bench = new();

    public void Dispose() => _bench.Dispose();

    [Slow]
    [Fact]
    public void WithEveryKey_TheNormVanishes_OrAFindingNamesTheKey()
    {
        Feature[] features = [.. FeatureCatalogue.Common, .. FeatureCatalogue.DeriveOptions(_plain.Algorithm), .. _otherFeatures];

        Workbench.AssertNoFindings(features, Check);

        Assert.All(_noiseOrBias, exemption => Assert.Contains(features, feature => Matches(feature, exemption.Pattern)));
    }

    [Fact]
    public void WithoutACause_TheNormVanishes_AndThereIsNoFinding()
    {
        Assert.InRange(Train(_bench.TryLoad(_plain)!), 0, Converged);
        Assert.Empty(ListFindings(_bench.TryLoad(_plain)!));
    }

    [Theory]
    [InlineData("local.weight_decay", "local.weight_decay=0.1")]
    [InlineData("evaluation.objective", "algorithm.weighting=samples")]
    [InlineData("evaluation.objective", "evaluation.objective=samples")]
    [InlineData("data.loss_samples", "data.loss_samples=20")]
    [InlineData("data.external_clients", "data.external_clients=1")]
    [InlineData("algorithm.l1", "algorithm={ name: dproxsgt, l1: 0.01 }", "topology={ kind: ring }")]
    [InlineData(null, "algorithm.weighting=samples", "evaluation.objective=samples")]
    [InlineData(null, "algorithm.weighting=samples", "data.partition={ kind: iid }", "data.clients=7")]
    [InlineData(null, "algorithm.weighting=samples", "participation={ kind: uniform, count: 1 }")]
    [InlineData(null, "local.weight_decay=0.1", "evaluation.metrics=[f1]")]
    [InlineData(null, "data.loss_samples=80", "evaluation.clients=8")]
    public void ACause_IsAMisleadingFinding_AndANoteBeforeTraining(string? key, params string[] sets)
    {
        var setup = ExperimentSetup.Load(_bench.Parse(_plain.With(sets)));

        var findings = ListFindings(setup);

        Assert.Equal(key is null ? [] : [(key, "misleading")], findings.Select(finding => (finding.Text.Split(':')[0], finding.Severity)));
        Assert.All(findings, finding => Assert.Contains(finding.Text, setup.Notes));
    }

    private static RunFinding[] ListFindings(RunSetup setup) =>
        [.. SetupFindings.Collect(setup).Where(finding => finding.Topic == GradientNormNotes.Topic)];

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
        var setup = _bench.TryLoad(combination)!;
        var findings = RunFinding.ListTexts(GradientNormNotes.Collect(setup));
        if (findings.Length == 0 && _noiseOrBias.Any(exemption => Matches(feature, exemption.Pattern)))
            return [];
        var norm = Train(setup);
        if (norm < Converged)
            return findings.Select(finding => $"{combination.Description}converges in spite of the finding {finding}");
        var isNamed = findings.Any(finding => finding.Contains(feature.Group, StringComparison.Ordinal)
            || finding.StartsWith(feature.Key, StringComparison.Ordinal));
        return isNamed ? [] : [$"{combination.Description}ends at {norm:G2} without a finding that names the key"];
    }
}

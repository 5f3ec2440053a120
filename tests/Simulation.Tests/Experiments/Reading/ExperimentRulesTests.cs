namespace Starling.Simulation.Tests.Experiments.Reading;

public sealed class ExperimentRulesTests
{
    private static readonly AlgorithmEntry[] _algorithms =
    [
        Entry("server", AlgorithmKind.Federated, CompressionUse.Optional),
        Entry("step", AlgorithmKind.OneStep, CompressionUse.Own) with { NeedsFullParticipation = true },
        Entry("gossip", AlgorithmKind.Gossip, CompressionUse.None),
        Entry("uneven", AlgorithmKind.Federated, CompressionUse.None) with { HasUnevenWork = true },
        Entry("tracking", AlgorithmKind.Gossip, CompressionUse.None) with { NeedsSingleStep = true, NeedsFixedTopology = true },
    ];

    [Theory]
    [InlineData("algorithm.name=gossip", "topology: missing; gossip is decentralised and needs a topology, such as { kind: ring }")]
    [InlineData("topology.kind=ring", "topology: server uses a server, but a topology needs a decentralised algorithm or a random walk; remove this section (--set topology=null), or use one of those")]
    [InlineData("data.train_samples=3", "data.clients: cannot partition 3 training samples across 4 clients; use at most 3")]
    [InlineData("participation={ kind: uniform, count: 5 }", "participation.count: cannot sample 5 of 4 clients; use at most 4")]
    [InlineData("participation={ kind: uniform }", "participation: give exactly one of count, fraction")]
    [InlineData("participation={ kind: uniform, count: 1, fraction: 0.5 }", "participation.fraction: given together with count; give exactly one of count, fraction")]
    [InlineData("participation={ kind: bernoulli, probability: 1.5 }", "participation.probability: 1.5 is out of range; allowed: a number > 0 and <= 1")]
    [InlineData("participation={ kind: bernoulli, probabilities: [0.5, 2, 1, 1] }", "participation.probabilities[1]: 2 is out of range; allowed: a number > 0 and <= 1")]
    [InlineData("participation={ kind: bernoulli, probabilities: [0.5] }", "participation.probabilities: 1 probabilities for 4 clients; give one per client")]
    [InlineData("participation={ kind: markov, min: 0.1, mean: 0.2 }", "participation.label_alpha: missing, but required with min; give exactly one of probability, probabilities, min with mean with label_alpha")]
    [InlineData("participation={ kind: cyclic, min: 0.3, mean: 0.2, label_alpha: 0.1 }", "participation.min: 0.3 is greater than participation.mean (0.2); use at most 0.2")]
    [InlineData("compression.up={ kind: top_k }", "compression.up: give exactly one of k, fraction")]
    [InlineData("compression.up={ kind: qsgd, levels: 1048577 }", "compression.up.levels: 1048577 is out of range; allowed: an integer >= 1 and <= 1048576")]
    [InlineData("compression.up={ kind: sign, k: 4 }", "compression.up.k: not a key of sign (it belongs to top_k, rand_k); keys of sign: kind, scale, error_feedback")]
    [InlineData("compression.up={ kind: rand_k, k: 4, unbiased: true, error_feedback: true }", "compression.up.unbiased: compression.up.error_feedback needs a contractive compressor, but this setting scales by d/k, which makes the error grow; use false, or remove error_feedback")]
    [InlineData("compression.down={ kind: rand_k, k: 4, unbiased: true }", "compression.down.unbiased: downlink compression needs a contractive compressor, but this setting scales by d/k, which makes the error grow; use false")]
    [InlineData("compression.up={ kind: top_k, k: 4, unbiased: true }", "compression.up.unbiased: not a key of top_k (it belongs to rand_k); keys of top_k: kind, k, fraction, tensors, error_feedback")]
    [InlineData("model.loss=half_squared_error", "model.loss: half_squared_error needs regression targets, but data.source: digits has class labels; use cross_entropy")]
    [InlineData("evaluation.metrics=[f1, recal]", "evaluation.metrics[1]: 'recal' is unknown (did you mean recall?); allowed: precision, recall, f1, auc, rmse, mae, r2, perplexity, balanced_accuracy, upload_norm, compression_error, gradient_norm, sharpness, gradient_dissimilarity")]
    [InlineData("evaluation.metrics=f1", "evaluation.metrics: 'f1' is not allowed; allowed: a list of precision, recall, f1, auc, rmse, mae, r2, perplexity, balanced_accuracy, upload_norm, compression_error, gradient_norm, sharpness, gradient_dissimilarity")]
    [InlineData("evaluation.metrics=[mae, f1]", "evaluation.metrics: mae is a regression metric, but the loss is for classification; allowed: precision, recall, f1, auc, perplexity, balanced_accuracy")]
    public void RulesBetweenKeys_NameTheKeyAndTheRemedy(string set, string fault) =>
        Assert.EndsWith(": " + fault, Assert.Single(FaultsOf(set)));

    [Theory]
    [InlineData("local.steps=5", "local.steps: step takes exactly one step per round; use steps: 1")]
    [InlineData("local={ epochs: 1, batch_size: full, learning_rate: 1 }", "local.epochs: step takes exactly one step per round; use steps: 1")]
    [InlineData("participation={ kind: uniform, count: 2 }", "participation.kind: step needs every client in every round, but uniform selects only some; use full")]
    [InlineData("compression.up.error_feedback=true", "compression.up.error_feedback: step has built-in error feedback; use false")]
    [InlineData("compression.up={ kind: rand_k, k: 4, unbiased: true }", "compression.up.unbiased: the error feedback of step needs a contractive compressor, but this setting scales by d/k, which makes the error grow; use false")]
    [InlineData("compression.down.kind=natural", "compression.down: step does not support a compressor in this direction; remove this key")]
    public void OneStepMethods_AskForWhatTheyNeed(string set, string fault) =>
        Assert.EndsWith(": " + fault, Assert.Single(FaultsOf("algorithm.name=step", "local.steps=1", "compression.up={ kind: natural }", set)));

    [Theory]
    [InlineData("data.clients=1", "data.clients: a topology needs at least 2 nodes; use at least 2 clients")]
    [InlineData("topology={ kind: random-regular, degree: 4 }", "topology.degree: no graph of 4 nodes has degree 4; the degree must be less than 4, and degree times nodes must be even")]
    [InlineData("topology={ kind: small-world, k: 3, p: 0.1 }", "topology.k: 3 neighbours per node are not possible with 4 nodes; use an even number less than 4")]
    [InlineData("compression.up.kind=natural", "compression.up: gossip sends uncompressed messages or has built-in compression; remove this key, "
        + "or use choco_sgd for gossip with a compressor")]
    public void Topologies_MustFitTheNodes(string set, string fault) =>
        Assert.EndsWith(": " + fault, Assert.Single(FaultsOf("algorithm.name=gossip", "topology.kind=ring", set)));

    [Theory]
    [InlineData("algorithm.name=server", "topology: missing; participation.kind: walk needs a topology, such as { kind: ring }")]
    [InlineData("topology={ kind: one-peer-exponential }", "topology.kind: walk needs the same graph in every round, but one-peer-exponential changes it; use a fixed kind, such as exponential")]
    [InlineData("topology={ kind: erdos-renyi, p: 0.9, redraw_every: 2 }", "topology.redraw_every: walk needs the same graph in every round, but this setting changes it; remove it")]
    public void AWalk_NeedsAGraphThatStays(string set, string fault) =>
        Assert.EndsWith(": " + fault, Assert.Single(FaultsOf("participation.kind=walk", set)));

    [Fact]
    public void AWalk_HasNoMessagesToAServer() => Assert.EndsWith(
        ": network: this section simulates links to a server, but in a walk the model moves between nodes; remove it",
        Assert.Single(FaultsOf("participation.kind=walk", "topology.kind=ring", "devices={ kind: constant, per_sample: 1ms }", "network={ kind: constant, up: 1Mbit, down: 1Mbit }")));

    [Fact]
    public void AWalk_IsOfOneModel() => Assert.EndsWith(
        ": participation.kind: walk needs an algorithm with a server, but gossip is decentralised; use another kind",
        Assert.Single(FaultsOf("algorithm.name=gossip", "participation.kind=walk", "topology.kind=ring")));

    [Theory]
    [InlineData("local.steps=5", "local.steps: tracking takes exactly one step per round; use steps: 1")]
    [InlineData("local.momentum=0.9", "local.momentum: tracking has no local momentum; remove it")]
    [InlineData("topology.kind=one-peer-exponential", "topology.kind: tracking needs the same graph in every round, but one-peer-exponential changes it; use a fixed kind, such as exponential")]
    [InlineData("topology={ kind: erdos-renyi, p: 0.5, redraw_every: 3 }", "topology.redraw_every: tracking needs the same graph in every round, but this setting changes it; remove it")]
    public void DecentralisedMethods_AskForWhatTheyNeed(string set, string fault) =>
        Assert.EndsWith(": " + fault, Assert.Single(FaultsOf("algorithm.name=tracking", "local.steps=1", "topology.kind=ring", set)));

    [Fact]
    public void SimulatedTime_OfUnevenWork_MustBeGiven() => Assert.EndsWith(
        ": devices: the computation time of uneven per round cannot be predicted; use kind: durations",
        Assert.Single(FaultsOf("algorithm.name=uneven", "devices={ kind: constant, per_sample: 1ms }")));

    private static IReadOnlyList<string> FaultsOf(params string[] sets) => Assert.Throws<InputException>(
        () => ExperimentFile.Parse(Sample.Text.Replace("fedavg", "server"), Sample.Path, sets, Catalogue.BuiltIn with { Algorithms = _algorithms })).Faults;

    private static AlgorithmEntry Entry(string name, AlgorithmKind kind, CompressionUse compression) =>
        new(name, name, "", kind, compression, [], (_, _) => throw new NotSupportedException())
        {
            Implementation = typeof(object),
            Messages = "",
            Verified = "",
        };
}

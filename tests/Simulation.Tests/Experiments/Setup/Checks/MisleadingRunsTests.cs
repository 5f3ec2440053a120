namespace Starling.Simulation.Tests.Experiments.Setup.Checks;

public sealed class MisleadingRunsTests : IDisposable
{
    private const string Uniform = "algorithm.weighting=uniform";
    private const string OneStep = "local.steps=1", Clock = "devices={ kind: durations, seconds: [3, 1, 4, 1, 5, 9] }";
    private const string Asynchronous = "schedule.kind=asynchronous", Norm = "evaluation.metrics=[gradient_norm]";
    private const string Kept = "local.optimizer={ kind: momentum, momentum: 0.9, keep_state: true }";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    // The remedy is a list of overrides, which the message must contain in its own words.
    [Theory]
    [InlineData("dfedavg", "momentum: 0.9, keep_state: true }", $"local.momentum=0;{Kept}", OneStep, "local.momentum=0.9")]
    [InlineData("fedavg", "local.momentum: has no effect", "local.batch_size=16", "local.epochs=1", "local.batch_size=256", "local.momentum=0.9")]
    [InlineData("fedspeed", "take more local steps", "local.steps=2", OneStep, "local.momentum=0.9")]
    [InlineData("dfedavgm", "algorithm.theta: has no effect", "local.steps=2", OneStep)]
    [InlineData("fedavg", "add keep_state: true, or false", "local.optimizer.keep_state=true", OneStep, "local.optimizer={ kind: adam }")]
    [InlineData("fedavg", "add keep_state: true, or false", "local.optimizer.keep_state=false", OneStep, "local.optimizer={ kind: adam }")]
    [InlineData("fedavg", "would send zeros; use sign_flip", "attack={ kind: sign_flip, count: 2 }", Clock, Asynchronous, "attack={ kind: ipm, count: 2 }", Uniform)]
    [InlineData("fedavg", "attack.z: has no effect", "participation.count=3", "participation={ kind: uniform, count: 2 }", "attack={ kind: alie, z: 1, count: 2 }", Uniform)]
    [InlineData("econtrol", "needs a compressor", "compression.up={ kind: none }", "compression=null")]
    [InlineData("choco_sgd", "needs a compressor", "compression.up={ kind: top_k, fraction: 0.1 }", "compression=null")]
    [InlineData("dfedavg", "use a denser topology", "topology.kind=complete", "aggregation={ kind: trimmed_mean, trim: 0.2 }")]
    [InlineData("fedavg", "aggregate more updates", "schedule={ kind: buffered, size: 3 }", Clock, Asynchronous, "aggregation={ kind: median }")]
    [InlineData("dfedsam", "select more nodes", "participation.count=2", "participation={ kind: uniform, count: 1 }")]
    [InlineData("fedavg", "model.init: with zeros", "model.init=null", "model={ kind: mlp, hidden: [8], init: zeros }")]
    [InlineData("fedpca", "model.init: with zeros", "model.init=null", "model.init=zeros")]
    [InlineData("fedavg", "data.loss_samples: gradient_norm would cover only some training samples; set this key to 300", "data.loss_samples=300", Norm, "data.loss_samples=60")]
    [InlineData("fedavg", "only some clients; set this key to 6", "evaluation.clients=6", Norm, "evaluation.clients=2")]
    [InlineData("fedavg", "only the simulated clients; remove this metric", "evaluation.metrics=null", Norm, "data.external_clients=1")]
    [InlineData("fedopt", "set algorithm.server_learning_rate: 0.0167,", "algorithm.server_learning_rate=0.0167", Clock, Asynchronous)]
    [InlineData("diloco", "or schedule.staleness: { kind: none }", "schedule.staleness={ kind: none }", Clock, Asynchronous)]
    [InlineData("fedavg", "factor: missing", "schedule.staleness.factor=0.5", Clock, "schedule={ kind: periodic, every: 1s, staleness: { kind: constant } }")]
    public void ARequest_IsRejected_AndItsRemedyWorks(string algorithm, string message, string remedy, params string[] sets)
    {
        var error = Assert.Throws<InputException>(() => Load(algorithm, sets));

        Assert.Contains(message, error.Message);
        Assert.NotNull(Load(algorithm, [.. sets, .. remedy.Split(';')]));
    }

    [Theory]
    [InlineData("fedavg", "local.epochs=1", "local.momentum=0.9")]
    [InlineData("ditto", OneStep, "local.momentum=0.9")]
    [InlineData("fedavg", OneStep, "local.optimizer={ kind: sgd, weight_decay: 0.1 }")]
    [InlineData("diloco", OneStep, "local.optimizer={ kind: adamw }")]
    [InlineData("dfedavgm", OneStep, "algorithm.theta=0")]
    [InlineData("fedavg", "attack={ kind: ipm, count: 2 }", Uniform, "participation={ kind: uniform, count: 2 }")]
    [InlineData("fedavg", "aggregation={ kind: trimmed_mean, trim: 0 }")]
    [InlineData("dfedavg", "aggregation={ kind: median }", "topology={ kind: isolated }")]
    [InlineData("fedavg", "model={ kind: linear, init: zeros }")]
    [InlineData("fedavg", "data.loss_samples=60")]
    public void ASimilarRequest_IsAccepted(string algorithm, params string[] sets) => Assert.NotNull(Load(algorithm, sets));

    [Fact]
    public void ACnnWithoutBias_IsRejected()
    {
        var rows = Enumerable.Range(0, 12).Select(i => string.Join(',', Enumerable.Range(0, 784).Select(j => i * j % 7).Append(i % 2)) + "\n");
        var data = $"data={{ source: csv, path: '{_folder.Write("images.csv", string.Concat(rows))}', header: false, image: [1, 28, 28], clients: 2 }}";

        Assert.StartsWith("model.bias: ", Assert.Throws<InputException>(() => Load("fedavg", [data, "model={ kind: lenet5, bias: false }"])).Message);
    }

    [Fact]
    public void AStoredRun_OnlyGetsAFinding()
    {
        var text = Load("fedavg", [OneStep]).File.Text.Replace("  momentum: 0\n", "  momentum: 0.9\n");

        var stored = ExperimentSetup.Load(ExperimentFile.ParseStored(text, _folder.Path, new("0.4.0", null, true), Catalogue.BuiltIn));

        Assert.Contains(stored.ListStoredFindings(), finding => finding.Text.StartsWith("A new run would be rejected: local.momentum"));
    }

    private static RunSetup Load(string algorithm, string[] sets) => ExperimentSetup.Load(Digits.Of(algorithm, sets));
}

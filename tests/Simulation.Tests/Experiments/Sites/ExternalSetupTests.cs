namespace Starling.Simulation.Tests.Experiments.Sites;

public sealed class ExternalSetupTests : IDisposable
{
    private const int Rounds = 4;
    private const int Outsider = 2;

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("fedavg")]
    [InlineData("fedavg", "compression={ up: { kind: top_k, k: 65, error_feedback: true }, down: { kind: qsgd, error_feedback: true } }")]
    [InlineData("scaffold")]
    [InlineData("fedspeed")]
    [InlineData("fedau")]
    [InlineData("econtrol")]
    [InlineData("onebit_adam")]
    [InlineData("fedavg", "data.normalise=true", "data.augment={ flip: true, crop: 2 }")]
    public void Replies_AreThoseOfTheSimulatedClientWithTheSameSamples(string algorithm, params string[] sets)
    {
        var setup = ExperimentSetup.Load(Digits.Of(algorithm, sets));
        var stored = ExperimentSetup.Load(Digits.Of(algorithm, sets.Where(set => !set.StartsWith("data.", StringComparison.Ordinal)).ToArray()));
        var outside = Join(setup, OwnData(stored));
        var (runtime, client) = (setup.Federated, (FederatedRuntime)outside.Runtime);
        int[] all = [.. Enumerable.Range(0, Digits.Clients)];
        var (server, rows, row) = (runtime.InitServer(), new object?[Digits.Clients], (object?)null);
        for (var round = 1; round <= Rounds; round++)
        {
            var (broadcast, sent) = runtime.Broadcast(server, round, all);
            object? sum = null;
            for (var i = 0; i < Digits.Clients; i++)
            {
                var inside = runtime.Local(rows[i], broadcast, i, ObjectiveOf(setup, i), CancellationToken.None);
                if (i == Outsider)
                {
                    var reply = client.Local(row, broadcast, i, outside.Objective, CancellationToken.None);
                    Assert.Equal(inside.Message.Bytes.ToArray(), reply.Message.Bytes.ToArray());
                    Assert.Equal(inside.Digest, reply.Digest);
                    row = reply.Row;
                }

                rows[i] = inside.Row;
                sum = runtime.Add(sum, new(i, setup.Samples(i)!.Value, 1, round, inside.Message), round);
            }

            server = runtime.Finish(sent, sum!, round, all);
        }
    }

    [Theory]
    [InlineData("dfedsam")]
    [InlineData("choco_sgd")]
    public void Messages_AreThoseOfTheSimulatedNodeWithTheSameSamples(string algorithm)
    {
        var setup = ExperimentSetup.Load(Digits.Of(algorithm));
        var outside = Join(setup);
        var (runtime, client) = (setup.Gossip, (GossipRuntime)outside.Runtime);
        var rows = Enumerable.Range(0, Digits.Clients).Select(runtime.InitRow).ToArray();
        var row = client.InitRow(Outsider);
        for (var round = 1; round <= Rounds; round++)
        {
            for (var phase = 0; phase < runtime.Phases; phase++)
            {
                NodeTask Task(int node) => new(round, phase, node, CancellationToken.None);
                var sent = rows.Select((state, node) => runtime.Send(state, ObjectiveOf(setup, node), Task(node))).ToArray();
                var reply = client.Send(row, outside.Objective, Task(Outsider));
                Assert.Equal(sent[Outsider].Message.Bytes.ToArray(), reply.Message.Bytes.ToArray());
                Inbound<WireBuffer>[] Inbox(int node) =>
                    [.. setup.Mixing!.At(round, phase).Row(node).Select(edge => new Inbound<WireBuffer>(edge.From, edge.Weight, sent[edge.From].Message))];
                rows = [.. sent.Select((s, node) => runtime.Mix(s.Row, Inbox(node), ObjectiveOf(setup, node), Task(node)).Row)];
                row = client.Mix(reply.Row, Inbox(Outsider), outside.Objective, Task(Outsider)).Row;
                Assert.Equal(runtime.Rows.Digest(rows[Outsider]), client.Rows.Digest(row));
            }
        }
    }

    [Fact]
    public void Load_KnowsTheExperimentAndNoFile()
    {
        var init = Path.Combine(_folder.Path, "init.npz");
        using (var npz = new NpzWriter(init))
        {
            npz.Add<float>("params", [Digits.Dim], new float[Digits.Dim]);
            npz.Complete();
        }

        var setup = ExperimentSetup.Load(Digits.Of("fedavg", $"model.init={{ path: {init} }}", "max_memory=1GB", "evaluation.metrics=[f1]"));
        var outside = Join(setup);

        Assert.DoesNotContain(_folder.Path, ExternalConfiguration.Write(setup));
        Assert.Equal((Digits.Clients, setup.Samples(Outsider), setup.Kernels), (outside.Experiment.Data.ExternalClients, outside.Objective.SampleCount, outside.Kernels));
        Assert.Equal(setup.Architecture.Layout.Dim, outside.Architecture.Layout.Dim);
        Assert.Null(outside.Experiment.Evaluation.Metrics);
        Assert.Equal((setup.Seed, setup.Experiment.Local), (outside.Experiment.Seed, outside.Experiment.Local));
    }

    [Fact]
    public void KeysThatCameLater_AreSentOnlyWhereTheyChangeSomething()
    {
        var plain = ExperimentSetup.Load(Digits.Of("fedavg", "evaluation.metrics=[f1]", "output.tensorboard=true", "evaluation.per_client=true"));
        var later = ExperimentSetup.Load(Digits.Of(
            "fedavg", "local.optimizer={ kind: adam }", "model.regulariser={ kind: l2, lambda: 0.1 }",
            "compression.up={ kind: top_k, fraction: 0.1, tensors: per_tensor }", "data.normalise=true", "data.augment.flip=true"));

        Assert.Empty(ExternalConfiguration.LaterKeys(plain));
        Assert.DoesNotContain(["metrics", "tensorboard", "per_client", "personalised", "optimizer"], ExternalConfiguration.Write(plain).Contains);
        Assert.Equal(
            ["data.normalise", "data.augment", "model.regulariser", "local.optimizer", "compression.up.tensors"],
            ExternalConfiguration.LaterKeys(later));
    }

    [Fact]
    public void AKeyThatIsNotKnown_IsNamed_WithTheRemedy()
    {
        var text = ExternalConfiguration.Write(ExperimentSetup.Load(Digits.Of("fedavg"))).Replace("  momentum:", "  next: 3\n  momentum:");
        var faults = Assert.Throws<InputException>(() => SiteSetup.Load(text, new float[Digits.Dim], Dataset.OfFloats([], 64, [], 1))).Faults;

        Assert.Contains("local.next: unknown key", faults[0], StringComparison.Ordinal);
        Assert.Contains("Update the client", faults[1], StringComparison.Ordinal);
    }

    [Fact]
    public void Samples_WithoutTheShapeOfImages_DoForAModelOfImages()
    {
        var setup = ExperimentSetup.Load(Digits.Of(
            "fedavg", "data={ source: external, features: 784, classes: 10, image: [1, 28, 28], external_clients: 3 }", "model.kind=cnn"));
        var data = Dataset.OfFloats(new float[2 * 784], 784, [3, 4], classes: 5);
        var outside = SiteSetup.Load(ExternalConfiguration.Write(setup), setup.Problem.X0.ToArray(), data, ComputeTarget.Host);

        Assert.Equal(setup.Architecture.Layout.Dim, outside.Architecture.Layout.Dim);
        Assert.Equal(Math.Log(10), outside.Objective.Loss(setup.Problem.X0, Batch.Full(2)), 0.5);
    }

    [Fact]
    public void Samples_WithNumbersAsLabels_DoForSquaredErrors()
    {
        const string synthetic = "data={ source: synthetic, synthetic: { kind: least-squares, features: 3 }, clients: 2, external_clients: 1 }";
        var setup = ExperimentSetup.Load(Digits.Of("fedavg", synthetic, "model={ kind: linear, bias: false, loss: half_squared_error, init: zeros }"));
        var data = Dataset.OfTargets(new float[3], 3, [0.5f]);
        var outside = SiteSetup.Load(ExternalConfiguration.Write(setup), new float[3], data, ComputeTarget.Host);

        Assert.Equal(0.125, outside.Objective.Loss(setup.Problem.X0, Batch.Full(1)));
    }

    [Fact]
    public void Load_OfAnotherExperiment_IsRefused()
    {
        var setup = ExperimentSetup.Load(Digits.Of("fedavg"));
        var (text, data) = (ExternalConfiguration.Write(setup), OwnData(setup));

        Assert.StartsWith("The server sent 3 initial parameters, but", Fault(() => SiteSetup.Load(text, new float[3], data)));
        Assert.EndsWith("an infinite or NaN value.", Fault(() => SiteSetup.Load(text, [.. new float[Digits.Dim - 1], float.NaN], data)));
        Assert.Contains("not configured for external clients", Fault(() => SiteSetup.Load(setup.File.Text, new float[Digits.Dim], data)));
        Assert.Contains("longer than", Fault(() => SiteSetup.Load(text + new string(' ', 1 << 20), new float[Digits.Dim], data)));
        Assert.Throws<InputException>(() => SiteSetup.Load("rounds: 0", new float[Digits.Dim], data));
    }

    [Fact]
    public void Load_OfAFileOfTheClient_IsRefused()
    {
        var setup = ExperimentSetup.Load(Digits.Of("fedavg"));
        var secret = _folder.Write("secret.npz", "");
        var text = ExternalConfiguration.Write(setup).Replace("init: kaiming_uniform", $"init: {{ path: {secret} }}");

        Assert.Contains("refers to files on this machine", Fault(() => SiteSetup.Load(text, new float[Digits.Dim], OwnData(setup))));
    }

    [Fact]
    public void Load_OfSamplesThatDoNotFit_SaysWhatTheModelTakes()
    {
        var text = ExternalConfiguration.Write(ExperimentSetup.Load(Digits.Of("fedavg")));
        string FaultOf(Dataset data) => Fault(() => SiteSetup.Load(text, new float[Digits.Dim], data, ComputeTarget.Host));

        Assert.Contains("3 features, but the model expects 64", FaultOf(Dataset.OfFloats(new float[3], 3, [0], 1)));
        Assert.Contains("label 10, but the model's classes are 0 to 9", FaultOf(Dataset.OfFloats(new float[64], 64, [10], 11)));
        Assert.Contains("the samples have regression targets", FaultOf(Dataset.OfTargets(new float[64], 64, [0.5f])));
    }

    private static string Fault(Action load) => Assert.Single(Assert.Throws<InputException>(load).Faults);

    private static ClientObjective ObjectiveOf(RunSetup setup, int client) =>
        new ClientObjective(setup.Architecture, setup.Architecture.CreateNetwork(), setup.Data.Train).Of(setup.Data.Partition.Samples(client));

    private ExternalSetup Join(RunSetup setup, Dataset? data = null) =>
        SiteSetup.Load(ExternalConfiguration.Write(setup), setup.Problem.X0.ToArray(), data ?? OwnData(setup), ComputeTarget.Host);

    // The outsider's samples as it would hold them: float32 features and labels in a file.
    private Dataset OwnData(RunSetup setup)
    {
        var samples = setup.Data.Train.Subset(setup.Data.Partition.Samples(Outsider).Span);
        var features = new float[samples.Count * samples.Features];
        samples.Gather(Enumerable.Range(0, samples.Count).ToArray(), features);
        var path = Path.Combine(_folder.Path, "own.npz");
        using var npz = new NpzWriter(path);
        npz.Add<float>("X", [samples.Count, samples.Features], features);
        npz.Add<long>("y", [samples.Count], [.. samples.Labels.ToArray().Select(label => (long)label)]);
        npz.Complete();
        return OwnSamples.Load(NpzSource.Kind, ("path", path));
    }
}

using static TorchSharp.torch;

namespace Starling.Simulation.Tests.TorchModules;

[Integration]
public sealed class TaskNodeLossTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    // By Jensen's inequality, the mean model's convex loss is lower unless all nodes have the same model.
    [Fact]
    public void WithAConvexLoss_TheNodesLoseMoreThanTheirMeanOnARing_AndTheSameOnACompleteGraph()
    {
        var (ring, complete) = (Train("ring"), Train("complete"));

        Assert.True(ring.ExtraOf("mean_node_loss") > ring.TestLoss + 0.01);
        Assert.Equal(complete.TestLoss!.Value, complete.ExtraOf("mean_node_loss")!.Value, tolerance: 1e-5);
    }

    private RoundRecord Train(string topology)
    {
        var data = new TestDataset(120, index => new() { ["x"] = tensor([index % 5 / 5f, index % 3 / 3f]), ["label"] = tensor(index % 4) });
        var catalogue = Catalogue.BuiltIn.AddTask(
            "words", () => nn.Linear(2, 4), data,
            (net, batch) => nn.functional.cross_entropy(net.call(batch["x"]), batch["label"], reduction: nn.Reduction.None), label: "label");
        string[] sets =
        [
            "algorithm.name=dfedavg", $"topology.kind={topology}", "evaluation.per_node=true", "local.learning_rate=1", "data.clients=6",
            "data.partition={ kind: dirichlet, alpha: 0.2, min_samples: 4 }", $"output.directory={_folder.Path}",
        ];
        return Runner.Parse(TestTask.Text, sets, catalogue).Run().Rounds[^1];
    }
}

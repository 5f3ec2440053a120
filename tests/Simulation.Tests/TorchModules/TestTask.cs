using TorchSharp.Modules;
using static TorchSharp.torch;
using static TorchSharp.torch.nn;
using Batch = System.Collections.Generic.Dictionary<string, TorchSharp.torch.Tensor>;
using F = TorchSharp.torch.nn.functional;

namespace Starling.Simulation.Tests.TorchModules;

/// <summary>A dataset whose samples come from a function.</summary>
internal sealed class TestDataset(long count, Func<long, Batch> read) : TorchSharp.torch.utils.data.Dataset
{
    public override long Count => count;

    public override Batch GetTensor(long index) => read(index);
}

/// <summary>A tiny language model with two integer inputs.</summary>
internal sealed class TestTask : Module<Tensor, Tensor, Tensor>
{
    public const string Text =
        """
        rounds: 3
        device: cpu
        data: { source: words, clients: 3 }
        model: { kind: words }
        local: { steps: 2, batch_size: 8, learning_rate: 0.1 }
        algorithm: { name: fedavg }

        """;

    private readonly Embedding _tokens = Embedding(11, 6);
    private readonly Embedding _speakers = Embedding(3, 6);
    private readonly Dropout _dropout;
    private readonly Linear _head = Linear(6, 11);

    public TestTask(double dropout = 0)
        : base("words")
    {
        _dropout = Dropout(dropout);
        RegisterComponents();
    }

    public static Catalogue CreateCatalogue(double dropout = 0.3, int samples = 60, string? label = "speaker") =>
        Catalogue.BuiltIn.AddTask("words", () => new TestTask(dropout), new TestDataset(samples, CreateSample), ComputeLosses, label: label);

    public static Batch CreateSample(long index)
    {
        long[] text = [.. Enumerable.Range(0, 5).Select(position => (index + (position * ((index % 3) + 1))) % 11)];
        return new() { ["tokens"] = tensor(text[..^1]), ["speaker"] = tensor(index % 3), ["next"] = tensor(text[1..]) };
    }

    public static Tensor ComputeLosses(TestTask net, Batch batch) =>
        F.cross_entropy(net.call(batch["tokens"], batch["speaker"]).transpose(1, 2), batch["next"], reduction: nn.Reduction.None).mean([1]);

    public static string[] SelectAlgorithm(string name) => name switch
    {
        "dfedsam" => [$"algorithm.name={name}", "topology.kind=ring"],
        "onebit_adam" => [$"algorithm.name={name}", "local.steps=1", "algorithm.warmup_rounds=2", "local.learning_rate=0.001"],
        "econtrol" => [$"algorithm.name={name}", "local.steps=1", "compression.up={ kind: top_k, fraction: 0.1 }"],
        _ => [$"algorithm.name={name}"],
    };

    public override Tensor forward(Tensor tokens, Tensor speaker) =>
        _head.call(_dropout.call(_tokens.call(tokens) * _speakers.call(speaker).unsqueeze(1)));
}

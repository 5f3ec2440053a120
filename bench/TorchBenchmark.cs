using System.Diagnostics;
using TorchSharp.Modules;
using static TorchSharp.torch;
using F = TorchSharp.torch.nn.functional;

namespace Starling.Bench;

/// <summary>A local step of the models that torch computes, in turn with the same modules of TorchSharp in a bare loop.</summary>
internal static class TorchBenchmark
{
    /// <summary>The benchmark's name.</summary>
    public const string Name = "torch";

    private const int BatchSize = 32;
    private const float Rate = 0.01f;

    // Model, what a sample is, values that a feature has, and the loop's module.
    private static readonly (string Kind, InputShape Input, int Values, Func<nn.Module<Tensor, Tensor>> Module)[] _models =
    [
        ("resnet18-gn", new(3 * 32 * 32, 10, new(3, 32, 32)), 2, () => new BareResNet()),
        ("char-lstm", new(80, 80, null), 80, () => new BareCharLstm()),
    ];

    /// <summary>Times pairs of steps on one thread, and describes the result.</summary>
    public static Task<string> RunAsync(int runs, CancellationToken cancellation) => Task.Run(
        () =>
        {
            var rows = _models.Select(model => Row(model.Kind, model.Input, model.Values, model.Module, 3 * runs, cancellation)).ToArray();
            return $"""
                ## Models computed by libtorch

                The table shows the time of one local step with batch size {BatchSize} on one thread. The baseline is a minimal loop with the
                same TorchSharp modules, TorchSharp's SGD and a preloaded batch. The two run alternately, and the times are medians
                over {3 * runs} pairs. The ratio is computed for each pair, so its median can differ from the quotient of the two median times.

                {Cells.Table(["", "Starling", "baseline", "time ratio, Starling ÷ baseline (median over pairs)"], rows)}
                """;
        },
        cancellation);

    private static string[] Row(
        string kind, InputShape input, int values, Func<nn.Module<Tensor, Tensor>> create, int pairs, CancellationToken cancellation)
    {
        var random = new RandomKey(1).Stream(Purpose.Synthetic);
        float[] features = [.. Enumerable.Range(0, BatchSize * input.Features).Select(_ => (float)random.NextInt(values))];
        var data = Dataset.OfFloats(features, input.Features, [.. Enumerable.Range(0, BatchSize).Select(i => i % 10)], input.Classes, input.Image);
        var model = new ModelTask(input, LossKind.CrossEntropy, ComputeTarget.Host)
            .Create(Catalogue.BuiltIn.Models.Named(kind), OptionValues.None);
        var f = new ClientObjective(model, model.CreateNetwork(), data).Of(Enumerable.Range(0, BatchSize).ToArray());
        var (x, batch, step) = (Vector.Of(Initialiser.KaimingUniform(model, new RandomKey(1))), Batch.Full(BatchSize), new Step(Rate));
        var loop = Loop(create(), data, features);
        List<(double Own, double Bare)> times = [];
        for (var pair = 0; pair <= pairs; pair++)
        {
            cancellation.ThrowIfCancellationRequested();
            var own = Seconds(() => f.Descend(x, batch, step));
            times.Add((own, Seconds(loop)));
        }

        // The first pair compiles.
        times.RemoveAt(0);
        return
        [
            kind, Cells.Seconds(Score.Median(times.Select(time => time.Own))), Cells.Seconds(Score.Median(times.Select(time => time.Bare))),
            Cells.Ratio(Score.Median(times.Select(time => time.Own / time.Bare))),
        ];
    }

    private static Action Loop(nn.Module<Tensor, Tensor> module, Dataset data, float[] features)
    {
        var (x, y) = (tensor(features).view(BatchSize, -1), tensor(data.Labels.ToArray()).to_type(int64));
        x = data.Image is { } image ? x.view(-1, image.Channels, image.Height, image.Width) : x.to_type(int64);
        var sgd = optim.SGD(module.parameters(), Rate);
        return () =>
        {
            using var scope = NewDisposeScope();
            sgd.zero_grad();
            F.cross_entropy(module.call(x), y).backward();
            sgd.step();
        };
    }

    private static double Seconds(Action step)
    {
        var start = Stopwatch.GetTimestamp();
        step();
        return Stopwatch.GetElapsedTime(start).TotalSeconds;
    }

    private static GroupNorm Norm(int channels)
    {
        // TorchSharp leaves them as the memory was.
        var norm = nn.GroupNorm(2, channels);
        nn.init.ones_(norm.weight);
        nn.init.zeros_(norm.bias);
        return norm;
    }

    private static Sequential Convolution(int inputs, int outputs, int side, int stride) =>
        nn.Sequential(nn.Conv2d(inputs, outputs, side, stride, side / 2, bias: false), Norm(outputs));

    private sealed class BareBlock : nn.Module<Tensor, Tensor>
    {
        private readonly Sequential _first, _second;
        private readonly Sequential? _shortcut;

        public BareBlock(int inputs, int outputs, int stride)
            : base("block")
        {
            (_first, _second) = (Convolution(inputs, outputs, 3, stride), Convolution(outputs, outputs, 3, 1));
            _shortcut = inputs == outputs ? null : Convolution(inputs, outputs, 1, stride);
            RegisterComponents();
        }

        public override Tensor forward(Tensor x) =>
            F.relu(_second.call(F.relu(_first.call(x))) + (_shortcut is null ? x : _shortcut.call(x)));
    }

    private sealed class BareResNet : nn.Module<Tensor, Tensor>
    {
        private readonly Sequential _layers = nn.Sequential(
            Convolution(3, 64, 3, 1), nn.ReLU(), new BareBlock(64, 64, 1), new BareBlock(64, 64, 1), new BareBlock(64, 128, 2),
            new BareBlock(128, 128, 1), new BareBlock(128, 256, 2), new BareBlock(256, 256, 1), new BareBlock(256, 512, 2),
            new BareBlock(512, 512, 1), nn.AdaptiveAvgPool2d(1), nn.Flatten(), nn.Linear(512, 10));

        public BareResNet()
            : base("resnet") => RegisterComponents();

        public override Tensor forward(Tensor x) => _layers.call(x);
    }

    private sealed class BareCharLstm : nn.Module<Tensor, Tensor>
    {
        private readonly Embedding _embedding = nn.Embedding(80, 8);
        private readonly LSTM _lstm = nn.LSTM(8, 256, 2, batchFirst: true);
        private readonly Linear _linear = nn.Linear(256, 80);

        public BareCharLstm()
            : base("lstm") => RegisterComponents();

        public override Tensor forward(Tensor x) => _linear.call(_lstm.call(_embedding.call(x)).Item1.select(1, -1));
    }
}

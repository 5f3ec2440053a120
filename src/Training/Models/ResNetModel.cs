using static TorchSharp.torch;
using F = TorchSharp.torch.nn.functional;

namespace Starling.Training.Models;

/// <summary>
/// ResNet-18 (He et al. 2016) with a 3×3 convolution at the start for small images, or 7×7 with pooling, and group normalisation (Wu
/// and He 2018), whose result for a sample does not depend on the rest of its batch. Parameters have the names of torchvision's resnet18.
/// </summary>
internal static class ResNetModel
{
    private const int Groups = 2;

    private static readonly int[] _widths = [64, 128, 256, 512];

    public static ModelKind Kind { get; } = new(
        "resnet18-gn",
        "ResNet-18 for small images, with group normalisation.",
        [
            Option.Choice(
                "stem", "small",
                "The first layer: small is a 3x3 convolution; pooled is torchvision's 7x7 convolution with stride 2 and max pooling.",
                "small", "pooled")
                with { IsLater = true },
        ],
        (o, task) => Create(task, isPooled: o["stem"] is "pooled"))
    {
        NeedsImages = true,
    };

    private static Architecture Create(ModelTask task, bool isPooled)
    {
        task.RequireBias("resnet18-gn");
        if (task.Input.Image is not { } image)
            throw new InputException("model.kind: resnet18-gn needs images; use linear or mlp for this dataset.");
        var layers = new Layers();
        layers.Add("conv1", "bn1", image.Channels, _widths[0], side: isPooled ? 7 : 3);
        var inputs = _widths[0];
        foreach (var (stage, width) in _widths.Index())
        {
            layers.AddBlock($"layer{stage + 1}.0", inputs, width);
            layers.AddBlock($"layer{stage + 1}.1", width, width);
            inputs = width;
        }

        layers.Layout.Add("fc.weight", task.Outputs, inputs).Add("fc.bias", task.Outputs);
        layers.Initial.AddRange(Initialiser.Uniform([inputs, inputs]));
        var model =
            task.ByTorch(layers.Layout, layers.Initial, device => TorchModel.From(layers.Layout, Body, device).WithHead(bias: true));
        return model with { Layers = [Layer.Representation, Layer.Outputs] };

        Tensor Body(Tensor x, IReadOnlyList<Tensor> p) =>
            new Pass(p, isPooled).Outputs(x.view(-1, image.Channels, image.Height, image.Width));
    }

    private sealed class Layers
    {
        public ParameterLayout Layout { get; } = new();

        public List<InitialValues> Initial { get; } = [];

        public void AddBlock(string name, int inputs, int outputs)
        {
            Add($"{name}.conv1", $"{name}.bn1", inputs, outputs, side: 3);
            Add($"{name}.conv2", $"{name}.bn2", outputs, outputs, side: 3);
            if (inputs != outputs)
                Add($"{name}.downsample.0", $"{name}.downsample.1", inputs, outputs, side: 1);
        }

        // A convolution without bias, and its normalisation.
        public void Add(string convolution, string norm, int inputs, int outputs, int side)
        {
            Layout.Add($"{convolution}.weight", outputs, inputs, side, side);
            Layout.Add($"{norm}.weight", outputs).Add($"{norm}.bias", outputs);
            Initial.AddRange([Initialiser.Uniform(inputs * side * side), Initialiser.Constant(1), Initialiser.Constant(0)]);
        }
    }

    // Takes the parameters in the order in which the layers were added.
    private sealed class Pass(IReadOnlyList<Tensor> parameters, bool isPooled)
    {
        private int _next;

        public Tensor Outputs(Tensor x)
        {
            x = isPooled ? F.max_pool2d(F.relu(Layer(x, stride: 2)), 3, stride: 2, padding: 1) : F.relu(Layer(x, stride: 1));
            for (var stage = 0; stage < _widths.Length; stage++)
                x = Block(Block(x, stride: stage == 0 ? 1 : 2), stride: 1);
            return x.mean([2, 3]);
        }

        // Where the size of the image changes, the shortcut has a layer of its own.
        private Tensor Block(Tensor x, int stride)
        {
            var y = Layer(F.relu(Layer(x, stride)), stride: 1);
            return F.relu(y.PlusInPlace(stride == 1 ? x : Layer(x, stride)));
        }

        private Tensor Layer(Tensor x, int stride)
        {
            var z = DeterministicConvolution.Apply(x, parameters[_next], stride);
            _next += 3;
            return F.group_norm(z, Groups, parameters[_next - 2], parameters[_next - 1]);
        }
    }
}

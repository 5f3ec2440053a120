using Starling.Training.Networks.Residual;

namespace Starling.Training.Models;

/// <summary>
/// ResNet-18 (He et al. 2016) with a 3×3 stem for small images, or torchvision's 7×7 stem with pooling. The tensors have the names of
/// torchvision's resnet18.
/// </summary>
internal static class ResNetModel
{
    /// <summary>The values of <see cref="CpuBackend"/>.</summary>
    public const string Native = "native", Libtorch = "libtorch";

    /// <summary>The value of <c>model.init</c> that draws convolutions from N(0, 2/fan_out), as torchvision's ResNets do.</summary>
    public const string TorchvisionInit = "torchvision";

    private static readonly int[] _widths = [64, 128, 256, 512];

    private static readonly Option _stem = Option.Choice(
        "stem", "small",
        "The first layer: small is a 3x3 convolution; pooled is torchvision's 7x7 convolution with stride 2 and max pooling.",
        "small", "pooled") with
    { IsLater = true };

    /// <summary>The key that records how a run computes on the CPU. Stored runs without it began on libtorch, and stay there.</summary>
    public static Option CpuBackend { get; } =
        Option.Choice("cpu_backend", Native, "What computes the model on the CPU. The two differ in rounding.", Native, Libtorch) with
        {
            Default = null,
            Required = false,
            DefaultText = Native,
            IsLater = true,
            SubmissionVersion = 8,
        };

    /// <summary>With GroupNorm, whose result for a sample does not depend on the rest of its batch.</summary>
    public static ModelKind Kind { get; } = new(
        "resnet18-gn", "ResNet-18 for small images, with group normalisation.", [_stem, CpuBackend], CreateWithGroupNorm)
    {
        NeedsImages = true,
    };

    /// <summary>With BatchNorm, whose running statistics follow the parameters.</summary>
    public static ModelKind WithBatchNorm { get; } = new(
        "resnet18", "ResNet-18 for small images, with BatchNorm.", [_stem],
        (o, task) => Create("resnet18", o, task, hasBatchNorm: true, usesTorch: task.Target.UsesAutograd))
    {
        SubmissionVersion = 8,
        NeedsImages = true,
        Validate = v => v.Forbid("the BatchNorm layers of resnet18 do not support bilevel problems; use resnet18-gn", "bilevel"),
    };

    /// <summary>Returns the tensors and layers of the network.</summary>
    internal static (ParameterLayout Tensors, ResNetLayout Layers, Dense Classifier) Describe(
        ImageShape image, int outputs, bool isPooled, bool hasBatchNorm)
    {
        var (tensors, norms, blocks) = (new ParameterLayout(), new Queue<string>(), new List<BlockLayout>());
        var stem = Add("conv1", "bn1", new(new(image.Height, image.Width, image.Channels), _widths[0], isPooled ? 7 : 3, isPooled ? 2 : 1));
        var map = stem.Shape.Output.Strided(isPooled ? 2 : 1);
        for (var b = 0; b < 2 * _widths.Length; b++)
        {
            var (name, width) = ($"layer{(b / 2) + 1}.{b % 2}", _widths[b / 2]);
            var stride = width == map.Channels ? 1 : 2;
            var first = Add($"{name}.conv1", $"{name}.bn1", new(map, width, Side: 3, stride));
            var second = Add($"{name}.conv2", $"{name}.bn2", new(first.Shape.Output, width, Side: 3, Stride: 1));
            var shortcut = stride == 1 ? null : Add($"{name}.downsample.0", $"{name}.downsample.1", new(map, width, Side: 1, stride));
            blocks.Add(new(first, second, shortcut));
            map = second.Shape.Output;
        }

        var classifier = Dense.Append(tensors, "fc.", map.Channels, outputs, bias: true);
        var layers = new ResNetLayout(stem, isPooled, blocks);
        return (tensors, hasBatchNorm ? layers.Select(AddBuffers) : layers, classifier);

        UnitLayout Add(string convolution, string norm, ConvolutionShape shape)
        {
            var unit = new UnitLayout(shape, tensors.Dim, tensors.Dim + shape.WeightCount, Buffers: null);
            tensors.Add($"{convolution}.weight", shape.Outputs, shape.Input.Channels, shape.Side, shape.Side);
            tensors.Add($"{norm}.weight", shape.Outputs).Add($"{norm}.bias", shape.Outputs);
            norms.Enqueue(norm);
            return unit;
        }

        UnitLayout AddBuffers(UnitLayout unit)
        {
            var (norm, offset, channels) = (norms.Dequeue(), tensors.Dim, unit.Shape.Outputs);
            tensors.Add($"{norm}.running_mean", channels).Add($"{norm}.running_var", channels).Add($"{norm}.num_batches_tracked");
            return unit with { Buffers = offset };
        }
    }

    private static Architecture CreateWithGroupNorm(OptionValues o, ModelTask task)
    {
        var isNative = !task.Target.UsesAutograd
            && (o[CpuBackend.Name] ?? (task.Context.LaterRules.IsStored ? Libtorch : Native)) is Native;
        var model = Create("resnet18-gn", o, task, hasBatchNorm: false, usesTorch: !isNative);
        return isNative ? model with { ResolvedOptions = o.With(CpuBackend.Name, Native) } : model;
    }

    private static InitialValues ChooseInitialWeights(ConvolutionShape shape, ModelTask task) =>
        task.Context.Initialisation == TorchvisionInit
            ? Initialiser.NormalOf(Math.Sqrt(2.0 / (shape.Outputs * shape.Taps)))
            : Initialiser.Uniform(shape.Input.Channels * shape.Taps);

    private static Architecture Create(string name, OptionValues o, ModelTask task, bool hasBatchNorm, bool usesTorch)
    {
        task.RequireBias(name);
        if (task.Input.Image is not { } image)
            throw new InputException($"model.kind: {name} needs images; use linear or mlp for this dataset.");
        var (tensors, layers, classifier) = Describe(image, task.Outputs, isPooled: o["stem"] is "pooled", hasBatchNorm);
        InitialValues zeros = Initialiser.Constant(0), ones = Initialiser.Constant(1);
        InitialValues[] initial =
        [
            .. layers.Units.SelectMany(unit => new[] { ChooseInitialWeights(unit.Shape, task), ones, zeros }),
            .. Initialiser.Uniform([classifier.Inputs, classifier.Inputs]),
            .. layers.Units.Where(_ => hasBatchNorm).SelectMany(_ => new[] { zeros, ones, zeros }),
        ];
        var buffers = tensors.Slots.Where(slot => slot.Offset > classifier.Bias);
        var model = new Architecture(tensors, initial, "closed form", CreateNetwork)
        {
            HasInputGradients = true,
            Layers = [Layer.Representation, Layer.Outputs],
            Buffers = [.. buffers.Select(slot => new ChangingBuffer(slot.Name, IsCounter: slot.Shape.Count == 0, IsSaved: true))],
            HasBatchNorm = hasBatchNorm,
            ActivationBytes = usesTorch ? null : EstimateActivations,
        };
        return usesTorch ? TorchResNet.From(task, model, layers, CreateMode) : model;

        long EstimateActivations(int batchSize)
        {
            // BatchNorm needs the whole batch at once.
            var samples = hasBatchNorm ? Math.Max(layers.Capacity, batchSize) : layers.Capacity;
            return layers.EstimateBytes(samples);
        }

        BatchNormMode? CreateMode() => hasBatchNorm ? new(areAlwaysFrozen: task.Context.Buffers != BufferMode.Moving) : null;

        INetwork CreateNetwork() =>
            Vector512.IsHardwareAccelerated ? new ResNetNetwork<Floats16>(layers, classifier, task.Loss, CreateMode())
            : Vector256.IsHardwareAccelerated ? new ResNetNetwork<Floats8>(layers, classifier, task.Loss, CreateMode())
            : MatMul.IsFast ? new ResNetNetwork<Floats4>(layers, classifier, task.Loss, CreateMode())
            : new ResNetNetwork<Floats1>(layers, classifier, task.Loss, CreateMode());
    }
}

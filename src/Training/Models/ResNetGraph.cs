using Starling.Training.Graphs;
using Starling.Training.Graphs.Nodes;
using Starling.Training.Graphs.Operators;

namespace Starling.Training.Models;

/// <summary>Builds the layer graph of ResNet-18, with the tensor names of torchvision's resnet18.</summary>
internal sealed class ResNetGraph
{
    private const int NormGroups = 2;
    private const float Momentum = 0.1f;
    private const double Epsilon = 1e-5;

    private static readonly int[] _widths = [64, 128, 256, 512];

    private readonly ImageShape _image;
    private readonly bool _isPooled;
    private readonly bool _hasBatchNorm;
    private readonly Unit _stem;
    private readonly List<Block> _blocks = [];
    private readonly ParameterLayout _layout = new();
    private readonly Dictionary<string, Operand> _tensors;
    private readonly int _bufferCount;

    private ResNetGraph(ImageShape image, int outputs, bool isPooled, bool hasBatchNorm)
    {
        _image = image;
        _isPooled = isPooled;
        _hasBatchNorm = hasBatchNorm;
        _stem = new("conv1", "bn1", image.Channels, _widths[0], Side: isPooled ? 7 : 3, Stride: isPooled ? 2 : 1);
        for (var index = 0; index < 2 * _widths.Length; index++)
            AddBlock($"layer{(index / 2) + 1}.{index % 2}", _widths[index / 2]);
        Unit[] units = [_stem, .. _blocks.SelectMany(block => new[] { block.First, block.Second, block.Shortcut }).OfType<Unit>()];
        foreach (var unit in units)
            AddParameters(unit);
        _layout.Add("fc.weight", outputs, _widths[^1]).Add("fc.bias", outputs);
        var parameterCount = _layout.Slots.Count;
        foreach (var unit in hasBatchNorm ? units : [])
            AddBuffers(unit);
        _bufferCount = _layout.Slots.Count - parameterCount;
        _tensors = Operand.OfLayout(_layout, _bufferCount);
    }

    /// <param name="image">The shape of a sample.</param>
    /// <param name="outputs">The number of scores.</param>
    /// <param name="isPooled">Whether the stem is a 7×7 convolution with stride 2 and max pooling, instead of a 3×3 convolution.</param>
    /// <param name="hasBatchNorm">Whether it has BatchNorm instead of GroupNorm.</param>
    public static LayerGraph Create(ImageShape image, int outputs, bool isPooled, bool hasBatchNorm)
    {
        var network = new ResNetGraph(image, outputs, isPooled, hasBatchNorm);
        var training = network.BuildProgram(isTraining: true);
        var evaluation = hasBatchNorm ? network.BuildProgram(isTraining: false) : training;
        return new(network._layout, network._bufferCount, training, evaluation, Frozen: evaluation);
    }

    private void AddBlock(string name, int width)
    {
        var inputs = _blocks.Count == 0 ? _stem.Outputs : _blocks[^1].Second.Outputs;
        var stride = width == inputs ? 1 : 2;
        var first = new Unit($"{name}.conv1", $"{name}.bn1", inputs, width, Side: 3, stride);
        var second = new Unit($"{name}.conv2", $"{name}.bn2", width, width, Side: 3, Stride: 1);
        var shortcut = stride == 1 ? null : new Unit($"{name}.downsample.0", $"{name}.downsample.1", inputs, width, Side: 1, stride);
        _blocks.Add(new(first, second, shortcut));
    }

    private void AddParameters(Unit unit)
    {
        _layout.Add($"{unit.Convolution}.weight", unit.Outputs, unit.Inputs, unit.Side, unit.Side);
        _layout.Add($"{unit.Norm}.weight", unit.Outputs);
        _layout.Add($"{unit.Norm}.bias", unit.Outputs);
    }

    private void AddBuffers(Unit unit)
    {
        _layout.Add($"{unit.Norm}.running_mean", unit.Outputs);
        _layout.Add($"{unit.Norm}.running_var", unit.Outputs);
        _layout.Add($"{unit.Norm}.num_batches_tracked");
    }

    private GraphProgram BuildProgram(bool isTraining)
    {
        var program = new ProgramBuilder([_image.Channels, _image.Height, _image.Width]);
        var relu = new ReluOperator();
        var x = program.Add(relu, AddUnit(program, _stem, program.Input, isTraining));
        if (_isPooled)
            x = program.Add(new MaxPoolOperator(side: 3, stride: 2, padding: 1), x);
        foreach (var block in _blocks)
        {
            var hidden = program.Add(relu, AddUnit(program, block.First, x, isTraining));
            var branch = AddUnit(program, block.Second, hidden, isTraining);
            var shortcut = block.Shortcut is null ? x : AddUnit(program, block.Shortcut, x, isTraining);
            x = program.Add(relu, program.Add(new AddOperator(), branch, shortcut));
        }

        var features = program.Add(new SumOperator([2, 3], keepsAxes: false, takesMean: true), x);
        var scores = program.Add(new LinearOperator(), features, _tensors["fc.weight"], _tensors["fc.bias"]);
        return program.Build(scores, features);
    }

    private Operand AddUnit(ProgramBuilder program, Unit unit, Operand x, bool isTraining)
    {
        var z = program.Add(new ConvOperator(unit.Stride, padding: unit.Side / 2), x, _tensors[$"{unit.Convolution}.weight"], null);
        var weight = _tensors[$"{unit.Norm}.weight"];
        var bias = _tensors[$"{unit.Norm}.bias"];
        if (!_hasBatchNorm)
            return program.Add(new GroupNormOperator(NormGroups, Epsilon), z, weight, bias);
        var mean = _tensors[$"{unit.Norm}.running_mean"];
        var variance = _tensors[$"{unit.Norm}.running_var"];
        var counter = _tensors[$"{unit.Norm}.num_batches_tracked"];
        return program.Add(new BatchNormOperator(isTraining, Momentum, Epsilon), z, weight, bias, mean, variance, counter);
    }

    /// <summary>A convolution without bias and its normalisation, with the names of both.</summary>
    private sealed record Unit(string Convolution, string Norm, int Inputs, int Outputs, int Side, int Stride);

    /// <summary>The basic block: y = ReLU(second(ReLU(first(x))) + shortcut(x)). The shortcut has a unit if the shape changes.</summary>
    private sealed record Block(Unit First, Unit Second, Unit? Shortcut);
}

using System.Numerics.Tensors;
using Starling.Training.Graphs.Nodes;
using Starling.Training.Networks.Residual;
using Tensor = TorchSharp.torch.Tensor;

namespace Starling.Training.Graphs.Operators;

/// <summary>The mean over some axes.</summary>
internal sealed class MeanOperator(int[] axes, bool keepsAxes) : Operator
{
    public static MeanOperator Read(Attributes attributes) => new(attributes.ReadIntegers("axes", min: 0), attributes.ReadBoolean("keep"));

    public override ValueShape InferShape(IReadOnlyList<Operand?> inputs)
    {
        GraphCheck.RequireCount(inputs, 1);
        var x = GraphCheck.RequireFloats(inputs[0]);
        GraphCheck.Require(x.Rank == 4 && axes is [2, 3] && !keepsAxes, "this mean has no native kernel yet");
        return x.WithSizes(x.Sizes[..2]);
    }

    public override void Lower<F>(Node node, Lowering lowering)
    {
        var input = lowering.Read(node.Input, ValueLayout.ChannelsLast);
        lowering.Add(new GlobalAverageLayer(lowering.CreateResult(node, ValueLayout.Plain), input));
    }

    public override Tensor ApplyTorch(Node node, TorchCall call) => call.Input.mean([.. axes.Select(axis => (long)axis)], keepsAxes);
}

/// <summary>The mean of each channel over all positions, which are added in order. The input has its channels last.</summary>
internal sealed class GlobalAverageLayer(Value output, Value input) : GraphLayer(output, input)
{
    private readonly int _channels = input.Shape.Channels;
    private readonly int _positions = input.Shape.Positions;

    public override void Forward(in Pass pass)
    {
        var means = Output.Data;
        means.Clear();
        for (var row = 0; row < Input.Data.Length / _channels; row++)
        {
            var sum = SelectRow(means, row / _positions);
            TensorPrimitives.Add(sum, SelectRow(Input.Data, row), sum);
        }

        TensorPrimitives.Divide(means, _positions, means);
    }

    public override void Backward(in Pass pass)
    {
        TensorPrimitives.Divide(Output.Deltas, _positions, Output.Deltas);
        var deltas = Input.Storage.TakeDeltas(out var adds);
        for (var row = 0; row < deltas.Length / _channels; row++)
        {
            var share = SelectRow(Output.Deltas, row / _positions);
            var target = SelectRow(deltas, row);
            if (adds)
                TensorPrimitives.Add(target, share, target);
            else
                share.CopyTo(target);
        }
    }

    private Span<float> SelectRow(Span<float> values, int row) => values.Slice(row * _channels, _channels);
}

using Starling.Training.Graphs.Nodes;
using Starling.Training.Networks.Residual;
using static TorchSharp.torch;

namespace Starling.Training.Graphs.Operators;

/// <summary>The softmax along an axis, or its logarithm.</summary>
internal sealed class SoftmaxOperator(int axis, bool takesLogarithm) : Operator
{
    public override ValueShape InferShape(IReadOnlyList<Operand?> inputs)
    {
        GraphCheck.RequireCount(inputs, 1);
        var x = GraphCheck.RequireFloats(inputs[0]);
        GraphCheck.RequireAxis(x, axis);
        return x;
    }

    public override void Lower<F>(Node node, Lowering lowering)
    {
        // In these layouts, the channels and the last axis are contiguous.
        var layout = axis == 1 ? ValueLayout.ChannelsLast : ValueLayout.Plain;
        var input = lowering.Read(node.Input, layout);
        lowering.Add(new SoftmaxLayer<F>(lowering.CreateResult(node, layout), input, axis, takesLogarithm));
    }

    public override Tensor ApplyTorch(Node node, TorchCall call) =>
        takesLogarithm ? call.Input.log_softmax(axis) : call.Input.softmax(axis);
}

/// <summary>Computes one line along the axis at a time, in a contiguous copy.</summary>
internal sealed class SoftmaxLayer<F>(Value output, Value input, int axis, bool takesLogarithm) : GraphLayer(output, input)
    where F : struct, IFloats<F>
{
    private readonly int _length = input.Shape.Sizes[axis];
    private readonly int _stride = input.ComputeStrides()[axis];
    private readonly ScratchArray _values = new();
    private readonly ScratchArray _deltas = new();

    private int Lines => Input.Data.Length / _length;

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public override void Forward(in Pass pass)
    {
        var values = _values.Take(_length);
        for (var line = 0; line < Lines; line++)
        {
            Gather(Input.Data, line, values);
            var largest = Row<F>.Max(values);
            Row<F>.Exp(values, largest);
            var sum = Row<F>.Sum(values);
            if (takesLogarithm)
            {
                // Subtracting both at once would round the logarithm to the magnitude of the largest input.
                Gather(Input.Data, line, values);
                Row<F>.Scale(values, largest, 1, values);
                Row<F>.Scale(values, (float)PortableMath.Log(sum), 1, values);
            }
            else
            {
                Row<F>.Scale(values, 0, 1 / sum, values);
            }

            Scatter(values, line, Output.Data);
        }
    }

    // ∂x = y·(δ − Σ δy) for the softmax, and δ − exp(y)·Σ δ for its logarithm.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public override void Backward(in Pass pass)
    {
        var values = _values.Take(_length);
        var deltas = _deltas.Take(_length);
        for (var line = 0; line < Lines; line++)
        {
            Gather(Output.Data, line, values);
            Gather(Output.Deltas, line, deltas);
            if (takesLogarithm)
            {
                Row<F>.Exp(values, 0);
                Row<F>.AddRest(values, 0, 0, values, -Row<F>.Sum(deltas), deltas);
            }
            else
            {
                Row<F>.Weigh(deltas, Row<F>.Dot(values, deltas), values, deltas);
            }

            Scatter(deltas, line, Output.Deltas);
        }

        Input.Storage.ReceiveDeltas(Output.Storage);
    }

    private int FindStart(int line) => (line / _stride * _stride * _length) + (line % _stride);

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Gather(ReadOnlySpan<float> tensor, int line, Span<float> values)
    {
        var from = tensor[FindStart(line)..];
        if (_stride == 1)
        {
            from[.._length].CopyTo(values);
            return;
        }

        for (var i = 0; i < values.Length; i++)
            values[i] = from[i * _stride];
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Scatter(ReadOnlySpan<float> values, int line, Span<float> tensor)
    {
        var to = tensor[FindStart(line)..];
        if (_stride == 1)
        {
            values.CopyTo(to);
            return;
        }

        for (var i = 0; i < values.Length; i++)
            to[i * _stride] = values[i];
    }
}

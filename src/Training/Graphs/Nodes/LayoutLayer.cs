using Starling.Training.Networks.Residual;

namespace Starling.Training.Graphs.Nodes;

/// <summary>Copies a value into the other <see cref="ValueLayout"/>.</summary>
internal sealed unsafe class LayoutLayer(Value output, Value input) : GraphLayer(output, input)
{
    public override void Forward(in Pass pass) => Transpose(Input.Data, Input.Layout, Output.Data, beta: 0);

    public override void Backward(in Pass pass)
    {
        var deltas = Input.Storage.TakeDeltas(out var adds);
        Transpose(Output.Deltas, Output.Layout, deltas, beta: adds ? 1 : 0);
    }

    private void Transpose(ReadOnlySpan<float> from, ValueLayout layout, Span<float> to, float beta)
    {
        var shape = Input.Shape;
        var size = shape.Channels * shape.Positions;
        var rows = layout == ValueLayout.Plain ? shape.Channels : shape.Positions;
        var columns = size / rows;
        fixed (float* source = from, target = to[..from.Length])
        {
            for (var start = 0; start < from.Length; start += size)
                Transposition.Add(1f, source + start, columns, rows, columns, beta, target + start, rows);
        }
    }
}

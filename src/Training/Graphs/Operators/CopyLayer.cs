using Starling.Training.Graphs.Nodes;
using Starling.Training.Networks.Residual;

namespace Starling.Training.Graphs.Operators;

/// <summary>A box of elements that a <see cref="CopyLayer{F}"/> copies from one input.</summary>
/// <param name="Input">The input.</param>
/// <param name="Shape">The shape of the box.</param>
/// <param name="From">Its place in the input.</param>
/// <param name="To">Its place in the output.</param>
internal sealed record CopiedBox(Value Input, ValueShape Shape, StridedView From, StridedView To);

/// <summary>Copies boxes, which do not overlap in the output. The rest of the output is zero.</summary>
internal sealed class CopyLayer<F>(Value output, params CopiedBox[] boxes) : GraphLayer(output, [.. boxes.Select(box => box.Input)])
    where F : struct, IFloats<F>
{
    private readonly StridedLoop[] _forward = [.. boxes.Select(box => new StridedLoop(box.Shape, box.To, box.From))];
    private readonly StridedLoop[] _backward = [.. boxes.Select(box => new StridedLoop(box.Shape, box.From, box.To))];
    private readonly bool _hasZeros = boxes.Sum(box => box.Shape.Size) < output.Shape.Size;

    public override void Forward(in Pass pass)
    {
        if (_hasZeros)
            Output.Data.Clear();
        for (var i = 0; i < boxes.Length; i++)
            Elementwise<F>.Copy(_forward[i], pass.Samples, Output.Data, boxes[i].Input.Data, adds: false);
    }

    public override void Backward(in Pass pass)
    {
        for (var i = 0; i < boxes.Length; i++)
        {
            var input = boxes[i].Input;
            if (!input.NeedsDeltas)
                continue;
            var deltas = input.Storage.TakeDeltas(out var adds);
            if (!adds && boxes[i].Shape.Size < input.Shape.Size)
                deltas.Clear();
            Elementwise<F>.Copy(_backward[i], pass.Samples, deltas, Output.Deltas, adds);
        }
    }
}

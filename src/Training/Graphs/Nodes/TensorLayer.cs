using Starling.Training.Networks.Residual;

namespace Starling.Training.Graphs.Nodes;

/// <summary>Copies a parameter, constant or number into a value, for operators that treat all their operands alike.</summary>
internal sealed class TensorLayer(Value output, Operand tensor) : GraphLayer(output)
{
    public override void Forward(in Pass pass) => tensor.Read(pass).CopyTo(Output.Data);

    public override void Backward(in Pass pass) => pass.AddGradient(Output.Deltas, tensor.FindTarget(pass));
}

using Starling.Training.Networks.Residual;

namespace Starling.Training.Graphs.Nodes;

/// <summary>The native kernels of one node, or of several fused ones. A layer belongs to one network, and so to one thread.</summary>
/// <param name="output">The value that it writes.</param>
/// <param name="inputs">All values that it reads.</param>
internal abstract class GraphLayer(Value output, params Value[] inputs)
{
    public Value Output { get; } = output;

    public IReadOnlyList<Value> Inputs { get; } = inputs;

    /// <summary>The first input.</summary>
    public Value Input => Inputs[0];

    /// <summary>The numbers per sample in its largest private buffer, if that is larger than its values.</summary>
    public virtual long ScratchPerSample => 0;

    /// <summary>Overwrites the data of the output, whose content is undefined. The inputs must stay as they are.</summary>
    public abstract void Forward(in Pass pass);

    /// <summary>
    /// Gives deltas to the inputs that need them, and then adds the gradient of its parameters to the pass's target. It is called at most
    /// once after <see cref="Forward"/>, when the output's deltas are complete. It may overwrite these, but no data.
    /// </summary>
    public abstract void Backward(in Pass pass);

    /// <summary>After <see cref="Forward"/>, updates its buffers in the pass's target, which holds their earlier values.</summary>
    public virtual void UpdateBuffers(in Pass pass)
    {
    }
}

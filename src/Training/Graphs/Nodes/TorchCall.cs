using static TorchSharp.torch;

namespace Starling.Training.Graphs.Nodes;

/// <summary>The operands of a node as libtorch's tensors, and the settings of the pass.</summary>
/// <param name="Inputs">A tensor for each operand, or null for an absent one.</param>
/// <param name="Samples">The batch size.</param>
internal sealed record TorchCall(IReadOnlyList<Tensor?> Inputs, long Samples)
{
    public Tensor Input => Inputs[0]!;

    /// <inheritdoc cref="Networks.Residual.Pass.IsCumulative"/>
    public bool IsCumulative { get; init; }

    /// <summary>Whether convolutions are left to cuDNN, which has been made deterministic.</summary>
    public bool UsesCudnn { get; init; }

    /// <inheritdoc cref="Networks.Residual.Pass.DropoutKey"/>
    public ulong DropoutKey { get; init; }
}

using Starling.Training.Graphs.Nodes;

namespace Starling.Training.Graphs;

/// <summary>The modes in which a model computes its forward pass.</summary>
internal enum GraphMode
{
    Training,

    Evaluation,

    /// <summary>Training, but with the layers that own changing buffers in evaluation mode.</summary>
    Frozen,
}

/// <summary>A model as a list of operators for each mode. The built-in networks and translated PyTorch modules are such graphs.</summary>
/// <param name="Layout">The parameters, followed by the changing buffers.</param>
/// <param name="BufferCount">The number of those buffers.</param>
/// <param name="Training">The forward pass of a training step.</param>
/// <param name="Evaluation">The forward pass in evaluation mode.</param>
/// <param name="Frozen">The forward pass of a training step with frozen buffers.</param>
internal sealed record LayerGraph(
    ParameterLayout Layout, int BufferCount, GraphProgram Training, GraphProgram Evaluation, GraphProgram Frozen)
{
    /// <summary>Creates a graph without buffers that computes the same in all modes.</summary>
    public LayerGraph(ParameterLayout layout, GraphProgram program)
        : this(layout, 0, program, program, program)
    {
    }

    /// <summary>The module's own loss, or null if it uses <c>model.loss</c>.</summary>
    public GraphLoss? Loss { get; init; }

    /// <summary>What it was read from, or null for a built-in network.</summary>
    public GraphSource? Source { get; init; }

    /// <summary>Whether the results of an evaluation depend on which samples are evaluated together.</summary>
    public bool NeedsWholeEvaluation => Evaluation.MixesSamples || Loss is { MixesSamples: true };

    /// <summary>Whether some mode has dropout.</summary>
    public bool IsRandom => Training.IsRandom || Evaluation.IsRandom || Frozen.IsRandom;

    /// <summary>The shape of one sample.</summary>
    public int[] Input => Training.Input.Shape.Sizes[1..];

    /// <summary>The number of features of a sample.</summary>
    public int Features => Training.Input.Shape.Size;

    /// <summary>The number of scores of a sample.</summary>
    public int Outputs => Training.Scores.Shape.Size;

    /// <summary>The width of a sample's representation, or 0 if there is none.</summary>
    public int RepresentationWidth => Training.Representation?.Shape.Size ?? 0;

    /// <summary>The number of tensors that are parameters.</summary>
    public int ParameterCount => Layout.Slots.Count - BufferCount;

    /// <summary>The number of elements d of those tensors.</summary>
    public int ParameterDim => BufferCount == 0 ? Layout.Dim : Layout.Slots[ParameterCount].Offset;

    public GraphProgram this[GraphMode mode] => mode switch
    {
        GraphMode.Training => Training,
        GraphMode.Evaluation => Evaluation,
        _ => Frozen,
    };
}

/// <summary>A layer graph as <see cref="GraphReader"/> has accepted it.</summary>
/// <param name="Json">The graph.</param>
/// <param name="Constants">The elements of each constant that it lists.</param>
internal sealed record GraphSource(string Json, IReadOnlyDictionary<string, float[]> Constants);

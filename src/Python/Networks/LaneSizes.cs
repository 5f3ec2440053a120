using Starling.Training.Graphs;

namespace Starling.Python.Networks;

/// <summary>How many samples a lane computes at a time, and the memory for that. Results depend on it, so no GPU changes it.</summary>
/// <param name="Capacity">The samples of an evaluation or a gradient, unless they affect each other.</param>
/// <param name="MostRows">The most samples that fit in a lane.</param>
/// <param name="BytesPerLane">The memory of a lane on the GPU, with the vectors of its client.</param>
internal sealed record LaneSizes(int Capacity, int MostRows, long BytesPerLane)
{
    // The inputs of a piece take up to 8 MiB, and its activations 1 GiB, unless it would have fewer than 64 samples.
    private const int PieceInputs = 1 << 21;
    private const long PieceActivations = 1 << 28;
    private const int SmallestPiece = 64;
    private const int LargestPiece = 1024;

    // A larger batch that BatchNorm needs as a whole takes longer than its launches, and would pin too much memory.
    private const int WholeBatchInputs = 1 << 24;

    // The lane's own parameters and gradient, the temporaries of a step, and the client's states and message.
    private const int VectorsPerLane = 16;

    /// <param name="graph">The model.</param>
    /// <param name="model">Its description for the worker.</param>
    /// <param name="largestBatch">An upper bound for the samples of a training batch.</param>
    public static LaneSizes Choose(LayerGraph graph, PythonModel model, int largestBatch)
    {
        var activations = Math.Max(1, graph.Training.Nodes.Where(node => node.Shape.IsBatched).Sum(node => (long)node.Shape.Size));
        var fitting = Math.Min(PieceInputs / (graph.Features + graph.Outputs), PieceActivations / activations);
        var capacity = model.NeedsWholeEvaluation
            ? GraphRules.ChooseCapacity(graph)
            : (int)Math.Clamp(fitting / 16 * 16, SmallestPiece, LargestPiece);
        var batch = model.NeedsWholeBatch ? largestBatch : Math.Min(largestBatch, capacity);
        var mostRows = Math.Max(capacity, Math.Min(batch, WholeBatchInputs / graph.Features));

        // A lane holds its activations twice: in the pool of its CUDA graphs, and in the cache of its eager steps.
        var numbers = (2 * activations * batch) + ((long)VectorsPerLane * graph.Layout.Dim) + ((long)mostRows * graph.Features);
        return new(capacity, mostRows, sizeof(float) * numbers);
    }
}

namespace Starling.Training.Graphs;

/// <summary>The sizes above which a graph file is rejected. They bound the memory and the time that one sample can take.</summary>
internal static class GraphLimits
{
    /// <summary>Characters of the JSON text.</summary>
    public const int MaxLength = 1 << 24;

    /// <summary>Nodes of one mode, and tensors of one kind.</summary>
    public const int MaxNodes = 10_000;

    /// <summary>Operands of one node.</summary>
    public const int MaxInputs = 1024;

    /// <summary>Elements of all parameters and buffers.</summary>
    public const int MaxParameters = 1 << 28;

    /// <summary>Elements of one value, per sample.</summary>
    public const int MaxValueSize = 1 << 24;

    /// <summary>Elements that all nodes of one mode read and write, per sample.</summary>
    public const long MaxTotalSize = 1L << 30;

    /// <summary>Multiplications and comparisons of one forward pass, per sample.</summary>
    public const long MaxWork = 1L << 36;
}

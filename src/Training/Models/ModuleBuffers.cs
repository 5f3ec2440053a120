namespace Starling.Training.Models;

/// <summary>What follows for a model from buffers behind its parameters.</summary>
internal static class ModuleBuffers
{
    /// <summary>Returns a buffer as the state dict has it: counters are int64, and all others float32.</summary>
    public static SafeTensor Saved(this ChangingBuffer buffer, SafeTensor values) => !buffer.IsCounter ? values : values with
    {
        Raw = new("I64", new(() => MemoryMarshal.AsBytes<long>([.. values.Data.ToArray().Select(n => (long)MathF.Round(n))]).ToArray())),
    };
}

/// <summary>Replaces the buffers with which a module starts.</summary>
/// <param name="Buffers">All buffers of its state dict, as its constructor creates them.</param>
/// <param name="Load">Returns the model whose modules start with the given buffers.</param>
internal sealed record BufferLoader(IReadOnlyList<SafeTensor> Buffers, Func<IReadOnlyList<SafeTensor>, Architecture> Load);

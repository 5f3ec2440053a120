using System.IO.Hashing;
using System.Runtime.InteropServices;

namespace Starling.Python.Networks;

/// <summary>Lets a worker keep a batch on its GPU for the second gradient of a SAM step. Use an instance on one thread only.</summary>
internal sealed class RepeatedBatches
{
    private string? _last;
    private bool _wasLastRepeated = true;

    /// <summary>Returns the name under which the worker keeps the batch. Keeping costs a copy, so it is null if no batch repeats.</summary>
    public string? NameIfKept(LoadedSamples batch)
    {
        var inputs = XxHash128.HashToUInt128(MemoryMarshal.AsBytes(batch.Inputs));
        var targets = XxHash128.HashToUInt128(MemoryMarshal.AsBytes(batch.Batch.Targets));
        var name = $"{inputs:x} {targets:x}";
        var isRepeated = name == _last;
        var isKept = isRepeated || _wasLastRepeated;
        _last = name;
        _wasLastRepeated = isRepeated;
        return isKept ? name : null;
    }
}

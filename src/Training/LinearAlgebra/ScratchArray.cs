namespace Starling.Training.LinearAlgebra;

/// <summary>Numbers that are kept from pass to pass, in memory that grows with the batch.</summary>
internal sealed class ScratchArray
{
    private FloatBlock _block;
    private int _length;

    /// <summary>What was last taken.</summary>
    public Span<float> Span => _block.Span[.._length];

    /// <summary>So many numbers, of undefined content.</summary>
    public Span<float> Take(int length)
    {
        if (_block.Length < length)
            _block = FloatBlock.Allocate(length);
        _length = length;
        return Span;
    }

    /// <summary>Uses the first numbers of a block that belongs to someone else, without copying them.</summary>
    public void Borrow(FloatBlock block, int length)
    {
        _block = block;
        _length = length;
    }

    /// <summary>Like <see cref="Take"/>, but returns the address. The memory does not move until a later call needs more.</summary>
    public unsafe float* Pin(int length) => (float*)Unsafe.AsPointer(ref MemoryMarshal.GetReference(Take(length)));
}

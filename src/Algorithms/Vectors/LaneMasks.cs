namespace Starling.Algorithms.Vectors;

/// <summary>Compares many values at once, so that a loop can visit the few that match without a branch for each of the others.</summary>
internal static class LaneMasks
{
    /// <summary>The number of values that one mask covers.</summary>
    public const int Width = 64;

    /// <summary>Returns a mask whose bit i is set if values[i] exists, and is at least the bound after a bitwise AND with filter.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ulong MarkAtLeast(ReadOnlySpan<uint> values, uint filter, uint bound)
    {
        ulong mask = 0;
        if (values.Length < Width)
        {
            for (var i = 0; i < values.Length; i++)
                mask |= (values[i] & filter) >= bound ? 1UL << i : 0;
            return mask;
        }

        for (var i = 0; i < Width; i += Vector512<uint>.Count)
        {
            var lanes = Vector512.LoadUnsafe(in values[0], (nuint)i) & Vector512.Create(filter);
            mask |= Vector512.GreaterThanOrEqual(lanes, Vector512.Create(bound)).ExtractMostSignificantBits() << i;
        }

        return mask;
    }
}

namespace Starling.Server.Placement;

/// <summary>
/// Decides whether an experiment fits in one silo's memory beside those that it has. Together they may hold half of it, and the other half
/// is for the vectors of the training threads, and for states. Small experiments can always use an eighth, also beside large ones.
/// </summary>
/// <param name="limit">The bytes that the silo may use.</param>
internal sealed class MemoryAdmission(long limit)
{
    private long _small;
    private long _large;

    private long SmallReserve => limit / 8;

    /// <summary>Counts an experiment.</summary>
    /// <param name="bytes">Its <see cref="Submission.ResidentBytes"/>.</param>
    public void Add(long bytes)
    {
        if (IsSmall(bytes))
            _small += bytes;
        else
            _large += bytes;
    }

    /// <summary>Returns whether another experiment may be loaded. A single large one may exceed the half.</summary>
    /// <param name="overtakes">Whether an earlier experiment waits for memory. Then only the reserve for small ones is available.</param>
    public bool HasRoom(long bytes, bool overtakes)
    {
        if (IsSmall(bytes) && _small + bytes <= SmallReserve)
            return true;
        if (overtakes)
            return false;
        return _small + _large + bytes <= limit / 2 || (_large == 0 && _small <= SmallReserve);
    }

    private bool IsSmall(long bytes) => bytes <= limit / 16;
}

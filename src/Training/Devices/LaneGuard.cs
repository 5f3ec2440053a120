using System.Diagnostics.CodeAnalysis;

namespace Starling.Training.Devices;

/// <summary>What a client's work has used of its lane. Each value includes those before it.</summary>
internal enum LaneUse
{
    None,
    Gradients,
    Replays,
}

/// <summary>
/// Checks that lanes and replays do not change a result on this GPU. It trains one of the first clients a second time, alone and without
/// replays, and holds back the results of all others until then. If the bits differ, those are computed again in that way, and so is the
/// rest of the run. Thread-safe.
/// </summary>
/// <param name="showNote">Tells the user that the bits have differed.</param>
[SuppressMessage("Design", "CA1001", Justification = "The lock lives as long as the run's threads, and holds only managed events.")]
internal sealed class LaneGuard(Action<string> showNote)
{
    private const string Note =
        "A client gave other bits when this GPU trained it alone, so the run trains one client at a time, without CUDA graphs. "
        + "This is slower.";

    [ThreadStatic]
    private static LaneUse _threadUse;

    // Clients that train hold it as readers, and the repetition as the writer.
    private readonly ReaderWriterLockSlim _gpu = new();
    private volatile LaneUse _checked;
    private volatile bool _staysAlone;
    private volatile bool _isRepeating;

    /// <summary>Whether all work must run in the main lane, and without replays.</summary>
    public bool IsAlone => _staysAlone || _isRepeating;

    /// <summary>What has been found to give the bits of a client that trains alone.</summary>
    public LaneUse Checked => _checked;

    /// <summary>Records what the work on this thread has used.</summary>
    public static void Record(LaneUse use) => _threadUse = use > _threadUse ? use : _threadUse;

    /// <summary>Makes all later work run alone and without replays.</summary>
    public void StayAlone() => _staysAlone = true;

    /// <summary>Returns the result of a client's work, which must be a pure function.</summary>
    /// <param name="work">The work.</param>
    /// <param name="digest">Returns a fingerprint of a result.</param>
    /// <param name="discard">Frees a result that is not used.</param>
    public T Run<T>(Func<T> work, Func<T, byte[]> digest, Action<T> discard)
        where T : class
    {
        if (_checked == LaneUse.Replays || _staysAlone)
            return work();
        var result = RunBesideOthers(work, out var use);
        if (use <= _checked)
            return result!;
        _gpu.EnterWriteLock();
        try
        {
            // Another thread may have made the check meanwhile.
            if (use <= _checked)
                return result ?? Repeat(work);
            var alone = Repeat(work);
            if (!_staysAlone && result is not null && digest(result).SequenceEqual(digest(alone)))
                _checked = use;
            else
                RecordDifference();
            if (result is not null)
                discard(result);
            return alone;
        }
        finally
        {
            _gpu.ExitWriteLock();
        }
    }

    // Returns null if the work has diverged in a way that a repetition must confirm.
    private T? RunBesideOthers<T>(Func<T> work, out LaneUse use)
        where T : class
    {
        _threadUse = LaneUse.None;
        _gpu.EnterReadLock();
        try
        {
            return work();
        }
        catch (DivergedException) when (_threadUse > _checked)
        {
            return null;
        }
        finally
        {
            use = _threadUse;
            _gpu.ExitReadLock();
        }
    }

    // The first attempt has been counted and logged.
    private T Repeat<T>(Func<T> work)
    {
        using var unlogged = new MetricLog().Collect();
        var counted = GradientCounter.Total;
        _isRepeating = true;
        try
        {
            return work();
        }
        finally
        {
            _isRepeating = false;
            GradientCounter.Add(counted - GradientCounter.Total);
        }
    }

    private void RecordDifference()
    {
        StayAlone();
        showNote(Note);
    }
}

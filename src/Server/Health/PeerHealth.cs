namespace Starling.Server.Health;

/// <summary>What Orleans' probes and its membership table say about another active silo. Not thread-safe.</summary>
internal sealed class PeerHealth(MembershipEntry entry)
{
    /// <summary>Orleans suspects a silo after this many missed probes. It sends the last of them through a third silo.</summary>
    public const int MissedProbes = 3;

    // The longest interval between two probes.
    private const int ProbeSeconds = 3;

    private DateTime _aliveAt = entry.IAmAliveTime;
    private int _missed;
    private int _silence;
    private int _unchanged;
    private bool _hasMissed;

    // Seconds since the first successful indirect probe that no direct one has followed.
    private int? _bypassed;

    public SiloAddress Address => entry.SiloAddress;

    /// <summary>Seconds since its last direct probe or answer. This also grows for a healthy silo that exchanges no probes.</summary>
    public int SilentSeconds => _silence;

    /// <summary>Seconds since a probe passed directly between the two silos. Zero if none has failed since.</summary>
    public int Unreachable => _hasMissed ? _silence : 0;

    /// <summary>Whether it is alive behind a broken link: it writes to the table, and a third silo has reached it instead.</summary>
    public bool IsBypassed => _bypassed >= ProbeSeconds && _unchanged <= ProbeSeconds;

    /// <summary>Seconds in which it responded and this silo reached the database, but its IAmAlive time did not change.</summary>
    public int WithoutDatabase { get; private set; }

    public void Record(ProbeEvent probe)
    {
        if (probe == ProbeEvent.Missed)
            (_missed, _hasMissed) = (_missed + 1, true);
        else if (probe == ProbeEvent.Answered && _missed >= MissedProbes - 1)
            _bypassed ??= 0;
        else
            (_silence, _hasMissed, _bypassed) = (0, false, null);
        if (probe == ProbeEvent.Answered)
            _missed = 0;
    }

    /// <summary>Records that a second has passed.</summary>
    public void Tick() => (_silence, _bypassed) = (_silence + 1, _bypassed + 1);

    /// <summary>Records the silo's entry, at most once per second. Times are compared only for equality, so clocks may differ.</summary>
    public void Observe(MembershipEntry current)
    {
        if (current.IAmAliveTime != _aliveAt)
        {
            _aliveAt = current.IAmAliveTime;
            ResetHeartbeat();
            return;
        }

        _unchanged++;
        if (_silence <= ProbeSeconds)
            WithoutDatabase++;
    }

    public void ResetHeartbeat() => (_unchanged, WithoutDatabase) = (0, 0);
}

/// <summary>What happened to one of Orleans' liveness probes.</summary>
internal enum ProbeEvent
{
    /// <summary>The other silo answered a probe of this one, directly or through a third silo.</summary>
    Answered,

    /// <summary>The other silo did not answer in time.</summary>
    Missed,

    /// <summary>A probe of the other silo arrived here.</summary>
    Received,
}

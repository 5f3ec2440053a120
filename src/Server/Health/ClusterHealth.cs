namespace Starling.Server.Health;

/// <summary>
/// Interprets Orleans' probes and membership table. Orleans removes a silo that no other can reach, but not one that has lost only the
/// database or one link; this class finds those. Thread-safe. Outside a cluster, it never reports a fault.
/// </summary>
/// <remarks>Seconds are counted in calls of <see cref="Tick"/>, so time in which this process does not run counts against nobody.</remarks>
internal sealed class ClusterHealth(SiloAddress self)
{
    private const int OutageSeconds = 3;
    private const int ReportSeconds = 5;
    private const int RemovalSeconds = 10;
    private const int RememberSeconds = 300;

    private readonly Lock _gate = new();
    private readonly Dictionary<SiloAddress, PeerHealth> _peers = [];
    private readonly Dictionary<IPEndPoint, (string Text, long Second)> _departed = [];
    private SiloAddress[] _predecessors = [];
    private long _second;
    private long _read;
    private long _probed;

    /// <summary>The current faults.</summary>
    public IReadOnlyList<SiloFault> Faults => Locked(() => FindFaults().OrderBy(fault => fault.Text, StringComparer.Ordinal).ToArray());

    /// <summary>The current faults, and recently removed silos that have not rejoined, as sentences. It may be empty.</summary>
    public string Text => Locked(() => string.Join(
        ' ', Faults.Select(fault => fault.Text).Concat(_departed.Values.Select(note => note.Text).Order(StringComparer.Ordinal))));

    /// <summary>Whether this silo has not reached the database for several seconds.</summary>
    public bool LacksDatabase => Locked(() => _second - _read >= ReportSeconds);

    /// <summary>Whether there are other silos, and this one reaches none of them.</summary>
    /// <remarks>Orleans probes at most ten peers, so the others never miss a probe.</remarks>
    public bool IsIsolated => Locked(() =>
        _peers.Values.Any(peer => peer.Unreachable >= ReportSeconds) && _peers.Values.All(peer => peer.SilentSeconds >= ReportSeconds));

    /// <summary>
    /// Whether the others have probably carried on without this silo, which cannot read that in the table. They stop probing a silo once it
    /// is declared dead, but not while the database is down for all.
    /// </summary>
    public bool IsCutOff => Locked(() => LacksDatabase && _peers.Count > 0 && _second - _probed >= ReportSeconds);

    /// <summary>
    /// The silos to declare dead: those that have lost the database while this one has it, and those behind a broken link. Both ends of a
    /// link see the same, so only the one that started earlier acts. This silo's predecessors on its port are always among them, because
    /// Orleans does not repeat its own request if it loses a race for the table.
    /// </summary>
    public IReadOnlyList<SiloAddress> ToRemove => Locked(() => _peers.Values
        .Where(peer => peer.WithoutDatabase >= RemovalSeconds
            || (peer is { Unreachable: >= RemovalSeconds, IsBypassed: true } && _peers.Count > 1 && self.CompareTo(peer.Address) < 0))
        .Select(peer => peer.Address).Concat(_predecessors).ToArray());

    public void Record(SiloAddress silo, ProbeEvent probe)
    {
        lock (_gate)
        {
            _peers.GetValueOrDefault(silo)?.Record(probe);
            if (probe == ProbeEvent.Received)
                _probed = _second;
        }
    }

    /// <summary>Records that a second has passed.</summary>
    /// <param name="table">The membership table, or null if this silo could not write and read it in this second.</param>
    public void Tick(IReadOnlyList<MembershipEntry>? table)
    {
        lock (_gate)
        {
            _second++;
            foreach (var peer in _peers.Values)
            {
                peer.Tick();

                // The others may have lost the database as well, so they get the full time once it is back.
                if (_second - _read > OutageSeconds)
                    peer.ResetHeartbeat();
            }

            if (table is not null)
                Observe(table);
        }
    }

    private void Observe(IReadOnlyList<MembershipEntry> table)
    {
        _read = _second;
        var others = table.Where(entry => entry.Status == SiloStatus.Active && !entry.SiloAddress.Equals(self)).ToArray();
        _predecessors = [.. others.Select(entry => entry.SiloAddress).Where(self.IsSuccessorOf)];
        var active = others.ExceptBy(_predecessors, entry => entry.SiloAddress).ToDictionary(entry => entry.SiloAddress);
        foreach (var (silo, peer) in _peers.Where(peer => !active.ContainsKey(peer.Key)).ToArray())
        {
            _peers.Remove(silo);
            if (table.FirstOrDefault(entry => entry.SiloAddress.Equals(silo)) is { } entry && Describe(entry, peer) is { } text)
                _departed[silo.Endpoint] = (text, _second);
        }

        foreach (var (silo, entry) in active)
        {
            _departed.Remove(silo.Endpoint);
            if (!_peers.TryAdd(silo, new(entry)))
                _peers[silo].Observe(entry);
        }

        foreach (var (endpoint, _) in _departed.Where(note => _second - note.Value.Second > RememberSeconds).ToArray())
            _departed.Remove(endpoint);
    }

    // Null for a silo that was shut down, which casts the last vote against itself.
    private static string? Describe(MembershipEntry entry, PeerHealth peer)
    {
        var silo = entry.SiloAddress;
        if (entry.Status != SiloStatus.Dead || entry.SuspectTimes is not [.., { Item1: var voter }] votes || voter.Equals(silo))
            return null;
        var isLink = votes.Count == 1 && !voter.Endpoint.Equals(silo.Endpoint) && (peer.IsBypassed || peer.Unreachable == 0);
        var reason = peer.WithoutDatabase >= ReportSeconds ? "it could not reach the database"
            : isLink ? $"silo {voter.Endpoint} could not reach it"
            : "it stopped responding";
        return $"Silo {silo.Endpoint} was declared dead because {reason}.";
    }

    private IEnumerable<SiloFault> FindFaults()
    {
        if (LacksDatabase)
            yield return new($"{self.Endpoint}", SiloFault.Database);
        foreach (var (silo, peer) in _peers)
        {
            if (peer.Unreachable >= ReportSeconds)
                yield return new($"{self.Endpoint}", $"{silo.Endpoint}");
            else if (peer.WithoutDatabase >= ReportSeconds)
                yield return new($"{silo.Endpoint}", SiloFault.Database);
        }
    }

    private T Locked<T>(Func<T> read)
    {
        lock (_gate)
            return read();
    }
}

/// <summary>A silo gets no response from something.</summary>
/// <param name="Silo">The silo's address and port.</param>
/// <param name="Target">Those of another silo, or <see cref="Database"/>.</param>
internal sealed record SiloFault(string Silo, string Target)
{
    public const string Database = "database";

    public string Text => $"Silo {Silo} cannot reach {(Target == Database ? "the database" : $"silo {Target}")}.";
}

namespace Starling.Timing.Schedules;

/// <summary>The clients that wait for work, and which of them are there.</summary>
internal sealed class IdleClients
{
    private readonly Availability _availability;
    private readonly RankedSet _present;

    // Of waiting clients: when their presence changes. An entry is out of date where the client's own number differs.
    private readonly PriorityQueue<int, (long Time, int Client)> _comings = new();
    private readonly PriorityQueue<int, (long Time, int Client)> _goings = new();
    private readonly long[] _changes;

    // The change for which each client has an entry already.
    private readonly long[] _entered;
    private readonly bool[] _waits;

    /// <param name="availability">When clients are there.</param>
    /// <param name="clients">Number of clients N; all wait at the start.</param>
    public IdleClients(Availability availability, int clients)
    {
        (_availability, _present) = (availability, new RankedSet(clients));
        (_changes, _entered, _waits) = (new long[clients], new long[clients], new bool[clients]);
        for (var client = 0; client < clients; client++)
            Add(client, 0);
    }

    /// <summary>A client begins to wait.</summary>
    public void Add(int client, long now)
    {
        _waits[client] = true;
        Place(client, now);
    }

    /// <summary>A client has work.</summary>
    public void Remove(int client)
    {
        _waits[client] = false;
        if (_present.Contains(client))
            _present.Remove(client);
    }

    /// <summary>How many are there.</summary>
    public int CountAt(long now)
    {
        Resume(now);
        return _present.Count;
    }

    /// <summary>Those that are there, ascending.</summary>
    public int[] PresentAt(long now)
    {
        Resume(now);
        return _present.ToArray();
    }

    /// <summary>The one that is there and has so many before it.</summary>
    public int At(int rank) => _present.At(rank);

    /// <summary>When the next one comes; null for never.</summary>
    public long? NextComing(long now)
    {
        Resume(now);
        while (_comings.TryPeek(out var client, out var coming))
        {
            if (IsCurrent(client, coming.Time))
                return coming.Time;
            _comings.Dequeue();
            _entered[client] = _entered[client] == coming.Time ? 0 : _entered[client];
        }

        return null;
    }

    /// <summary>Clients that wait, ascending.</summary>
    public int[] Waiting() => [.. Enumerable.Range(0, _waits.Length).Where(client => _waits[client])];

    private void Resume(long now)
    {
        Resume(now, _comings);
        Resume(now, _goings);
    }

    private void Resume(long now, PriorityQueue<int, (long Time, int Client)> changes)
    {
        while (changes.TryPeek(out var client, out var change) && change.Time <= now)
        {
            changes.Dequeue();
            _entered[client] = _entered[client] == change.Time ? 0 : _entered[client];
            if (IsCurrent(client, change.Time))
                Place(client, now);
        }
    }

    private bool IsCurrent(int client, long change) => _waits[client] && _changes[client] == change;

    private void Place(int client, long now)
    {
        var (isThere, until) = _availability.At(client, now);
        if (isThere != _present.Contains(client))
        {
            if (isThere)
                _present.Add(client);
            else
                _present.Remove(client);
        }

        _changes[client] = until;
        if (until == long.MaxValue || _entered[client] == until)
            return;
        _entered[client] = until;
        (isThere ? _goings : _comings).Enqueue(client, (until, client));
    }
}

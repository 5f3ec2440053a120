namespace Starling.Timing.Schedules;

/// <summary>An event among nodes that do not wait for each other.</summary>
/// <param name="Time">Nanoseconds since the start.</param>
/// <param name="Node">Whose event it is.</param>
/// <param name="Partner">The neighbour with which it exchanges models, before it steps; null: none.</param>
/// <param name="Step">The number of the step that it makes, 1 for its first one; 0: it makes none.</param>
internal readonly record struct Exchange(long Time, int Node, int? Partner, int Step);

/// <summary>
/// Who steps and who exchanges when, where nodes have neither rounds nor a server: a function of the seed. Where <see cref="Times"/> do not
/// say how long nodes take, each has a Poisson clock that ticks once a second in the mean.
/// </summary>
/// <param name="neighbours">The neighbours of each node, ascending; at least one.</param>
/// <param name="key">Random address of the experiment.</param>
/// <param name="eventsPerRound">Events that a round consists of, at least 1.</param>
internal sealed class ExchangeSchedule(int[][] neighbours, RandomKey key, int eventsPerRound)
{
    private readonly int[] _steps = new int[neighbours.Length];
    private readonly (int A, int B)[] _edges =
        [.. neighbours.SelectMany((others, a) => others.Where(b => b > a).Select(b => (a, b)))];
    private readonly PriorityQueue<int, (long Time, int Node)> _next = new();
    private Exchange[] _events = [];
    private int _round, _count;
    private long _now;

    /// <summary>How long work and messages take; null: nodes have Poisson clocks.</summary>
    public ClientTimes? Times { get; init; }

    /// <summary>Exchanges per second, where they are events of their own on a Poisson clock; null: one is part of every step.</summary>
    public double? ExchangeRate { get; init; }

    /// <summary>Bytes of a node's message to the other.</summary>
    public long MessageBytes { get; init; }

    /// <summary>The events of a round, by time. Rounds that are asked for in their order cost least.</summary>
    /// <param name="round">Round, 1-based.</param>
    /// <exception cref="StarlingException">292 years have passed.</exception>
    public IReadOnlyList<Exchange> EventsOf(int round) => Nanoseconds.Guard(() =>
    {
        if (round < _round)
            Restart();
        for (; _round < round; _round++)
        {
            _events = new Exchange[eventsPerRound];
            for (var i = 0; i < _events.Length; i++)
                _events[i] = Times is null ? OnPoissonClocks() : OnDevices(Times);
        }

        return _events;
    });

    private void Restart()
    {
        Array.Clear(_steps);
        _next.Clear();
        (_round, _count, _now) = (0, 0, 0);
    }

    private Exchange OnPoissonClocks()
    {
        var random = key.AtRound(checked(++_count)).Stream(Purpose.Exchange);
        var (u0, u1, u2) = (random.NextDouble(), random.NextDouble(), random.NextDouble());
        var (n, rate) = (neighbours.Length, neighbours.Length + (ExchangeRate ?? 0));
        _now = checked(_now + Math.Max(1, Nanoseconds.Round(-PortableMath.Log(1 - u0) / rate * Nanoseconds.PerSecond)));
        if (ExchangeRate is null)
        {
            var node = (int)(u1 * n);
            return new(_now, node, NeighbourOf(node, u2), ++_steps[node]);
        }

        if (u1 * rate < n)
            return new(_now, (int)(u2 * n), null, ++_steps[(int)(u2 * n)]);
        var (a, b) = _edges[(int)(u2 * _edges.Length)];
        return new(_now, a, b, 0);
    }

    private Exchange OnDevices(ClientTimes times)
    {
        if (_next.Count == 0)
        {
            for (var node = 0; node < _steps.Length; node++)
                _next.Enqueue(node, (EndOfStep(times, node, 0), node));
        }

        _next.TryPeek(out var first, out var when);
        var partner = PartnerOf(first, ++_steps[first]);
        _next.DequeueEnqueue(first, (EndOfStep(times, first, when.Time), first));
        return new(when.Time, first, partner, _steps[first]);
    }

    // b_k = max(b_{k−1} + work + max(T(i→j), T(j→i)), b_{k−1} + 1): the other node neither waits nor is interrupted.
    private long EndOfStep(ClientTimes times, int node, long begin)
    {
        var step = _steps[node] + 1;
        var partner = PartnerOf(node, step);
        var messages = Math.Max(Message(node, partner), Message(partner, node));
        return checked(begin + Math.Max(1, times.OfWork(node, step - 1) + messages));

        long Message(int from, int to)
        {
            var (rate, latency) = times.OfEdge(from, to, step - 1);
            return latency + Nanoseconds.OfTransfer(MessageBytes, rate);
        }
    }

    private int PartnerOf(int node, int step) => NeighbourOf(node, key.AtRound(step).ForClient(node).Stream(Purpose.Exchange).NextDouble());

    private int NeighbourOf(int node, double u) => neighbours[node][(int)(u * neighbours[node].Length)];
}

/// <summary>The nodes that have an event in a round.</summary>
/// <param name="schedule">Their schedule, which nobody else asks.</param>
internal sealed class ExchangeParticipation(ExchangeSchedule schedule) : IParticipation
{
    private readonly Lock _gate = new();
    private readonly List<int[]> _rounds = [];

    /// <inheritdoc/>
    public int[] Participants(int round)
    {
        lock (_gate)
        {
            while (_rounds.Count < round)
                _rounds.Add(NodesOf(schedule.EventsOf(_rounds.Count + 1)));
            return _rounds[round - 1];
        }
    }

    /// <inheritdoc/>
    public double Probability(int client) => double.NaN;

    /// <summary>The nodes of events, ascending.</summary>
    public static int[] NodesOf(IEnumerable<Exchange> events) =>
        [.. events.SelectMany(e => e.Partner is { } partner ? (int[])[e.Node, partner] : [e.Node]).Distinct().Order()];
}

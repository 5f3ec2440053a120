namespace Starling.Timing.Schedules;

/// <summary>
/// Rounds without a server that end with an all-reduce: every client works, then takes part in its steps, and waits in each for its own
/// message and for the one to it.
/// </summary>
/// <param name="times">How long work and messages take.</param>
/// <param name="pattern">The messages.</param>
/// <param name="sites">Where the clients are; null: all in one place.</param>
/// <exception cref="InputException">The network has no link that the pattern needs.</exception>
internal sealed class AllReduceSchedule(ClientTimes times, AllReduce pattern, Site[]? sites = null) : ISchedule
{
    private readonly long[] _now = new long[pattern.Checked(times).Clients];
    private readonly long[] _work = new long[times.Clients];
    private readonly long[] _exchange = new long[times.Clients];
    private readonly SiteLines? _lines = sites is null ? null : new(sites);
    private int _version;
    private bool _isOpen;

    public long? Now => _now.Max();

    public IReadOnlyList<ClientTime> Totals => [.. _work.Select((work, i) => new ClientTime(0, work, _exchange[i], 0, 0))];

    private AllReduce Current => pattern.At(_version + 1);

    public Aggregation? Next(IScheduledWork work)
    {
        var clients = Enumerable.Range(0, _now.Length).ToArray();
        if (!_isOpen)
            Open(clients, work);
        var lengths = new long[clients.Length];
        foreach (var client in clients)
        {
            if (work.Length(client, _version) is not { } length)
                return null;
            lengths[client] = length;
        }

        _isOpen = false;
        return Nanoseconds.Guard(() => Close(clients, lengths));
    }

    public void Save(BinaryWriter to)
    {
        to.Write(_version);
        foreach (var number in _now.Concat(_work).Concat(_exchange))
            to.Write(number);
        _lines?.Save(to);
    }

    public void Load(BinaryReader from, IScheduledWork work)
    {
        _version = from.ReadInt32();
        foreach (var numbers in (long[][])[_now, _work, _exchange])
        {
            for (var client = 0; client < numbers.Length; client++)
                numbers[client] = from.ReadInt64();
        }

        _lines?.Load(from);
    }

    private void Open(int[] clients, IScheduledWork work)
    {
        _isOpen = true;
        work.Open(_version, clients);
        foreach (var client in clients)
        {
            work.Send(client, _version);
            work.Begin(client, _version, _now[client] + times.OfWork(client, _version));
        }
    }

    private Aggregation Close(int[] clients, long[] lengths)
    {
        var (before, begun) = (_now.Max(), (long[])_now.Clone());
        var work = Array.ConvertAll(clients, client => times.OfWork(client, _version));
        var ready = Array.ConvertAll(clients, client => checked(begun[client] + times.OfEarlyWork(client, _version)));

        // In a ring, a client uses the same link in every step.
        var links = new (int? To, (long? Rate, long Latency) Edge)[Current.Root is null ? clients.Length : 0];
        ready = Current.Root is { } root ? Through(root, ready, lengths[root])
            : _lines is null ? StepByStep(ready, Send)
            : OverLines(ready, Send);
        foreach (var client in clients)
        {
            var worked = checked(begun[client] + work[client]);
            _now[client] = Math.Max(ready[client], worked);
            _work[client] += work[client];
            _exchange[client] += _now[client] - worked;
        }

        var latest = Array.IndexOf(_now, _now.Max());
        var busy = work.Aggregate((Int128)0, (sum, time) => sum + time);
        var version = _version++;
        return new(
            version,
            Array.ConvertAll(clients, client => new Arrival(
                client, version, begun[client], begun[client], begun[client] + work[client], _now[client], lengths[client])))
        {
            Time = _now[latest],
            CriticalClient = latest,
            Late = 0,
            Lost = 0,
            WastedDown = 0,
            WastedUp = 0,
            IdleShare = IdleTime.ComputeShare(clients.Length, _now[latest] - before, busy, work.Max()),
        };

        Sent Send(int step, int from)
        {
            var (to, bytes) = Current.Message(step, from, lengths);
            if (links[from].To != to)
                links[from] = (to, times.OfEdge(from, to, _version));
            var (rate, latency) = links[from].Edge;
            return new(to, bytes, Nanoseconds.OfTransfer(bytes, rate), latency);
        }
    }

    // When each client has the sum that the root has formed.
    private long[] Through(int root, long[] ready, long length)
    {
        var summed = OverLinkOf(root, ready, length, client => times.OfEdge(client, root, _version)).Max();
        return OverLinkOf(root, Array.ConvertAll(ready, _ => summed), length, client => times.OfEdge(root, client, _version));
    }

    // One direction of the root's link, as a server's: as fast as its fastest edge, one message after another, the root's own among them.
    private static long[] OverLinkOf(int root, long[] ready, long length, Func<int, (long? Rate, long Latency)> edgeOf)
    {
        var clients = Enumerable.Range(0, ready.Length).ToArray();
        var edges = Array.ConvertAll(clients, client => client == root ? default : edgeOf(client));
        var (link, there) = (new QueuedLink(edges.Max(edge => edge.Rate)!.Value), new long[ready.Length]);
        foreach (var client in clients.OrderBy(client => ready[client]))
            there[client] = link.Begin(ready[client], client, length, edges[client].Rate).End!.Value + edges[client].Latency;
        return there;
    }

    // When each client has taken part in all steps.
    private long[] StepByStep(long[] ready, Func<int, int, Sent> send)
    {
        for (var step = 0; step < Current.Steps; step++)
        {
            var next = new long[ready.Length];
            for (var from = 0; from < ready.Length; from++)
            {
                var message = send(step, from);
                var left = checked(ready[from] + message.Time);
                (next[from], next[message.To]) = (Math.Max(next[from], left), Math.Max(next[message.To], checked(left + message.Latency)));
            }

            ready = next;
        }

        return ready;
    }

    // The same where messages wait for each other's lines: by ascending instant, step and sender.
    private long[] OverLines(long[] ready, Func<int, int, Sent> send)
    {
        var (steps, clients) = (Current.Steps, ready.Length);
        var (begins, known) = (new long[steps + 1, clients], new int[steps + 1, clients]);
        var queue = new PriorityQueue<(int Step, int From), (long, int, int)>();
        for (var client = 0; client < clients; client++)
            Begin(0, client, ready[client]);
        while (queue.TryDequeue(out var next, out _))
        {
            var (step, from) = next;
            var message = send(step, from);
            var (left, further) = _lines!.Send(from, message.To, begins[step, from], message.Bytes, message.Time);
            Know(step + 1, from, left);
            Know(step + 1, message.To, checked(left + message.Latency + further));
        }

        return [.. Enumerable.Range(0, clients).Select(client => begins[steps, client])];

        // A client goes on with its own message sent and the other one there.
        void Know(int step, int client, long time)
        {
            begins[step, client] = Math.Max(begins[step, client], time);
            if (++known[step, client] == 2)
                Begin(step, client, begins[step, client]);
        }

        void Begin(int step, int client, long time)
        {
            begins[step, client] = time;
            if (step < steps)
                queue.Enqueue((step, client), (time, step, client));
        }
    }

    // A message, what it takes over the clients' own links, and its latency.
    private readonly record struct Sent(int To, long Bytes, long Time, long Latency);
}

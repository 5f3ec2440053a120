namespace Starling.Timing.Schedules;

/// <summary>
/// The three exchanges of a secure sum on the clock. All clients that are left get their orders at once, over their own links and the
/// server's; an exchange lasts until the last answer, and at least its patience where somebody is silent. Masks take no time.
/// </summary>
/// <param name="rules">Links, latencies, and when clients are there.</param>
/// <param name="rounds">Who falls silent by chance, and how few are too few.</param>
/// <param name="patience">Nanoseconds that an exchange waits for a silent client.</param>
internal sealed class SecurePhases(DispatchRules rules, SecureRounds rounds, long patience)
{
    /// <summary>With fewer clients no round begins.</summary>
    public int Least => rounds.Least;

    /// <summary>The exchanges with a patience in seconds.</summary>
    /// <exception cref="InputException">A client cannot answer within it.</exception>
    public static SecurePhases From(DispatchRules rules, SecureRounds rounds, double seconds)
    {
        var (patience, latency) = (Nanoseconds.FromSeconds(seconds), rules.Times.Network?.Latency.Max() ?? 0);
        return 2 * latency <= patience ? new(rules, rounds, patience) : throw new InputException(string.Create(
            CultureInfo.InvariantCulture,
            $"secure_aggregation.phase_seconds: {seconds} s is shorter than a round trip of up to {2 * latency / 1e9} s; increase it."));
    }

    /// <summary>Runs the exchanges of a round.</summary>
    /// <param name="version">The version of the model that the clients have worked on.</param>
    /// <param name="clients">Whose keys are there, ascending.</param>
    /// <param name="now">Nanoseconds since the start; nothing else is on the links.</param>
    public TimedAggregation Run(int version, int[] clients, long now)
    {
        var sum = new TimedAggregation(rounds.Begin(version + 1, clients)) { End = now };
        while (sum.Course.Next is { } exchange)
            Exchange(sum, version, exchange);
        return sum;
    }

    private void Exchange(TimedAggregation sum, int version, SecureExchange exchange)
    {
        var (course, start, network) = (sum.Course, sum.End, rules.Times.Network);
        int[] asked = [.. Enumerable.Range(0, course.Clients.Length).Where(course.IsAsked)];
        var latencies = Array.ConvertAll(course.Clients, client => rules.Times.OfLatency(client, version, (int)exchange));
        var ordered = Carry(rules.Down, [.. asked.Select(place => MessageOf(place, start, course.BytesOf(place).Order, network?.Down))]);
        var received = asked.ToDictionary(place => place, place => ordered[place] + latencies[place].Down);
        int[] answering = [.. asked.Where(place =>
            !rounds.DropsOut(version + 1, exchange, course.Clients[place]) && Stays(course.Clients[place], start, received[place]))];
        var sent = Carry(
            rules.Up, [.. answering.Select(place => MessageOf(place, received[place], course.BytesOf(place).Reply, network?.Up))]);
        var silent = new HashSet<int>();
        foreach (var place in asked)
        {
            var arrived = sent.TryGetValue(place, out var end) ? end + latencies[place].Up : received[place];
            var (down, up) = sum.Times[place];
            sum.Times[place] = (down + received[place] - start, up + arrived - received[place]);
            sum.Arrived[place] = exchange == SecureExchange.Mask ? arrived : sum.Arrived[place];
            sum.End = Math.Max(sum.End, arrived);
            if (!sent.ContainsKey(place) || !Stays(course.Clients[place], start, arrived))
                silent.Add(course.Clients[place]);
        }

        sum.End = Math.Max(sum.End, silent.Count > 0 ? start + patience : 0);
        sum.Silent.UnionWith(silent);
        course.Pass(silent.Contains);

        Message MessageOf(int place, long begin, long bytes, IReadOnlyList<long>? rates) =>
            new(place, begin, bytes, rates?[course.Clients[place]]);
    }

    private bool Stays(int client, long from, long until) => rules.Availability.At(client, from) is (true, var leaves) && leaves >= until;

    // When each message is through, by place.
    private static Dictionary<int, long> Carry(ServerLink link, Message[] messages)
    {
        var ends = new Dictionary<int, long>();
        foreach (var message in messages.OrderBy(message => message.Begin))
        {
            EndUntil(message.Begin);
            if (link.Begin(message.Begin, message.Place, message.Bytes, message.Rate).End is { } end)
                ends[message.Place] = end;
        }

        EndUntil(long.MaxValue - 1);
        return ends;

        void EndUntil(long time)
        {
            while (link.NextEnd is var next && next <= time)
            {
                foreach (var place in link.End())
                    ends[place] = next;
            }
        }
    }

    private readonly record struct Message(int Place, long Begin, long Bytes, long? Rate);
}

/// <summary>A secure sum with its times, in nanoseconds. Arrays go by the places of its clients.</summary>
internal sealed class TimedAggregation(SecureSimulation course)
{
    /// <summary>Who answered, and the bytes.</summary>
    public SecureSimulation Course => course;

    /// <summary>When the last exchange so far ended.</summary>
    public long End { get; set; }

    /// <summary>How long orders and replies were on their way.</summary>
    public (long Down, long Up)[] Times { get; } = new (long, long)[course.Clients.Length];

    /// <summary>When the masked update was there.</summary>
    public long[] Arrived { get; } = new long[course.Clients.Length];

    /// <summary>The clients that fell silent.</summary>
    public HashSet<int> Silent { get; } = [];
}

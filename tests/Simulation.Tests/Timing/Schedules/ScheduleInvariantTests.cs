namespace Starling.Simulation.Tests.Timing.Schedules;

/// <summary>Random schedules, clients, links, absences and losses: what must hold whatever they are.</summary>
public sealed class ScheduleInvariantTests
{
    private const int Rounds = 25;

    private static readonly string[] _kinds = ["rounds", "asynchronous", "buffered", "periodic"];

    public static TheoryData<int> Seeds => [.. Enumerable.Range(0, 40)];

    [Slow]
    [Theory]
    [MemberData(nameof(Seeds))]
    public void Events_ArePossible_AndGoOnAfterAStop(int seed)
    {
        for (var i = 0; i < 25; i++)
        {
            var task = Draw(new RandomKey((ulong)((seed * 25) + i)).Stream(Purpose.Synthetic), out var kind, out var options);
            var (whole, messages) = (new List<Aggregation>(), new Messages());
            var schedule = kind.Create(options, task);
            try
            {
                for (var round = 0; round < Rounds; round++)
                {
                    whole.Add(schedule.Next(messages)!);
                    Check(whole, messages, task);
                    if (round == seed % Rounds)
                        schedule = Reloaded(schedule, kind.Create(options, task), messages);
                }
            }
            catch (StarlingException e) when (e.Message.StartsWith("No client is available", StringComparison.Ordinal))
            {
                Assert.False(task.Availability.IsAlways);
            }

            // The same without the stop.
            var (again, other) = (kind.Create(options, task), new Messages());
            Assert.All(whole, aggregation => Assert.Equal(Text(aggregation), Text(again.Next(other)!)));
        }
    }

    private static string Text(Aggregation aggregation) => $"{aggregation with { Updates = [] }} {string.Join(' ', aggregation.Updates)}";

    private static ISchedule Reloaded(ISchedule schedule, ISchedule fresh, Messages messages)
    {
        using var file = new MemoryStream();
        using (var writer = new BinaryWriter(file, System.Text.Encoding.UTF8, leaveOpen: true))
            schedule.Save(writer);
        using var reader = new BinaryReader(new MemoryStream(file.ToArray()));
        fresh.Load(reader, messages);
        Assert.Equal(file.Length, reader.BaseStream.Position);
        return fresh;
    }

    private static void Check(List<Aggregation> all, Messages messages, ScheduleTask task)
    {
        var last = all[^1];
        Assert.Equal(all.Count - 1, last.Version);
        Assert.True(all.Count == 1 || last.Time >= all[^2].Time);
        Assert.Equal(last.Updates.Select(update => update.Client).Distinct().Order(), last.Updates.Select(update => update.Client));
        Assert.All(last.Updates, update =>
        {
            Assert.True(update.Version <= last.Version && messages.Sent.Contains((update.Client, update.Version)));
            Assert.True(update.Dispatched <= update.Trained && update.Trained <= update.Arrived && update.Dispatched < update.Arrived);
            Assert.True(update.Arrived <= last.Time);
        });
        Assert.True(last.IdleShare is null or (>= -1e-9 and <= 1));
        var used = all.SelectMany(aggregation => aggregation.Updates).Select(update => (update.Client, update.Version)).ToArray();
        Assert.Equal(used.Length, used.Distinct().Count());
        Assert.True(messages.Sent.Count <= task.Clients.Clients * all.Count);
    }

    private static ScheduleTask Draw(RandomStream draws, out Kind<ISchedule, ScheduleTask> kind, out OptionValues options)
    {
        var (clients, key) = (1 + draws.NextInt(6), new RandomKey(draws.NextUInt64()));
        var population = new Population(clients, Rounds, key);
        var durations = draws.NextBernoulli(0.3);
        var devices = durations
            ? DeviceTimes.Kinds.Named("durations").Create(new(("seconds", new ValueList<double>(Enumerable.Range(0, clients).Select(_ => draws.NextInt(5) * 0.01)))), population)
            : DeviceTimes.Kinds.Named("log-normal").Create(new(("per_sample", Time(draws, 5)), ("sigma", draws.NextDouble())), population);
        var network = durations || draws.NextBernoulli(0.3) ? null : NetworkTimes.Kinds.Named("constant").Create(
            new(("up", Speed(draws)), ("down", Speed(draws)), ("latency", Time(draws, 3))), new(population, devices, null));
        var task = new ScheduleTask(population, new FullParticipation(clients))
        {
            Times = new(devices, network, key, [.. Enumerable.Range(0, clients).Select(_ => (long)draws.NextInt(8))]) { Jitter = draws.NextInt(2) * 0.3 },
            Availability = draws.NextBernoulli(0.5)
                ? Availability.Kinds.Named("always").Create(OptionValues.None, population)
                : Availability.Kinds.Named("on-off").Create(new(("on", Time(draws, 200)), ("off", Time(draws, 100))), population),
            Pauses = draws.NextBernoulli(0.5),
            DropOut = draws.NextInt(3) * 0.3,
            ServerDown = network is null || draws.NextBernoulli(0.5) ? null : Speed(draws).BitsPerSecond,
            ServerUp = network is null || draws.NextBernoulli(0.5) ? null : Speed(draws).BitsPerSecond,
            SharesLinks = draws.NextBernoulli(0.5),
        };
        kind = ScheduleKinds.All.Named(_kinds[draws.NextInt(_kinds.Length)]);
        options = Options(kind, draws, clients);
        return task;
    }

    private static OptionValues Options(Kind kind, RandomStream draws, int clients) => kind.Name switch
    {
        "rounds" => kind.Values(
            ("wait_for", draws.NextBernoulli(0.3) ? 1 + draws.NextInt(clients) : null),
            ("deadline", draws.NextBernoulli(0.5) ? Time(draws, 80) : null),
            ("late", draws.NextBernoulli(0.5) ? "use" : "discard")),
        "buffered" => kind.Values(("size", 1 + draws.NextInt(clients)), ("refill", draws.NextBernoulli(0.5) ? "arrival" : "aggregation")),
        "periodic" => kind.Values(("every", Time(draws, 50))),
        _ => kind.Values(("concurrency", 1 + draws.NextInt(clients))),
    };

    private static Duration Time(RandomStream draws, int most) => new(1 + (long)(draws.NextDouble() * most * 1_000_000));

    private static BitRate Speed(RandomStream draws) => new(100_000 + draws.NextInt(10_000_000));

    private sealed class Messages : IScheduledWork
    {
        public HashSet<(int Client, int Version)> Sent { get; } = [];

        public void Open(int version, int[] clients) => Assert.Equal(clients.Distinct().Order(), clients);

        public long Send(int client, int version)
        {
            Assert.True(Sent.Add((client, version)));
            return 100 + client;
        }

        public void Restore(int client, int version) => Assert.Contains((client, version), Sent);

        public void Begin(int client, int version, long end) => Assert.Contains((client, version), Sent);

        public long? Length(int client, int version) => 200 + client;

        public void Abandon(int client, int version) => Assert.Contains((client, version), Sent);
    }
}

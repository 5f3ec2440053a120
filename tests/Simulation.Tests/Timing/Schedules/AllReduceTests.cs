namespace Starling.Simulation.Tests.Timing.Schedules;

/// <summary>Worked by hand: four clients, 1,000 numbers, 1 ms for 1,000 bytes, latency 2 ms, all ready after 10 ms.</summary>
public class AllReduceTests
{
    private const string Equal = "8000000,8000000,0.002";

    [Theory]
    [InlineData("ring", "28 28 28 28")]
    [InlineData("halving", "24 24 24 24")]
    [InlineData("star", "32 38 42 46")]
    public void OnEqualLinks_TheClosedFormHolds(string word, string instants) => Check(word, instants, 10, Equal);

    [Theory]
    [InlineData("ring", "35 34 34 36")]
    [InlineData("halving", "30 32 35 37")]
    public void ASlowSender_HoldsUpWhoWaitsForIt(string word, string instants) => Check(word, instants, 10, "2000000,8000000,0.002");

    [Theory]
    [InlineData("ring", "34 36 38 32")]
    [InlineData("halving", "34 32 32 30")]
    public void ALateClient_HoldsUpWhoWaitsForIt(string word, string instants) => Check(word, instants, 20, Equal);

    [Fact]
    public void CompressedUpdates_ArePassedOnAsTheyAre() =>
        Assert.Equal([17.5, 17.5, 17.5, 17.5], Instants("ring", [10, 10, 10, 10], Equal, isCompressed: true, length: 500));

    // Two places, joined by lines of 4 Mbit and 20 ms that their messages share; no latency within.
    [Theory]
    [InlineData("hierarchical", "60 60 60 60")]
    [InlineData("ring", "80 79 80 79")]
    [InlineData("halving", "60 60 60 60")]
    public void MessagesBetweenPlaces_ShareTheirLines(string word, string instants)
    {
        var site = new Site(2, 4_000_000, 4_000_000, 20_000_000);
        var found = Instants(word, [10, 10, 10, 10], Equal.Replace("0.002", "0"), isCompressed: false, length: 4000, [site, site], "8000000,8000000,0");
        Assert.Equal(instants.Split(' ').Select(double.Parse), found);
    }

    // Whatever the number of clients, each number is sent 2(N − 1) times in all.
    [Fact]
    public void AllClientsTogether_SendTheSameBytes_InEveryPattern()
    {
        for (var n = 1; n <= 64; n++)
        {
            Assert.Equal(8L * 1003 * (n - 1), AllReduce.From("ring", n, null, false).BytesOfAll(4 * 1003, n));
            if (int.IsPow2(n))
                Assert.Equal(8L * 1003 * (n - 1), AllReduce.From("halving", n, null, false).BytesOfAll(4 * 1003, n));
        }
    }

    [Fact]
    public void TheClosedForms_HoldForAnyNumberOfClients()
    {
        for (var n = 2; n <= 64; n++)
        {
            var (ready, links) = (new int[n], Enumerable.Repeat(Equal, n).ToArray());
            Assert.All(Instants("ring", ready, links, 1000 * n), end => Assert.Equal(2 * (n - 1) * (1 + 2), end));
            if (int.IsPow2(n))
                Assert.All(Instants("halving", ready, links, 1000 * n), end => Assert.Equal((2 * (n - 1)) + (2 * int.Log2(n) * 2), end));
        }
    }

    // The clock knows lengths alone. Here each client sends so many numbers: on the way there those that it has added most to and still
    // answers for, on the way back the sums that it got last. Client i has the integer 2^i at each place.
    [Theory]
    [InlineData("ring", 5)]
    [InlineData("ring", 8)]
    [InlineData("halving", 8)]
    public void TheMessages_SufficeToSumEachNumberOnceFromEachClient(string word, int n)
    {
        const int Dim = 43;
        var pattern = AllReduce.From(word, n, null, false);
        var vectors = Enumerable.Range(0, n).Select(i => Enumerable.Repeat(1 << i, Dim).ToArray()).ToArray();
        var starts = Enumerable.Range(0, n).Select(i => word == "ring" ? i * Dim / n : 0).ToArray();
        for (var step = 0; step < pattern.Steps; step++)
        {
            var messages = Enumerable.Range(0, n).Select(i => pattern.Message(step, i, [.. Enumerable.Repeat(4L * Dim, n)])).ToArray();
            var (before, begins, isBack) = (Array.ConvertAll(vectors, v => v.ToArray()), starts.ToArray(), step >= pattern.Steps / 2);
            foreach (var (from, (to, bytes)) in messages.Index())
            {
                var start = begins[from] + (word == "halving" && !isBack && from < to ? (int)messages[to].Bytes / 4 : 0);
                for (var place = start; place < start + (bytes / 4); place++)
                    vectors[to][place] = before[from][place] + (isBack ? 0 : before[to][place]);
                starts[to] = word == "halving" && isBack ? Math.Min(start, begins[to]) : start;
            }
        }

        Assert.All(vectors.SelectMany(vector => vector), sum => Assert.Equal((1 << n) - 1, sum));
    }

    [Theory]
    [InlineData("ring")]
    [InlineData("halving")]
    public void MoreBytes_ASlowerLink_OrALaterClient_MakeNobodyEarlier(string word)
    {
        var random = new Random(36);
        for (var trial = 0; trial < 20; trial++)
        {
            var (ready, links, who) = (Ready(random), Links(random), random.Next(8));
            var ends = Instants(word, ready, links, 4000);
            Assert.All(
                [
                    Instants(word, ready, links, 4004),
                    Instants(word, ready, [.. links.Select((link, i) => i == who ? "900000,900000,0.01" : link)], 4000),
                    Instants(word, [.. ready.Select((time, i) => i == who ? time + 7 : time)], links, 4000),
                ],
                later => Assert.All(ends.Zip(later), end => Assert.True(end.Second >= end.First)));
        }
    }

    // A line takes a nanosecond for a message however fast it is, which the next one may have to wait.
    [Theory]
    [InlineData("ring", 4, "ring")]
    [InlineData("halving", 4, "halving")]
    [InlineData("hierarchical", 8, "ring")]
    [InlineData("hierarchical", 1, "ring")]
    public void SitesWhoseLinesHoldNobodyUp_ChangeNothing(string word, int each, string without)
    {
        var random = new Random(each);
        var (ready, links) = (Ready(random), Links(random));
        Site[] sites = [.. Enumerable.Repeat(new Site(each, long.MaxValue, long.MaxValue, 0), 8 / each)];
        Assert.Equal(Instants(without, ready, links, 4012), Instants(word, ready, links, 4012, sites), (a, b) => Math.Abs(a - b) < 1e-5);
    }

    private static int[] Ready(Random random) => [.. Enumerable.Range(0, 8).Select(_ => random.Next(1, 30))];

    private static string[] Links(Random random) =>
        [.. Enumerable.Range(0, 8).Select(_ => $"{random.Next(1, 9)}000000,{random.Next(1, 9)}000000,0.00{random.Next(9)}")];

    private static void Check(string word, string instants, int first, string slow) => Assert.Equal(
        instants.Split(' ').Select(double.Parse), Instants(word, [first, 10, 10, 10], slow, isCompressed: false, length: 4000));

    private static double[] Instants(string word, int[] ready, string linkOfTwo, bool isCompressed, long length, Site[]? sites = null, string others = Equal) =>
        Instants(word, ready, [others, others, linkOfTwo, others], length, sites, isCompressed);

    private static double[] Instants(string word, int[] ready, string[] links, long length, Site[]? sites = null, bool isCompressed = false)
    {
        using var folder = new TempFolder();
        var lines = links.Select((link, client) => $"{client},{ready[client] * 1_000_000},{link}");
        var path = folder.Write("times.csv", $"client,ns_per_sample,up_bps,down_bps,latency_s\n{string.Join('\n', lines)}\n");
        var clients = new Population(ready.Length, 1, new RandomKey(1));
        OptionValues options = new(("path", path), ("format", "csv"));
        var devices = DeviceTimes.Kinds.Named("trace").Create(options, clients);
        var network = NetworkTimes.Kinds.Named("trace").Create(options, new(clients, devices, null));
        var schedule = new AllReduceSchedule(new(devices, network, clients.Key, [.. ready.Select(_ => 1L)]), AllReduce.From(word, ready.Length, sites, isCompressed), sites);
        return [.. schedule.Next(new Work(length))!.Updates.Select(update => update.Arrived / 1e6)];
    }

    private sealed class Work(long length) : IScheduledWork
    {
        public void Open(int version, int[] clients) => Assert.Equal(Enumerable.Range(0, clients.Length), clients);

        public long Send(int client, int version) => 0;

        public void Restore(int client, int version) => Assert.Fail("Nothing was stopped.");

        public void Begin(int client, int version, long end) => Assert.True(end >= 0);

        public long? Length(int client, int version) => length;

        public void Abandon(int client, int version) => Assert.Fail("Everybody takes part.");
    }
}

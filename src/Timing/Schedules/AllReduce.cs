using System.Numerics;
using Starling.Algorithms.Contracts;

namespace Starling.Timing.Schedules;

/// <summary>
/// Whom clients send which parts of their vectors, step by step, until each has the sum of all: in every step a client sends one message
/// and receives one, but for a star.
/// </summary>
/// <param name="Word">Its word in the experiment file.</param>
/// <param name="Steps">Number of steps.</param>
/// <param name="Message">The receiver of a client's message in a step, and its length in bytes; given the step, the client, and the lengths
/// of all clients' vectors.</param>
internal sealed record AllReduce(string Word, int Steps, Func<int, int, long[], (int To, long Bytes)> Message)
{
    private const int BytesOfNumber = sizeof(float);

    /// <summary>The patterns of key <c>network.all_reduce</c>.</summary>
    public static IReadOnlyList<string> Words { get; } = ["ring", "halving", "hierarchical", "star"];

    /// <summary>
    /// The client of a star that gets all vectors in the first step, and in the second sends the sum back the same ways; else null.
    /// </summary>
    public int? Root { get; private init; }

    /// <summary>The pattern that replaces this one after a number of rounds, or null if there is none.</summary>
    public (int AfterRounds, AllReduce Pattern)? Successor { get; init; }

    /// <summary>Returns the pattern of a round, 1-based.</summary>
    public AllReduce At(int round) => Successor is var (after, pattern) && round > after ? pattern : this;

    /// <summary>The pattern of a word.</summary>
    /// <param name="word">One of <see cref="Words"/>.</param>
    /// <param name="clients">Number of clients N.</param>
    /// <param name="sites">Where the clients are; null: all in one place.</param>
    /// <param name="isCompressed">Whether messages are compressed, and so cannot be added on the way.</param>
    /// <param name="root">The client that adds up in a star, 0-based.</param>
    /// <exception cref="InputException">The pattern is not for so many clients.</exception>
    public static AllReduce From(string word, int clients, Site[]? sites, bool isCompressed, int root = 0) => word switch
    {
        "star" => Star(clients, root),
        "halving" => Halving(clients),
        "hierarchical" => Hierarchical(sites),
        _ => isCompressed ? Gathering(clients) : Ring(clients),
    };

    /// <summary>Returns the pattern of an algorithm's own steps, whose lengths are fixed.</summary>
    public static AllReduce From(string name, IReadOnlyList<ExchangeStep> steps) => new(name, steps.Count, (step, i, _) => steps[step](i));

    /// <summary>Bytes that all clients send together in a round, if each client's vector has the same length in bytes.</summary>
    public long BytesOfAll(long length, int clients) => CountBytes([.. Enumerable.Repeat(length, clients)]).Sent.Sum();

    /// <summary>Returns the bytes that each client sends and receives in a round, given the length of each client's vector.</summary>
    public (long[] Sent, long[] Received) CountBytes(long[] lengths)
    {
        var sent = new long[lengths.Length];
        var received = new long[lengths.Length];
        VisitMessages(lengths, (from, to, bytes) =>
        {
            sent[from] += bytes;
            received[to] += bytes;
        });
        return (sent, received);
    }

    /// <summary>The times of clients, if there is a link for every message.</summary>
    /// <exception cref="InputException">The edges are described one by one, and one is missing.</exception>
    public ClientTimes Checked(ClientTimes times)
    {
        if (times.Network?.Edges is not { } edges)
            return times;
        VisitMessages(new long[times.Clients], (from, to, _) =>
        {
            if (from != to && !edges.Has(from, to))
                throw new InputException($"network.path: there is no line for {from} → {to}, which the {Word} pattern needs; add one.");
        });
        return Successor?.Pattern.Checked(times) ?? times;
    }

    private void VisitMessages(long[] lengths, Action<int, int, long> visit)
    {
        for (var step = 0; step < Steps; step++)
        {
            var isFromRoot = Root is not null && step == 1;
            for (var client = 0; client < lengths.Length; client++)
            {
                var (other, bytes) = Message(step, client, lengths);
                visit(isFromRoot ? other : client, isFromRoot ? client : other, bytes);
            }
        }
    }

    private static AllReduce Star(int n, int root) => root < n
        ? new("star", n == 1 ? 0 : 2, (_, i, lengths) => (root, i == root ? 0 : lengths[i])) { Root = n == 1 ? null : root }
        : throw new InputException($"network.root: there is no client {root}; use 0 to {n - 1}.");

    // N − 1 steps after which client i has the sum of part i + 1, and as many that pass the sums on.
    private static AllReduce Ring(int n) => new("ring", 2 * (n - 1), (step, i, lengths) =>
    {
        var part = step < n - 1 ? i - step : i + 1 - (step - (n - 1));
        return ((i + 1) % n, BytesOfNumber * PartOf(lengths[i] / BytesOfNumber, n, part));
    });

    // Numbers of one of n equal parts, which are counted in a circle.
    private static long PartOf(long d, int n, int part)
    {
        var place = (part + (2L * n)) % n;
        return ((place + 1) * d / n) - (place * d / n);
    }

    // Each client passes on what it received, until everybody has everything.
    private static AllReduce Gathering(int n) => new("ring", n - 1, (step, i, lengths) => ((i + 1) % n, lengths[(i - step + n) % n]));

    // Half a ring within each site, a whole one among the clients of equal place in their sites, and the other half.
    private static AllReduce Hierarchical(Site[]? sites)
    {
        if (sites is null || sites.Any(site => site.Clients != sites[0].Clients))
        {
            var sizes = sites?.Select(site => site.Clients).ToArray();
            var with = sizes is null ? "without sites" : $"with {string.Join(", ", sizes[..^1])} and {sizes[^1]} clients";
            throw new InputException($"network.sites: hierarchical needs sites of equal size; {with}, use ring.");
        }

        var (n, s) = (sites[0].Clients, sites.Length);
        var (begin, end) = (n - 1, n - 1 + (2 * (s - 1)));
        return new("hierarchical", end + n - 1, (step, i, lengths) =>
        {
            var ((site, place), d) = (Math.DivRem(i, n), lengths[i] / BytesOfNumber);
            if (step < begin || step >= end)
            {
                var part = step < begin ? PartOf(d, n, place - step) : PartOf(d, n, place + 1 - (step - end));
                return ((site * n) + ((place + 1) % n), BytesOfNumber * part);
            }

            var (own, across) = (PartOf(d, n, place + 1), step - begin);
            var cut = across < s - 1 ? PartOf(own, s, site - across) : PartOf(own, s, site + 1 - (across - (s - 1)));
            return (((site + 1) % s * n) + place, BytesOfNumber * cut);
        });
    }

    // Partners halve the range that they add up, the nearest first, and then exchange the sums on the way back.
    private static AllReduce Halving(int n)
    {
        if (!BitOperations.IsPow2(n))
        {
            throw new InputException(
                $"network.all_reduce: halving needs a power of two (2, 4, 8, …) as the number of clients, not {n}; use ring.");
        }

        var halvings = BitOperations.Log2((uint)n);
        return new("halving", 2 * halvings, (step, i, lengths) =>
        {
            var d = lengths[i] / BytesOfNumber;
            var isBack = step >= halvings;
            var bit = isBack ? (2 * halvings) - 1 - step : step;
            // On the way there a client sends the half that it gives away, on the way back all that it has.
            var (low, high) = RangeOf(isBack ? i : i ^ (1 << bit), bit + 1, d);
            return (i ^ (1 << bit), BytesOfNumber * (high - low));
        });
    }

    // What a client adds up after some halvings: the lower half where its bit is 0.
    private static (long Low, long High) RangeOf(int client, int halvings, long d)
    {
        var (low, high) = (0L, d);
        for (var bit = 0; bit < halvings; bit++)
        {
            var middle = low + ((high - low) / 2);
            (low, high) = ((client >> bit) & 1) == 0 ? (low, middle) : (middle, high);
        }

        return (low, high);
    }
}

using System.Security.Cryptography;
using Starling.Algorithms.Secure.Protocol;

namespace Starling.Algorithms.Tests.Secure.Protocol;

/// <summary>Both ends of a secure sum at one table, with secrets and updates that follow from a seed.</summary>
internal sealed class Table
{
    private readonly Random _random;

    public Table(int clients, int seed = 1, int bits = 32, int neighbours = 150, int elements = 5, int least = 3)
    {
        _random = new(seed);
        Terms = new("test", 1, 1, SHA256.HashData("model"u8), -10, new(1, 1, elements, bits)) { MostNeighbours = neighbours };
        var ids = Enumerable.Range(0, 3 * clients).OrderBy(_ => _random.Next()).Take(clients).ToArray();
        Clients = new(ids.ToDictionary(id => id, id => new SecureClient(Terms, id, least, Draw)));
        Updates = ids.ToDictionary(id => id, _ => Bytes((int)Terms.Layout.Length));
        Roster = new(Terms, [.. ids.Select(id => new KeyEntry(id, Clients[id].Keys))]);
    }

    public SecureTerms Terms { get; }

    public SortedDictionary<int, SecureClient> Clients { get; }

    public Dictionary<int, byte[]> Updates { get; }

    public Roster Roster { get; }

    public int[] Ids => Roster.Clients;

    public void Draw(Span<byte> into)
    {
        _random.NextBytes(into);
        into[0] &= 0x7f;
    }

    public SealedShares Share(params int[] silent) =>
        new(Roster, Arriving(Ids.Except(silent)).ToDictionary(id => id, id => Clients[id].Share(Roster.Order(id))));

    public byte[] Mask(SealedShares shares, int id) => Clients[id].Mask(shares.Order(id), () => [.. Updates[id]]);

    public Dictionary<int, byte[]> Unmask(Unmasking unmasking, params int[] silent) =>
        Arriving(unmasking.Clients.Except(silent)).ToDictionary(id => id, id => Clients[id].Unmask(unmasking.Order(id)));

    /// <summary>The sum, or null where the round is void.</summary>
    public byte[]? Run(int[] atShare, int[] atMask, int[] atUnmask)
    {
        var shares = Share(atShare);
        if (!shares.AreEnough)
            return null;
        var unmasking = new Unmasking(shares, shares.Clients.Except(atMask));
        var sum = Sum(Arriving(unmasking.Clients).Select(id => Mask(shares, id)));
        if (!unmasking.IsPossible)
            return null;
        var replies = Unmask(unmasking, atUnmask);
        if (!unmasking.CanJoin(replies.ContainsKey))
            return null;
        Assert.Empty(unmasking.Unmask(sum, replies));
        return sum;
    }

    /// <summary>The sum without masks, added one integer after the other.</summary>
    public byte[] Plain(IEnumerable<int> ids)
    {
        var (numbers, elements) = (new long[Terms.Layout.Numbers + 1], new int[Terms.Layout.Elements]);
        foreach (var update in ids.Select(id => Terms.Layout.Decode(Updates[id])))
        {
            numbers = [.. numbers.Zip(update.Numbers, (a, b) => a + b)];
            elements = [.. elements.Zip(update.Elements, (a, b) => a + b)];
        }

        return Terms.Layout.Encode(numbers, elements);
    }

    public byte[] Sum(IEnumerable<byte[]> terms)
    {
        var sum = new byte[Terms.Layout.Length];
        foreach (var term in terms)
            Terms.Layout.Add(sum, term);
        return sum;
    }

    private int[] Arriving(IEnumerable<int> ids) => [.. ids.OrderBy(_ => _random.Next())];

    private byte[] Bytes(int length)
    {
        var bytes = new byte[length];
        _random.NextBytes(bytes);
        return bytes;
    }
}

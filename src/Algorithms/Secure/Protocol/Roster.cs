using System.Security.Cryptography;

namespace Starling.Algorithms.Secure.Protocol;

/// <summary>The server's end of a secure sum once the keys are there: who takes part, and who is whose neighbour.</summary>
internal sealed class Roster
{
    private readonly Dictionary<int, (KeyEntry Entry, int Place)> _seats;
    private readonly byte[] _hash;

    /// <param name="ring">Sound keys, none of them doubled, of 3 to 4096 clients, in their order on the ring.</param>
    public Roster(SecureTerms terms, IReadOnlyList<KeyEntry> ring)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(ring.Count, SecureTerms.LeastClients);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(ring.Count, SecureTerms.MostClients);
        (Terms, Ring) = (terms, ring);
        _seats = ring.Index().ToDictionary(seat => seat.Item.Client, seat => (seat.Item, seat.Index));
        Clients = [.. ring.Select(entry => entry.Client).Order()];
        _hash = SHA256.HashData(KeyEntry.Encode(Clients.Select(EntryOf)));
        Session = new(terms, ring.Count, _hash);
    }

    public SecureTerms Terms { get; }

    public IReadOnlyList<KeyEntry> Ring { get; }

    /// <summary>Who gave keys, ascending.</summary>
    public int[] Clients { get; }

    public Session Session { get; }

    /// <summary>Shares t that tell a secret.</summary>
    public int Threshold => Terms.Threshold(Ring.Count);

    /// <summary>Length of a reply to SHARE.</summary>
    public int ReplyLength => SHA256.HashSizeInBytes + (Session.SealedBytes * (Terms.Holders(Ring.Count) - 1));

    /// <summary>Seats the clients by the system's randomness, so that none can choose its neighbours.</summary>
    public static Roster Draw(SecureTerms terms, IReadOnlyList<KeyEntry> entries)
    {
        int[] order = [.. Enumerable.Range(0, entries.Count)];
        SystemSecrets.Shuffle(order);
        return new(terms, Array.ConvertAll(order, i => entries[i]));
    }

    public KeyEntry EntryOf(int client) => _seats[client].Entry;

    /// <summary>A client's neighbours and itself, ascending.</summary>
    public int[] Holders(int client)
    {
        var (n, side) = (Ring.Count, Terms.MostNeighbours / 2);
        return Terms.Holders(n) == n
            ? Clients
            : [.. Enumerable.Range(_seats[client].Place - side + n, (2 * side) + 1).Select(place => Ring[place % n].Client).Order()];
    }

    /// <summary>The order SHARE for a client.</summary>
    public byte[] Order(int client) => ShareRequest.Write(Ring.Count, _hash, Holders(client).Select(EntryOf));
}

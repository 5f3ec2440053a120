using System.Security.Cryptography;

namespace Starling.Algorithms.Secure.Protocol;

/// <summary>The server's end of a secure sum after SHARE: the sealed shares, which it passes on and cannot open.</summary>
internal sealed class SealedShares
{
    private readonly Dictionary<int, int[]> _holders;

    /// <param name="replies">By client: its reply to SHARE, of <see cref="Roster.ReplyLength"/> bytes.</param>
    public SealedShares(Roster roster, IReadOnlyDictionary<int, byte[]> replies)
    {
        (Roster, Replies) = (roster, replies);
        Clients = [.. replies.Keys.Order()];
        _holders = Clients.ToDictionary(client => client, roster.Holders);
    }

    public Roster Roster { get; }

    public IReadOnlyDictionary<int, byte[]> Replies { get; }

    /// <summary>Who gave shares, ascending.</summary>
    public int[] Clients { get; }

    /// <summary>Whether every client has enough neighbours left to mask its update.</summary>
    public bool AreEnough => Clients.Length > 0 && Array.TrueForAll(Clients, client => Givers(client).Length >= Roster.Threshold);

    /// <summary>Of a client's neighbours and itself, those that gave shares, ascending.</summary>
    public int[] Givers(int client) => Array.FindAll(_holders[client], Replies.ContainsKey);

    /// <summary>The hash of a client's seed.</summary>
    public ReadOnlySpan<byte> Commitment(int client) => Replies[client].AsSpan(0, SHA256.HashSizeInBytes);

    /// <summary>The order MASK for a client that gave shares.</summary>
    public byte[] Order(int client)
    {
        using var order = new MemoryStream();
        foreach (var giver in Givers(client).Where(giver => giver != client))
        {
            // The giver sealed nothing for itself.
            var place = Array.BinarySearch(_holders[giver], client) - (client > giver ? 1 : 0);
            order.Write(Session.Words(giver));
            order.Write(Replies[giver].AsSpan(SHA256.HashSizeInBytes + (place * Session.SealedBytes), Session.SealedBytes));
        }

        return order.ToArray();
    }
}

using System.Security.Cryptography;

namespace Starling.Algorithms.Secure.Protocol;

/// <summary>What a client learns from the order SHARE.</summary>
/// <param name="Holders">Its neighbours and itself, ascending.</param>
/// <param name="Own">Its own place among them.</param>
/// <param name="Threshold">Shares t that tell a secret.</param>
/// <param name="IsWhole">Whether the holders are all clients of the sum.</param>
internal sealed record ShareRequest(Session Session, KeyEntry[] Holders, int Own, int Threshold, bool IsWhole)
{
    private const int Head = sizeof(int) + SHA256.HashSizeInBytes;

    /// <summary>n ‖ roster ‖ entries.</summary>
    public static byte[] Write(int clients, byte[] roster, IEnumerable<KeyEntry> holders) =>
        [.. Session.Words(clients), .. roster, .. KeyEntry.Encode(holders)];

    /// <param name="order">Not trusted.</param>
    /// <param name="own">What the client gave.</param>
    /// <param name="least">Clients that it asks for.</param>
    /// <exception cref="RequestRejectedException">The order is not one that a server may give.</exception>
    public static ShareRequest Read(ReadOnlySpan<byte> order, SecureTerms terms, KeyEntry own, int least)
    {
        var clients = order.Length < Head ? 0 : BinaryPrimitives.ReadInt32LittleEndian(order);
        least = Math.Max(least, SecureTerms.LeastClients);
        if (clients < least || clients > SecureTerms.MostClients)
            throw new RequestRejectedException(
                $"the aggregation has {clients} clients, but this client requires {least} to {SecureTerms.MostClients}");
        if (order.Length != Head + (KeyEntry.Bytes * terms.Holders(clients)))
            throw new RequestRejectedException(
                $"a request of {order.Length} bytes has the wrong length for the keys of {terms.Holders(clients)} clients");
        var holders = KeyEntry.Decode(order[Head..]);
        var roster = order[sizeof(int)..Head];
        if (holders[0].Client < 0 || holders.Zip(holders.Skip(1)).Any(pair => pair.First.Client >= pair.Second.Client))
            throw new RequestRejectedException("the server's list of clients has a duplicate or is not in ascending order");
        var place = Array.FindIndex(holders, holder => holder.Client == own.Client);
        if (place < 0 || !holders[place].Keys.AsSpan().SequenceEqual(own.Keys))
            throw new RequestRejectedException("the server's list does not contain the keys that this client sent");
        if (KeyEntry.Doubled(holders).Count > 0)
            throw new RequestRejectedException("the server's list contains a duplicate key");
        var isWhole = holders.Length == clients;
        if (isWhole && !roster.SequenceEqual(SHA256.HashData(order[Head..])))
            throw new RequestRejectedException("the roster does not match the hash of the keys");
        return new(new(terms, clients, roster), holders, place, terms.Threshold(clients), isWhole);
    }
}

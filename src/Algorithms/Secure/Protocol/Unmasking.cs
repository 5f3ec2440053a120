using System.Collections.Concurrent;

namespace Starling.Algorithms.Secure.Protocol;

/// <summary>
/// The server's end of a secure sum after MASK: who is in the sum, and how its masks are taken off. Of each client it asks for and joins
/// one secret, which this one list decides: b if it is in the sum, else s.
/// </summary>
internal sealed class Unmasking
{
    private readonly SealedShares _shares;
    private readonly HashSet<int> _inSum;
    private readonly Dictionary<int, int[]> _givers;

    /// <param name="inSum">Whose masked updates were added up; all gave shares.</param>
    public Unmasking(SealedShares shares, IEnumerable<int> inSum)
    {
        (_shares, _inSum) = (shares, [.. inSum]);
        _givers = shares.Clients.ToDictionary(client => client, shares.Givers);
        Clients = [.. _inSum.Order()];
    }

    /// <summary>Who is in the sum, ascending.</summary>
    public int[] Clients { get; }

    /// <summary>Whether the sum can be unmasked if all in it answer. Where not, nobody may be asked.</summary>
    public bool IsPossible => Clients.Length > 0 && CanJoin(_inSum.Contains);

    private Roster Roster => _shares.Roster;

    // A silent client left a mask only with neighbours who are in the sum.
    private IEnumerable<int> Owners => _shares.Clients.Where(client => Array.Exists(_givers[client], _inSum.Contains));

    /// <summary>The order UNMASK for a client in the sum: its silent neighbours.</summary>
    public byte[] Order(int client) => Session.Words(Array.FindAll(_givers[client], giver => !_inSum.Contains(giver)));

    /// <summary>Length of a client's reply to UNMASK.</summary>
    public int ReplyLength(int client) => Scalar.Bytes * _givers[client].Length;

    /// <summary>Whether the replies of some clients are enough.</summary>
    public bool CanJoin(Func<int, bool> hasAnswered) => Owners.All(owner => _givers[owner].Count(hasAnswered) >= Roster.Threshold);

    /// <summary>Takes the masks off a sum, in place.</summary>
    /// <param name="sum">The masked updates of <see cref="Clients"/>, added up.</param>
    /// <param name="replies">By client in the sum: its reply to UNMASK, of <see cref="ReplyLength"/> bytes; enough of them.</param>
    /// <returns>The clients whose shares do not give their secrets, ascending. If there is one, the sum is as it was.</returns>
    public int[] Unmask(byte[] sum, IReadOnlyDictionary<int, byte[]> replies)
    {
        int[] owners = [.. Owners];
        using var masks = new Masks(owners.Sum(owner => _inSum.Contains(owner) ? 1 : _givers[owner].Length));
        var spoiled = new ConcurrentBag<int>();
        Parallel.ForEach(owners, new() { MaxDegreeOfParallelism = Environment.ProcessorCount }, owner =>
        {
            using var secret = new Secrets(1);
            Shamir.Join(SharesOf(owner, replies), secret[0]);
            if (!(_inSum.Contains(owner) ? TryOwnMask(owner, secret[0], masks) : TryPairMasks(owner, secret[0], masks)))
                spoiled.Add(owner);
        });
        if (spoiled.IsEmpty)
            masks.Apply(sum, Roster.Terms.Layout, Environment.ProcessorCount);
        return [.. spoiled.Order()];
    }

    private (int, ReadOnlyMemory<byte>)[] SharesOf(int owner, IReadOnlyDictionary<int, byte[]> replies) =>
    [
        .. _givers[owner].Where(replies.ContainsKey).Take(Roster.Threshold)
            .Select(holder => (holder, replies[holder].AsMemory(Scalar.Bytes * Array.BinarySearch(_givers[holder], owner), Scalar.Bytes))),
    ];

    private bool TryOwnMask(int owner, ReadOnlySpan<byte> seed, Masks masks)
    {
        if (!_shares.Commitment(owner).SequenceEqual(Roster.Session.Commitment(seed)))
            return false;
        Roster.Session.OwnMask(seed, owner, masks.Next(isNegative: true));
        return true;
    }

    // Each neighbour's mask is undone by the one that the silent client would have added.
    private bool TryPairMasks(int owner, ReadOnlySpan<byte> secret, Masks masks)
    {
        if (!Scalar.IsKey(secret))
            return false;
        using var key = Curve.Private(secret);
        if (!Roster.EntryOf(owner).Mask.SequenceEqual(Curve.PointOf(key)))
            return false;
        foreach (var neighbour in _givers[owner].Where(_inSum.Contains))
        {
            using var other = Curve.Public(Roster.EntryOf(neighbour).Mask)!;
            Roster.Session.PairMask(key, other, (owner, neighbour), masks.Next(isNegative: neighbour < owner));
        }

        return true;
    }
}

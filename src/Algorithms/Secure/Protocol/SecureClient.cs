using System.Security.Cryptography;

namespace Starling.Algorithms.Secure.Protocol;

/// <summary>
/// A client's end of one attempt at a secure sum: SecAgg+ (Bell et al., CCS 2020; Bonawitz et al., CCS 2017), from the bytes of orders to
/// those of replies. Each phase is answered once and in turn; the same order again gets the same bytes. After anything else it forgets its
/// secrets and answers nothing more. Not thread-safe.
/// </summary>
internal sealed class SecureClient : IDisposable
{
    // Two key pairs: s is revealed when the client falls silent, and must open no shares.
    private const int ChannelKey = 0;
    private const int MaskKey = 1;
    private const int Seed = 2;

    private readonly SecureTerms _terms;
    private readonly int _client;
    private readonly int _least;
    private readonly DrawSecret _draw;
    private readonly Secrets _own = new(3);
    private readonly List<(byte[] Order, byte[] Reply)> _answered = [];

    // By holder: the keys of the shares to it and from it; its shares of b and of s.
    private readonly Secrets _shareKeys;
    private readonly Secrets _held;
    private ShareRequest? _roster;

    // Holders whose shares are held, as places in the roster, ascending; the client itself is one.
    private int[] _givers = [];

    /// <param name="client">Client, 0-based.</param>
    /// <param name="least">It refuses where it sees that the sum will have fewer clients; 3 to 151.</param>
    /// <param name="draw">Draws c, s, b, then the coefficients for b, then those for s.</param>
    public SecureClient(SecureTerms terms, int client, int least, DrawSecret draw)
    {
        (_terms, _client, _least, _draw) = (terms, client, least, draw);
        (_shareKeys, _held) = (new(2 * (terms.MostNeighbours + 1)), new(2 * (terms.MostNeighbours + 1)));
        draw(_own[ChannelKey]);
        draw(_own[MaskKey]);
        using var channel = Curve.Private(_own[ChannelKey]);
        using var mask = Curve.Private(_own[MaskKey]);
        Keys = [.. Curve.PointOf(channel), .. Curve.PointOf(mask)];
    }

    public SecureTerms Terms => _terms;

    /// <summary>The reply to the local work: C ‖ S.</summary>
    public byte[] Keys { get; }

    /// <summary>Whether it has forgotten its secrets.</summary>
    public bool IsOver { get; private set; }

    /// <summary>The commitment to b, then a sealed pair of shares for each neighbour.</summary>
    /// <exception cref="RequestRejectedException">The order is not one that a server may give.</exception>
    public byte[] Share(byte[] order) => Answer(SecureExchange.Share, order, () =>
    {
        var roster = _roster = ShareRequest.Read(order, _terms, new(_client, Keys), _least);
        _draw(_own[Seed]);
        using var ofSeed = Shamir.Polynomial(_own[Seed], roster.Threshold, _draw);
        using var ofKey = Shamir.Polynomial(_own[MaskKey], roster.Threshold, _draw);
        using var channel = Curve.Private(_own[ChannelKey]);
        using var pair = new Secrets(2);
        var reply = new byte[SHA256.HashSizeInBytes + (Session.SealedBytes * (roster.Holders.Length - 1))];
        roster.Session.Commitment(_own[Seed]).CopyTo(reply, 0);
        var at = SHA256.HashSizeInBytes;
        foreach (var (place, holder) in roster.Holders.Index())
        {
            var shares = place == roster.Own ? _held.Pair(place) : pair.Pair(0);
            Shamir.Share(ofSeed, holder.Client, shares[..Scalar.Bytes]);
            Shamir.Share(ofKey, holder.Client, shares[Scalar.Bytes..]);
            if (place == roster.Own)
                continue;
            using var other = PublicKey(holder.Channel, holder.Client);
            roster.Session.ShareKeys(channel, other, (_client, holder.Client), _shareKeys.Pair(place));
            Session.Seal(_shareKeys[2 * place], shares, reply.AsSpan(at));
            at += Session.SealedBytes;
        }

        return reply;
    });

    /// <summary>The masked update y = x + G(b) ± Σ G(s_uv).</summary>
    /// <param name="update">Gives x, to be masked in place. Called once, when the order has been found right.</param>
    /// <exception cref="RequestRejectedException">The order is not one that a server may give, or shares do not open.</exception>
    public byte[] Mask(byte[] order, Func<byte[]> update) => Answer(SecureExchange.Mask, order, () =>
    {
        var roster = _roster!;
        Open(order);
        using var masks = new Masks(_givers.Length);
        using var key = Curve.Private(_own[MaskKey]);
        roster.Session.OwnMask(_own[Seed], _client, masks.Next(isNegative: false));
        foreach (var giver in _givers.Where(place => place != roster.Own).Select(place => roster.Holders[place]))
        {
            using var other = PublicKey(giver.Mask, giver.Client);
            roster.Session.PairMask(key, other, (_client, giver.Client), masks.Next(isNegative: giver.Client < _client));
        }

        _own.Dispose();
        _shareKeys.Dispose();
        var integers = update();
        if (integers.Length != _terms.Layout.Length)
            throw new RequestRejectedException($"its update has {integers.Length} bytes instead of {_terms.Layout.Length}");
        masks.Apply(integers, _terms.Layout, Environment.ProcessorCount);
        return integers;
    });

    /// <summary>For each client that gave shares ONE share: of s if it is silent, else of b.</summary>
    /// <exception cref="RequestRejectedException">The order is not one that a server may give.</exception>
    public byte[] Unmask(byte[] order) => Answer(SecureExchange.Unmask, order, () =>
    {
        var silent = Places(order, sizeof(int));
        if (silent.Except(_givers).Any())
            throw new RequestRejectedException("the server reports a client as dropped out that never sent shares");
        RequireEnough(_givers.Length - silent.Length, "would be in the aggregate");
        var reply = GC.AllocateArray<byte>(Scalar.Bytes * _givers.Length, pinned: true);
        foreach (var (i, place) in _givers.Index())
            _held[(2 * place) + (silent.Contains(place) ? 1 : 0)].CopyTo(reply.AsSpan(i * Scalar.Bytes));
        _held.Dispose();
        return reply;
    });

    /// <summary>Forgets its secrets. Replies that were given stay as they are, since a stream may still be sending them.</summary>
    public void Dispose()
    {
        IsOver = true;
        _own.Dispose();
        _shareKeys.Dispose();
        _held.Dispose();
        _answered.Clear();
    }

    private static ECDiffieHellmanPublicKey PublicKey(ReadOnlySpan<byte> point, int client) =>
        Curve.Public(point) ?? throw new RequestRejectedException($"a key of client {client} is not a point on the curve");

    private byte[] Answer(SecureExchange phase, byte[] order, Func<byte[]> answer)
    {
        try
        {
            var (name, turn, hash) = ($"{phase}".ToUpperInvariant(), phase - SecureExchange.Share, SHA256.HashData(order));
            if (IsOver)
                throw new RequestRejectedException("it has already erased its secrets");
            if (turn > _answered.Count)
                throw new RequestRejectedException($"{name} was requested out of order");
            if (turn == _answered.Count)
                _answered.Add((hash, answer()));
            return _answered[turn].Order.AsSpan().SequenceEqual(hash)
                ? _answered[turn].Reply
                : throw new RequestRejectedException($"{name} was requested a second time with different content");
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    private void Open(byte[] order)
    {
        const int each = sizeof(int) + Session.SealedBytes;
        var (places, unopened) = (Places(order, each), new List<int>());
        RequireEnough(places.Length + 1, "sent shares");
        foreach (var (i, place) in places.Index())
        {
            var pair = order.AsSpan((i * each) + sizeof(int), Session.SealedBytes);
            if (!Session.TryOpen(_shareKeys[(2 * place) + 1], pair, _held.Pair(place)))
                unopened.Add(_roster!.Holders[place].Client);
        }

        if (unopened.Count > 0)
        {
            throw new RequestRejectedException(
                $"the shares of {unopened.Count} neighbours cannot be decrypted; they are corrupt or belong to another model, round or "
                    + "roster",
                [.. unopened]);
        }

        _givers = [.. places.Append(_roster!.Own).Order()];
    }

    // Of an order that lists neighbours, each followed by so many bytes with it: their places in the roster.
    private int[] Places(byte[] order, int each)
    {
        if (order.Length % each != 0 || order.Length / each >= _roster!.Holders.Length)
            throw new RequestRejectedException($"a request of {order.Length} bytes is not a valid list of its neighbours");
        var places = new int[order.Length / each];
        for (var i = 0; i < places.Length; i++)
        {
            var client = BinaryPrimitives.ReadInt32LittleEndian(order.AsSpan(i * each));
            places[i] = Array.FindIndex(_roster.Holders, holder => holder.Client == client);
            if (places[i] < 0 || places[i] == _roster.Own)
                throw new RequestRejectedException($"the server lists client {client}, which is not one of its neighbours");
            if (i > 0 && places[i] <= places[i - 1])
                throw new RequestRejectedException($"the server lists client {client} twice or out of order");
        }

        return places;
    }

    // On a ring it sees its neighbours alone, and not how large the sum is.
    private void RequireEnough(int count, string what)
    {
        var needed = _roster!.IsWhole ? Math.Max(_roster.Threshold, _least) : _roster.Threshold;
        if (count < needed)
            throw new RequestRejectedException($"only {count} clients {what}, but this client requires {needed}");
    }
}

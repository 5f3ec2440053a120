namespace Starling.Algorithms.Secure;

/// <summary>The exchanges of a secure sum after the local work. The numbers are phases of random addresses.</summary>
internal enum SecureExchange
{
    /// <summary>Keys go to the clients, sealed shares come back.</summary>
    Share = 1,

    /// <summary>Sealed shares go to the clients, masked updates come back.</summary>
    Mask = 2,

    /// <summary>Clients are told who fell silent, and give one share of each neighbour.</summary>
    Unmask = 3,
}

/// <summary>
/// How a secure sum goes, without its cryptography: who answers in which exchange, whether enough do, and the bytes that this takes.
/// It begins with the keys there, and <see cref="Pass"/> is called while there is a <see cref="Next"/>.
/// Places are those in <see cref="Clients"/>.
/// </summary>
internal sealed class SecureSimulation
{
    /// <summary>Bytes of a client's two public keys, with which it answers the model.</summary>
    public const int KeyBytes = 130;

    /// <summary>The most neighbours k that a client has.</summary>
    public const int MostNeighbours = 150;

    private const int Number = sizeof(uint), Hash = 32, Share = 32, Sealed = (2 * Share) + 16;

    private readonly long _integers;
    private readonly int[]? _ring;
    private readonly int _neighbours;
    private readonly long[] _up, _down;

    // By place: exchanges answered; holders of its secrets that gave shares, and that are still there.
    private readonly int[] _answered;
    private int[] _sharing = [], _staying = [];

    /// <param name="clients">Who gave keys, ascending.</param>
    /// <param name="integers">Bytes of an update.</param>
    /// <param name="ring">Gives the places in the order of the ring; asked only where not all are neighbours.</param>
    /// <param name="least">With fewer clients the sum is void from the start.</param>
    /// <param name="neighbours">The most neighbours of a client, an even number.</param>
    public SecureSimulation(int[] clients, long integers, Func<int[]> ring, int least, int neighbours = MostNeighbours)
    {
        (Clients, _integers, _neighbours) = (clients, integers, Math.Min(clients.Length - 1, neighbours));
        _ring = _neighbours < clients.Length - 1 ? ring() : null;
        (_up, _down, _answered) = (new long[clients.Length], new long[clients.Length], new int[clients.Length]);
        Array.Fill(_up, KeyBytes);
        IsVoid = clients.Length < least;
        Next = IsVoid ? null : SecureExchange.Share;
    }

    /// <summary>Who gave keys, ascending.</summary>
    public int[] Clients { get; }

    /// <summary>The exchange that is due; null: the sum is done, or void.</summary>
    public SecureExchange? Next { get; private set; }

    /// <summary>Whether too few stayed, so that nothing is added up.</summary>
    public bool IsVoid { get; private set; }

    /// <summary>How many fell silent in an exchange.</summary>
    public int Silent { get; private set; }

    /// <summary>Whose updates are added up, ascending: who sent one, whether it answered after that or not.</summary>
    public int[] Summed => [.. Clients.Where((_, place) => IsSummed(place))];

    /// <summary>The threshold t: so many of the holders of a client's secrets must stay.</summary>
    /// <param name="holders">m, the client and its neighbours.</param>
    public static int Threshold(int holders) => (2 * holders / 3) + 1;

    /// <summary>Whether a client's update is added up.</summary>
    public bool IsSummed(int place) => !IsVoid && _answered[place] >= (int)SecureExchange.Mask;

    /// <summary>Whether a client takes part in <see cref="Next"/>.</summary>
    public bool IsAsked(int place) => _answered[place] + 1 == (int?)Next;

    /// <summary>Bytes that a client has sent so far, its keys among them.</summary>
    public long Up(int place) => _up[place];

    /// <summary>Bytes that a client was sent so far, beside the model.</summary>
    public long Down(int place) => _down[place];

    /// <summary>Bytes of the order to a client in <see cref="Next"/>, and of its reply.</summary>
    public (long Order, long Reply) BytesOf(int place) => Next switch
    {
        SecureExchange.Share => (Number + Hash + ((Number + KeyBytes) * (_neighbours + 1)), Hash + (Sealed * _neighbours)),
        SecureExchange.Mask => ((Number + Sealed) * (_sharing[place] - 1), _integers),
        _ => (Number * (_sharing[place] - _staying[place]), Share * _sharing[place]),
    };

    /// <summary>Ends <see cref="Next"/>.</summary>
    /// <param name="isSilent">By client, for those who were asked: whether its reply never came.</param>
    public void Pass(Func<int, bool> isSilent)
    {
        var exchange = Next ?? throw new InvalidOperationException("The secure aggregation has already finished.");
        for (var place = 0; place < Clients.Length; place++)
        {
            if (!IsAsked(place))
                continue;
            var ((order, reply), answers) = (BytesOf(place), !isSilent(Clients[place]));
            _down[place] += order;
            _up[place] += answers ? reply : 0;
            _answered[place] += answers ? 1 : 0;
            Silent += answers ? 0 : 1;
        }

        _staying = HoldersThatAnswered((int)exchange);
        _sharing = exchange == SecureExchange.Share ? _staying : _sharing;

        // Of everybody who gave shares, one secret has to be put together in the end.
        var threshold = Threshold(_neighbours + 1);
        IsVoid = _answered.Max() == 0 || _staying.Where((_, place) => _answered[place] > 0).Any(holders => holders < threshold);
        Next = IsVoid || exchange == SecureExchange.Unmask ? null : exchange + 1;
    }

    private int[] HoldersThatAnswered(int exchanges)
    {
        var (count, holders) = (Clients.Length, new int[Clients.Length]);
        if (_ring is null)
        {
            Array.Fill(holders, _answered.Count(answered => answered >= exchanges));
            return holders;
        }

        var side = _neighbours / 2;
        var near = Enumerable.Range(-side, _neighbours + 1).Sum(At);
        for (var position = 0; position < count; position++)
        {
            holders[_ring[position]] = near;
            near += At(position + side + 1) - At(position - side);
        }

        return holders;

        int At(int position) => _answered[_ring[(position + count) % count]] >= exchanges ? 1 : 0;
    }
}

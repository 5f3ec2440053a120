using System.Security.Cryptography;

namespace Starling.Algorithms.Secure;

/// <summary>
/// An algorithm whose server gets whole numbers alone. What an upload adds to the sum is formed by the client, and rounded there: the
/// message of <see cref="Local(object?, Broadcast, int, IObjective, CancellationToken)"/> has the layout of <see cref="Integers"/>, and so
/// has every sum. <see cref="Add"/> therefore takes one client's message and the unmasked sum of many alike, in any order.
/// </summary>
internal sealed class SecureRuntime : FederatedRuntime
{
    // Numbers are multiples of 2⁻²⁰, up to 2³¹: those of 4,096 clients fit 64 bits.
    private const double NumberSteps = 1 << 20, LargestNumber = 1L << 31;

    private readonly FederatedRuntime _inner;
    private readonly PartShape _shape;
    private readonly IntegerSums _sums;

    /// <param name="inner">The algorithm.</param>
    /// <param name="shape">That of its <see cref="FederatedRuntime.PartType"/>.</param>
    /// <param name="grid">What vectors are rounded to.</param>
    public SecureRuntime(FederatedRuntime inner, PartShape shape, SecureGrid grid)
        : base(inner.Settings)
    {
        (_inner, _shape, Grid) = (inner, shape, grid);
        Integers = new(shape.Numbers, shape.Vectors, inner.Settings.Problem.X0.Length, grid.Bits);
        _sums = new(Integers);
    }

    /// <summary>What vectors are rounded to.</summary>
    public SecureGrid Grid { get; }

    /// <summary>The bytes of a message, and of a sum.</summary>
    public IntegerLayout Integers { get; }

    public override StateCodec Sums => _sums;

    public override StateCodec Server => _inner.Server;

    public override StateCodec Rows => _inner.Rows;

    public override bool KeepsClientState => _inner.KeepsClientState;

    public override string Layout => _inner.Layout;

    public override bool ReportsState => _inner.ReportsState;

    internal override int KeptVectors => 0;

    internal override Type PartType => typeof(WireBuffer);

    // Bytes of a round are those of four exchanges, and not of fields.
    internal override (IReadOnlyList<MessageField> Up, IReadOnlyList<MessageField> Down) MessageFields => ([], []);

    internal override LeastSize[] LeastSizes => [.. _inner.LeastSizes, new("the secure aggregate", Integers.Length)];

    /// <summary>The share of the elements that were cut, 0 to 1.</summary>
    /// <param name="sum">What <see cref="Add"/> gave.</param>
    /// <param name="clients">How many are in it, at least 1.</param>
    public double CutShare(object sum, int clients) =>
        Math.Clamp((double)Integers.NumbersOf(((WireBuffer)sum).Bytes)[^1] / Math.Max(1, Integers.Elements) / clients, 0, 1);

    /// <inheritdoc/>
    /// <exception cref="InputException">The client has more samples than the grid has room for.</exception>
    public override LocalReply Local(object? row, Broadcast broadcast, int client, IObjective f, CancellationToken cancellation) =>
        Local(row, broadcast, client, f, null, cancellation);

    internal override LocalReply Local(
        object? row, Broadcast broadcast, int client, IObjective f, Func<Vector, Packet>? pack, CancellationToken cancellation)
    {
        var (round, samples) = (broadcast.Round, f.SampleCount);
        if (samples > Grid.MaxSamples)
            throw TooManySamples(client, samples, Grid.MaxSamples.Value);
        var rounding = new GridRounding(Grid, new(Settings.Seed, round, 0, client));

        // What a client remembers of its update is then what the server adds. With weights, the update is not what is rounded.
        if (KeepsClientState && Grid.MaxSamples is null or 1)
            pack = delta => Packet.Dense(rounding.OnGrid(delta));
        var reply = _inner.Local(row, broadcast, client, f, pack, cancellation);
        using var scope = new VectorScope();
        var integers = Rounded(_inner.PartOf(new(client, samples, double.NaN, round, reply.Message), round), rounding, client, round);
        reply.Message.Recycle();
        return reply with { Message = integers };
    }

    /// <summary>SHA-256 of the broadcast's dense form, which is the same for clients in step and for others.</summary>
    /// <param name="row">The client's row before its work; null: the initial one.</param>
    /// <param name="broadcast">The round's message.</param>
    public byte[] HashOfDense(object? row, Broadcast broadcast)
    {
        using var scope = new VectorScope();
        var made = DenseInStep(row, broadcast);
        var hash = SHA256.HashData((made ?? broadcast.Dense).Bytes);
        made?.Recycle();
        return hash;
    }

    /// <summary>What is said of a client with more samples than the grid has room for.</summary>
    public static InputException TooManySamples(int client, int samples, int most) => new(
        $"secure_aggregation.max_samples: the limit is {most}, but client {client} has {samples} samples; use at least {samples}.");

    /// <inheritdoc/>
    /// <remarks>Whole numbers are all finite, and a sum tells nothing of the norm of one update: it is 0.</remarks>
    public override double Inspect(Upload<WireBuffer> upload, int round)
    {
        _sums.Checked(upload.Message);
        return 0;
    }

    public override object Add(object? sum, Upload<WireBuffer> upload, int round)
    {
        if (sum is null)
            return _sums.Decode(upload.Message);
        Integers.Add(((WireBuffer)sum).Bytes, _sums.Checked(upload.Message).Bytes);
        return sum;
    }

    public override object Merge(object left, object right)
    {
        Integers.Add(((WireBuffer)left).Bytes, ((WireBuffer)right).Bytes);
        _sums.Recycle(right);
        return left;
    }

    public override object Finish(object server, object sum, int round, IReadOnlyList<int> who)
    {
        object part;
        using (var scope = new VectorScope())
        {
            var bytes = ((WireBuffer)sum).Bytes;
            var (numbers, vectors) = (new Queue<double>(), new Queue<Vector>());
            foreach (var number in Integers.NumbersOf(bytes)[..^1])
                numbers.Enqueue(number / NumberSteps);
            for (var i = 0; i < Integers.Vectors; i++)
                vectors.Enqueue(VectorOf(Integers.VectorOf(bytes, i)));
            foreach (var vector in vectors)
                scope.Keep(vector);
            part = _shape.Join(numbers, vectors);
        }

        _sums.Recycle(sum);
        return _inner.Finish(server, part, round, who);
    }

    internal override object PartOf(Upload<WireBuffer> upload, int round) => _sums.Checked(upload.Message);

    public override AlgorithmRuntime With(RuntimeSettings settings) =>
        new SecureRuntime((FederatedRuntime)_inner.With(settings), _shape, Grid);

    internal override bool Continues(string stored) => _inner.Continues(stored);

    public override string? Remedy(int round) => _inner.Remedy(round);

    public override object InitServer() => _inner.InitServer();

    public override object InitRow(int owner) => _inner.InitRow(owner);

    public override Vector Model(object server) => _inner.Model(server);

    public override Vector? PersonalModel(object? row, int client) => _inner.PersonalModel(row, client);

    internal override float[]? PersonalPart(object row) => _inner.PersonalPart(row);

    public override string? Remark(object server) => _inner.Remark(server);

    public override IReadOnlyList<StateValue> Report(object server, int round) => _inner.Report(server, round);

    public override IReadOnlyList<StateValue> Report(object server, object? row, int client, IObjective f, int round) =>
        _inner.Report(server, row, client, f, round);

    public override (Broadcast Message, object Server) Broadcast(object server, int round, IReadOnlyList<int> who) =>
        _inner.Broadcast(server, round, who);

    public override int Received(object? row, Broadcast broadcast) => _inner.Received(row, broadcast);

    internal override WireBuffer? DenseInStep(object? row, Broadcast broadcast) => _inner.DenseInStep(row, broadcast);

    public override object FinishEmpty(object server, int round) => _inner.FinishEmpty(server, round);

    private WireBuffer Rounded(object part, GridRounding rounding, int client, int round)
    {
        var (numbers, vectors) = (new List<double>(), new List<Vector>());
        _shape.Split(part, numbers, vectors);
        if (!vectors.TrueForAll(vector => vector.IsFinite()) || !numbers.TrueForAll(double.IsFinite))
            throw new DivergedException("message", client, round, null, Remedy(round));
        if (numbers.Exists(number => Math.Abs(number) > LargestNumber))
        {
            throw new StarlingException(
                $"Client {client} contributes a value beyond 2³¹ in round {round}, which secure aggregation cannot represent; use "
                    + "weighting: uniform.");
        }

        var integers = new WireBuffer((int)Integers.Length);
        var (head, packed) = (0, rounding.Packed);
        foreach (var number in numbers)
            Integers.NumbersOf(integers.Bytes)[head++] = (long)Math.Round(number * NumberSteps, MidpointRounding.ToEven);

        // Words that have rounded a packet would bias what was made of it. On the grid, other words change nothing.
        for (var i = 0; i < vectors.Count; i++)
            rounding.Write(vectors[i], i < packed ? Math.Max(packed, vectors.Count) + i : i, Integers.VectorOf(integers.Bytes, i));
        Integers.NumbersOf(integers.Bytes)[head] = rounding.Cut;
        return integers;
    }

    private Vector VectorOf(ReadOnlySpan<byte> elements)
    {
        var (like, vector) = (Settings.Problem.X0, new Vector(new FlatStorage(Integers.Dim)));
        var wide = MemoryMarshal.Cast<float, int>(vector.Writable);
        if (Grid.Bits == 32)
        {
            MemoryMarshal.Cast<byte, int>(elements).CopyTo(wide);
        }
        else
        {
            var narrow = MemoryMarshal.Cast<byte, short>(elements);
            for (var i = 0; i < wide.Length; i++)
                wide[i] = narrow[i];
        }

        GridRounding.Scale(wide, Grid, vector.Writable);
        return like.Storage is FlatStorage ? vector : like.Like(vector.Values);
    }
}

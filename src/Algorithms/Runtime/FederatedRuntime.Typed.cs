namespace Starling.Algorithms.Runtime;

/// <summary>The bridge between a federated algorithm's records and bytes.</summary>
/// <param name="algorithm">The algorithm.</param>
/// <param name="settings">Problem, seed, local solver and compression.</param>
/// <param name="opensOwnPackets">Whether the algorithm brings its own compressor, and so opens its packets itself.</param>
/// <param name="dampsItself">Whether the algorithm makes something of its own of an upload's damping.</param>
internal sealed class FederatedRuntime<TServer, TClient, TDown, TUp, TPart>(
    IFederatedAlgorithm<TServer, TClient, TDown, TUp, TPart> algorithm, RuntimeSettings settings, bool opensOwnPackets, bool dampsItself)
    : FederatedRuntime(settings)
    where TServer : class
    where TClient : class
    where TDown : class
    where TUp : class
    where TPart : class
{
    private readonly StateCodec<ServerRow<TServer>> _servers = new(settings.Problem.X0);
    private readonly StateCodec<ClientRow<TClient>> _clients = new(settings.Problem.X0);
    private readonly StateCodec<TPart> _parts = new(settings.Problem.X0);
    private readonly Codec<TDown> _down = new();
    private readonly Codec<TUp> _up = new();

    public override bool KeepsClientState { get; } =
        typeof(TClient) != typeof(None) || settings.Up is { Compressor: not null, ErrorFeedback: true }
        || settings.Down.Compressor is not null;

    public override StateCodec Rows => _clients;

    public override string Layout => algorithm.StateNames ?? Types;

    private static string Types => $"{StateLayout.Of(typeof(TServer))}; {StateLayout.Of(typeof(TClient))}";

    internal override bool Continues(string stored) => stored == Layout || stored == Types;

    internal override (IReadOnlyList<MessageField> Up, IReadOnlyList<MessageField> Down) MessageFields =>
        (_up.Fields(X0.Length), _down.Fields(X0.Length));

    internal override LeastSize[] LeastSizes
    {
        get
        {
            long dim = X0.Length;
            var (up, down) = (Settings.Up, Settings.Down);
            var held = down.Compressor is null ? 0 : 4 * dim;
            var client = _clients.LeastSize(dim) + held + ErrorOf(up);
            return
            [
                new("the server's state", _servers.LeastSize(dim) + held + ErrorOf(down)),
                new("the state of a client", KeepsClientState ? client : 0),
                new("the message to clients", _down.LeastSize(dim)),
                new("the message of a client", _up.LeastSize(dim)),
                new("the sum of messages", _parts.LeastSize(dim)),
            ];

            long ErrorOf(Link link) => link is { Compressor: not null, ErrorFeedback: true } ? 4 * dim : 0;
        }
    }

    internal override int KeptVectors => (algorithm as IKeepsUploads)?.VectorsOfUpload ?? 0;

    internal override Type PartType => typeof(TPart);

    public override StateCodec Server => _servers;

    public override StateCodec Sums => _parts;

    private Vector X0 => Settings.Problem.X0;

    // A state may hold x₀ itself, and is recycled when it is replaced.
    private Problem WithOwnX0 => Settings.Problem with { X0 = X0.Clone() };

    public override AlgorithmRuntime With(RuntimeSettings other) =>
        new FederatedRuntime<TServer, TClient, TDown, TUp, TPart>(algorithm, other, opensOwnPackets, dampsItself);

    public override string? Remedy(int round) => algorithm.Remedy(round);

    public override Vector Model(object server) => algorithm.Model(StateOf(server));

    public override Vector? PersonalModel(object? row, int client) =>
        (algorithm as IPersonalised<TClient>)?.PersonalModel(((ClientRow<TClient>)(row ?? InitRow(client))).State);

    internal override float[]? PersonalPart(object row) => (((ClientRow<TClient>)row).State as IKeptPersonal)?.Personal;

    public override string? Remark(object server) => algorithm.Remark(StateOf(server));

    public override bool ReportsState => algorithm is IStateReport<TServer, TClient> || Settings.Problem.Parts is not null;

    public override IReadOnlyList<StateValue> Report(object server, int round)
    {
        using var scope = new VectorScope();
        var own = (algorithm as IStateReport<TServer, TClient>)?.Report(StateOf(server), ContextOf(round, [])) ?? [];
        return Settings.Problem.Parts is null ? [.. own] : [.. own, StateValue.Of("shared", Model(server))];
    }

    public override IReadOnlyList<StateValue> Report(object server, object? row, int client, IObjective f, int round)
    {
        if (algorithm is not IStateReport<TServer, TClient> reports)
            return [];
        using var scope = new VectorScope();
        var ctx = new LocalContext(round, Settings.Problem, Key(round, client), Settings.Local);
        var state = ((ClientRow<TClient>)(row ?? InitRow(client))).State;
        return [.. reports.Report(StateOf(server), state, PartedObjective.Of(f, state, ctx), ctx)];
    }

    public override object InitServer()
    {
        using var scope = new VectorScope();
        return _servers.Keep(new(algorithm.Init(WithOwnX0), null, null, 0), scope);
    }

    public override object InitRow(int owner)
    {
        using var scope = new VectorScope();
        return _clients.Keep(new(algorithm.InitClient(KeepsClientState ? WithOwnX0 : Settings.Problem, owner), null, null, 0), scope);
    }

    public override (Broadcast Message, object Server) Broadcast(object server, int round, IReadOnlyList<int> who)
    {
        using var scope = new VectorScope();
        var (row, ctx) = ((ServerRow<TServer>)server, ContextOf(round, who));
        if (opensOwnPackets)
        {
            var forAll = Encode(algorithm.Broadcast(row.State, ctx));
            return Follow(round, row, forAll, Encode(algorithm.Broadcast(row.State, ctx with { InStep = true })), scope);
        }

        if (Settings.Down.Compressor is null)
            return (new(round, Encode(algorithm.Broadcast(row.State, ctx)), null, 0), server);
        var downlink = new Downlink(Settings.Down, row.Held, row.DownError, ctx.Key);
        var delta = Encode(algorithm.Broadcast(row.State, ctx with { Pack = downlink.PackDelta }));
        var dense = Encode(algorithm.Broadcast(row.State, ctx with { Pack = downlink.PackHeld }));
        return Follow(round, row with { Held = downlink.Held, DownError = downlink.Error }, dense, delta, scope);
    }

    public override int Received(object? row, Broadcast broadcast) =>
        (IsInStep(row as ClientRow<TClient>, broadcast) ? broadcast.Delta! : broadcast.Dense).Length;

    public override LocalReply Local(object? row, Broadcast broadcast, int client, IObjective f, CancellationToken cancellation) =>
        Local(row, broadcast, client, f, null, cancellation);

    internal override LocalReply Local(
        object? row, Broadcast broadcast, int client, IObjective f, Func<Vector, Packet>? pack, CancellationToken cancellation)
    {
        // Others observe it before each local step, which not every algorithm has.
        cancellation.ThrowIfCancellationRequested();
        var (round, before) = (broadcast.Round, (ClientRow<TClient>)(row ?? InitRow(client)));
        using var scope = new VectorScope();
        var inStep = IsInStep(before, broadcast);
        var buffer = inStep ? broadcast.Delta! : broadcast.Dense;
        var (down, held) = Receive(before, buffer, inStep, round);
        var uplink = new Uplink(Settings.Up, before.UpError, Key(round, client));
        pack ??= uplink.Pack;
        var ctx = new LocalContext(round, Settings.Problem, Key(round, client), Settings.Local, cancellation)
        {
            InStep = inStep,
            Pack = Settings.Attack is { } attack ? delta => pack(attack.Of(delta, Key(round, client))) : pack,
        };
        try
        {
            if (Settings is not { Local: { Lessons: null, Perturbation: null }, Problem.Parts: null })
                f = LocalProblem.Of(f, before.State, LocalProblem.ModelIn(_down, down), !opensOwnPackets, ctx);
            var (state, up) = algorithm.Local(before.State, down, f, ctx);
            RequireFinite(up, ctx);
            var next = KeepsClientState ? _clients.Keep(new(state, uplink.Error, held, broadcast.Delta is null ? 0 : round), scope) : null;
            var message = _up.Encode(up, scope);
            message.IsKnownFinite = true;
            return new(next, next is null ? [] : _clients.Digest(next), message, buffer.Length, ctx.Steps, ctx.Reports);
        }
        catch (NotFiniteNumberException)
        {
            throw new DivergedException("loss", client, round, ctx.Steps, Remedy(round));
        }
    }

    internal override WireBuffer? DenseInStep(object? row, Broadcast broadcast) =>
        row is ClientRow<TClient> before && IsInStep(before, broadcast)
            ? _down.Encode(Receive(before, broadcast.Delta!, inStep: true, broadcast.Round).Message)
            : null;

    public override double Inspect(Upload<WireBuffer> upload, int round)
    {
        using var scope = new VectorScope();
        var vectors = new VectorInspection();
        var up = Open(upload, round);
        var part = algorithm.Contribute(up, ContextOf(round, []));      // the algorithm may refuse the numbers beside the vectors
        if (opensOwnPackets)
            _parts.Visit(part, vectors.Take);
        _up.Replace(up.Message, leaf =>
        {
            if (leaf is Vector || !opensOwnPackets)
                vectors.Take(ValueOf(leaf));
            return leaf;
        });
        return vectors.LargestNorm;
    }

    // The participants are known only when all blocks are done; what an upload adds does not depend on them.
    internal override object PartOf(Upload<WireBuffer> upload, int round) =>
        algorithm.Contribute(Open(upload, round), ContextOf(round, []));

    public override object Add(object? sum, Upload<WireBuffer> upload, int round)
    {
        using var scope = new VectorScope();
        var part = (TPart)PartOf(upload, round);
        part = dampsItself || upload.Damping == 1 ? part : _parts.Scale(part, upload.Damping);
        return sum is null ? _parts.Keep(part, scope) : _parts.Add((TPart)sum, part);
    }

    public override object Merge(object left, object right)
    {
        var merged = _parts.Add((TPart)left, (TPart)right);
        _parts.Recycle(right, by: merged);
        return merged;
    }

    public override object Finish(object server, object sum, int round, IReadOnlyList<int> who)
    {
        using var scope = new VectorScope();
        var row = (ServerRow<TServer>)server;
        var next = _servers.Keep(row with { State = algorithm.Finish(row.State, (TPart)sum, ContextOf(round, who)) }, scope);
        _parts.Recycle((TPart)sum, visit => _servers.Visit(next, visit));
        return Model(next).IsFinite() ? next : throw new DivergedException("model", null, round, null, Remedy(round));
    }

    public override object FinishEmpty(object server, int round)
    {
        using var scope = new VectorScope();
        var row = (ServerRow<TServer>)server;
        var state = algorithm.FinishEmpty(row.State, ContextOf(round, []));
        return ReferenceEquals(state, row.State) ? row : _servers.Keep(row with { State = state }, scope);
    }

    private static TServer StateOf(object server) => ((ServerRow<TServer>)server).State;

    // Whether the client got the last message, too.
    private static bool IsInStep(ClientRow<TClient>? row, Broadcast broadcast) =>
        broadcast.Delta is not null && row is { HeldRound: > 0 } && row.HeldRound == broadcast.Follows;

    private static Vector ValueOf(object leaf) => leaf as Vector ?? ((Packet)leaf).Value;

    private RandomKey Key(int round, int client) => new(Settings.Seed, round, 0, client);

    private RoundContext ContextOf(int round, IReadOnlyList<int> who) =>
        new(round, who, Settings.Problem, new RandomKey(Settings.Seed, round), Settings.Local);

    // Looked at once here, the message need not be looked at by every client.
    private WireBuffer Encode(TDown down)
    {
        var finite = true;
        _down.Replace(down, leaf =>
        {
            finite &= ValueOf(leaf).IsFinite();
            return leaf;
        });
        var message = _down.Encode(down);
        message.IsKnownFinite = finite;
        return message;
    }

    private Upload<TUp> Open(Upload<WireBuffer> upload, int round)
    {
        var up = _up.Decode(upload.Message, X0);
        if (!opensOwnPackets)
        {
            var key = Key(upload.SentRound, upload.Client);
            up = _up.Replace(up, leaf => leaf is Packet packet ? Uplink.Open(Settings.Up, packet, X0, key) : leaf);
        }

        return new(upload.Client, upload.Samples, upload.Probability, upload.SentRound, up)
        {
            Staleness = round - upload.SentRound,
            Damping = upload.Damping,
        };
    }

    // Who received the last message too is in step, and gets the second of the two from now on.
    private (Broadcast Message, object Server) Follow(
        int round, ServerRow<TServer> row, WireBuffer dense, WireBuffer delta, VectorScope scope) =>
        (new(round, dense, delta, row.HeldRound), _servers.Keep(row with { HeldRound = round }, scope));

    private (TDown Message, Vector? Held) Receive(ClientRow<TClient> client, WireBuffer buffer, bool inStep, int round)
    {
        var message = _down.Decode(buffer, X0);
        if (opensOwnPackets)
            return (message, null);
        Vector? held = null;
        message = _down.Replace(message, leaf =>
        {
            if (leaf is not Packet packet)
                return leaf;
            var opened = inStep
                ? Packet.Dense(client.Held! + Uplink.Open(Settings.Down, packet, X0, Key(round, -1)).Value)
                : packet.Open(DenseEncoding.Instance, X0);
            held = opened.Value;
            return opened;
        });
        return (message, Settings.Down.Compressor is null ? null : held);
    }

    private void RequireFinite(TUp up, LocalContext ctx) => _up.Replace(
        up,
        leaf => ValueOf(leaf).IsFinite()
            ? leaf
            : throw new DivergedException("message", ctx.Client, ctx.Round, ctx.Steps, Remedy(ctx.Round)));
}
